package io.millrace.cli.command;

import io.millrace.cli.logging.LogFormat;
import io.millrace.cli.logging.LogLevel;
import io.millrace.cli.logging.ProcessLoggers;
import io.millrace.cli.logging.RotatingFile;
import io.millrace.cli.logging.Slf4jProvider;
import io.millrace.config.ModuleKeys;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// What this process logs, and where to: [ProcessLoggers], as the user wants them.
///
/// Levels are `ERROR`, `WARN`, `INFO`, `DEBUG`, `TRACE` and `OFF`. `-Dlog.level=L` sets the level
/// of everything, `-Dlog.level.NAME=L` that of a logger or package, and `-Dlog.config=FILE` names a
/// file of such lines (`NAME=L`, or `root=L`); the flags win over the file.
public final class Logging {
  private static final String PREFIX = "log.level.";

  /// Where Kafka's authorizer tells who was refused what.
  private static final String REFUSALS = "kafka.authorizer.logger";

  private Logging() {}

  /// Sets up logging for a node: its own events and refusals from INFO, those of libraries from
  /// WARN.
  public static void forNode(PrintStream to) {
    configure(to, Map.of("root", "WARN", "io.millrace", "INFO", REFUSALS, "INFO"));
  }

  /// Sets up logging for a node that a person watches: warnings of its own, errors of libraries.
  public static void forDevelopment(PrintStream to) {
    configure(to, Map.of("root", "ERROR", "io.millrace", "WARN"));
  }

  /// Sets up logging for a command that reports by itself: errors only.
  public static void forCommand(PrintStream to) {
    configure(to, Map.of("root", "ERROR"));
  }

  /// Sets up logging for simulated nodes, whose complaints are part of the plan: nothing, unless
  /// asked for.
  public static void forSimulation(PrintStream to) {
    configure(to, Map.of("root", "OFF"));
  }

  private static void configure(PrintStream to, Map<String, String> defaults) {
    Map<String, String> levels = new TreeMap<>(defaults);
    String everything = System.getProperty("log.level");
    if (everything != null) {
      levels.clear();
      levels.put("root", everything);
    }
    String file = System.getProperty("log.config");
    if (file != null) {
      levels.putAll(read(Path.of(file)));
    }
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.startsWith(PREFIX)) {
        levels.put(name.substring(PREFIX.length()), System.getProperty(name));
      }
    }
    // Named, or SLF4J would open every jar in search of it; and not told how it found it.
    System.setProperty("slf4j.provider", Slf4jProvider.class.getName());
    System.setProperty("slf4j.internal.verbosity", "WARN");
    Map<String, LogLevel> parsed = new TreeMap<>();
    levels.forEach((name, level) -> parsed.put(name, parse(name, level)));
    ProcessLoggers.ofThisProcess().configure(to, parsed);
  }

  /// Has the lines of a node written as its properties say, from now on.
  ///
  /// @param properties checked
  /// @throws CommandFailure where the file cannot be written
  public static void shape(Map<String, String> properties, int nodeId) {
    var settings = new AbstractConfig(ModuleKeys.DEFINITIONS, properties, false);
    LogFormat format = LogFormat.named(settings.getString(ModuleKeys.LOG_FORMAT));
    String file = settings.getString(ModuleKeys.LOG_FILE).strip();
    if (format == LogFormat.TEXT && file.isEmpty()) {
      return;
    }
    try {
      @Nullable PrintStream to = null;
      if (!file.isEmpty()) {
        var rotating =
            new RotatingFile(
                Path.of(file),
                settings.getLong(ModuleKeys.LOG_FILE_BYTES),
                settings.getInt(ModuleKeys.LOG_FILES));
        to = new PrintStream(rotating, false, StandardCharsets.UTF_8);
      }
      ProcessLoggers.ofThisProcess().write(to, format, Integer.toString(nodeId));
    } catch (IOException | InvalidPathException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the log cannot be written to " + file + ": " + e.getMessage(),
          "set " + ModuleKeys.LOG_FILE + " to a file that this user may write",
          e);
    }
  }

  /// Tells who watches standard error that the node is ready, and the log where that is elsewhere.
  /// Where events go to standard error for a program to read, it gets one more of them.
  public static void announce(Console console, String what) {
    ProcessLoggers loggers = ProcessLoggers.ofThisProcess();
    boolean there = loggers.writesTo(console.err());
    if (!there || loggers.format() == LogFormat.TEXT) {
      console.note("millrace: " + what);
    }
    if (!there || loggers.format() != LogFormat.TEXT) {
      LoggerFactory.getLogger(Logging.class).info(what);
    }
  }

  private static LogLevel parse(String name, String level) {
    LogLevel parsed = LogLevel.named(level);
    if (parsed == null) {
      throw CommandFailure.usage(
          "log level of " + name + " is " + level, "allowed: ERROR, WARN, INFO, DEBUG, TRACE, OFF");
    }
    return parsed;
  }

  private static Map<String, String> read(Path file) {
    var properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    } catch (IOException e) {
      throw CommandFailure.usage(
          "cannot read the log configuration " + file + ": " + e, "check -Dlog.config");
    }
    Map<String, String> levels = new TreeMap<>();
    for (String name : properties.stringPropertyNames()) {
      levels.put(name, properties.getProperty(name));
    }
    return levels;
  }
}
