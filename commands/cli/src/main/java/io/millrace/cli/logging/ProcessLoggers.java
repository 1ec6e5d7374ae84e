package io.millrace.cli.logging;

import io.millrace.export.event.LogEvent;
import io.millrace.server.api.config.Loggers;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;

/// All loggers of this process. A logger follows the level of the nearest name above it that has
/// one: `io.millrace.log.Segment` that of itself, else of `io.millrace.log`, and in the end of the
/// root. Before [#configure], warnings go to standard error.
///
/// Loggers are looked up by any thread without a lock; levels are changed under the monitor of
/// this.
public final class ProcessLoggers implements ILoggerFactory, Loggers {
  private static final ProcessLoggers OF_THIS_PROCESS = new ProcessLoggers();

  private final ConcurrentHashMap<String, ProcessLogger> known = new ConcurrentHashMap<>();

  // Guarded by this. The root always has one.
  private final TreeMap<String, LogLevel> levels = new TreeMap<>(Map.of(ROOT, LogLevel.WARN));
  private volatile Output to = new Output(System.err, LogFormat.TEXT, LogFormat.TEXT.form(""));
  private volatile @Nullable Consumer<LogEvent> copies;
  private volatile @Nullable Overhearing overhearing;

  private record Output(PrintStream stream, LogFormat format, LineForm form) {}

  private record Overhearing(String prefix, Consumer<String> listener) {}

  ProcessLoggers() {}

  /// The one that SLF4J and the JDK log through.
  public static ProcessLoggers ofThisProcess() {
    return OF_THIS_PROCESS;
  }

  /// Replaces all levels, and says where lines go.
  ///
  /// @param chosen by logger or package; those without the root leave it at WARN
  public synchronized void configure(PrintStream out, Map<String, LogLevel> chosen) {
    levels.clear();
    levels.put(ROOT, LogLevel.WARN);
    levels.putAll(chosen);
    to = new Output(out, to.format(), to.form());
    followAll();
  }

  /// Says where lines go from now on, and in which form.
  ///
  /// @param out null for where they go already
  public synchronized void write(@Nullable PrintStream out, LogFormat format, String node) {
    to = new Output(out == null ? to.stream() : out, format, format.form(node));
  }

  /// Whether lines go to this stream.
  public boolean writesTo(PrintStream stream) {
    return to.stream().equals(stream);
  }

  public LogFormat format() {
    return to.format();
  }

  /// Gives one listener all that is written from now on.
  ///
  /// @param listener called by the thread that logs, which must not wait; null to end it
  public void copyTo(@Nullable Consumer<LogEvent> listener) {
    copies = listener;
  }

  @Override
  public ProcessLogger getLogger(String name) {
    ProcessLogger logger = known.get(name);
    return logger != null ? logger : add(name);
  }

  private synchronized ProcessLogger add(String name) {
    return known.computeIfAbsent(name, n -> new ProcessLogger(n, this, inForce(n)));
  }

  @Override
  public synchronized SortedMap<String, String> levels() {
    SortedMap<String, String> all = new TreeMap<>();
    levels.forEach((name, level) -> all.put(name, level.name()));
    known.forEach((name, logger) -> all.put(name, logger.inForce().name()));
    return all;
  }

  @Override
  public synchronized void setLevel(String name, @Nullable String level) {
    if (level == null) {
      levels.remove(name);
      levels.putIfAbsent(ROOT, LogLevel.WARN);
    } else {
      LogLevel parsed = LogLevel.named(level);
      if (parsed == null) {
        throw new IllegalArgumentException("no level " + level);
      }
      levels.put(name, parsed);
    }
    followAll();
  }

  /// Gives one listener the warnings and errors of some loggers as well, whatever the levels say.
  ///
  /// @param prefix of the loggers' names
  /// @param listener called by the thread that logs; null to end it
  public void overhear(String prefix, @Nullable Consumer<String> listener) {
    overhearing = listener == null ? null : new Overhearing(prefix, listener);
  }

  /// Whether the listener wants what this logger says.
  boolean isOverheard(LogLevel level, String logger) {
    Overhearing who = overhearing;
    return who != null && level.compareTo(LogLevel.WARN) >= 0 && logger.startsWith(who.prefix());
  }

  /// Tells the listener.
  void tell(String message) {
    Overhearing who = overhearing;
    if (who != null) {
      who.listener().accept(message);
    }
  }

  private void followAll() {
    known.forEach((name, logger) -> logger.follow(inForce(name)));
  }

  private LogLevel inForce(String logger) {
    String name = logger;
    while (!name.isEmpty()) {
      LogLevel level = levels.get(name);
      if (level != null) {
        return level;
      }
      if (name.equals("org.apache.hc")) {
        // At DEBUG, the HTTP client logs credentials, and an exporter would export its own
        // requests.
        return Collections.max(List.of(LogLevel.INFO, inForce("org.apache")));
      }
      name = name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }
    return levels.getOrDefault(ROOT, LogLevel.WARN);
  }

  /// Writes one event, whatever the levels say. A stream takes a line as a whole.
  void write(LogLevel level, String logger, String message, @Nullable Throwable thrown) {
    String thread = Thread.currentThread().getName();
    LogEvent event =
        new LogEvent(System.currentTimeMillis(), level.name(), thread, logger, message, thrown);
    Output output = to;
    output.stream().print(output.form().format(event));
    output.stream().flush();
    Consumer<LogEvent> listener = copies;
    if (listener != null) {
      listener.accept(event);
    }
  }
}
