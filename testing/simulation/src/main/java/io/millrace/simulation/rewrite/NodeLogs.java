package io.millrace.simulation.rewrite;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/// The loggers of simulated nodes. They discard everything, unless the run asks for their lines.
public final class NodeLogs extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1L;

  private static int threshold = Integer.MAX_VALUE;
  private static Consumer<String> output = _ -> {};

  public NodeLogs(String name) {
    this.name = name;
  }

  /// @param level null for none
  public static void sendTo(@Nullable Level level, Consumer<String> lines) {
    threshold = level == null ? Integer.MAX_VALUE : level.toInt();
    output = lines;
  }

  @Override
  public boolean isTraceEnabled() {
    return Level.TRACE.toInt() >= threshold;
  }

  @Override
  public boolean isDebugEnabled() {
    return Level.DEBUG.toInt() >= threshold;
  }

  @Override
  public boolean isInfoEnabled() {
    return Level.INFO.toInt() >= threshold;
  }

  @Override
  public boolean isWarnEnabled() {
    return Level.WARN.toInt() >= threshold;
  }

  @Override
  public boolean isErrorEnabled() {
    return Level.ERROR.toInt() >= threshold;
  }

  @Override
  protected @Nullable String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      @Nullable String pattern,
      @Nullable Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    output.accept(
        level
            + " "
            + name.substring(name.lastIndexOf('.') + 1)
            + " "
            + MessageFormatter.basicArrayFormat(pattern, arguments)
            + (thrown == null ? "" : ": " + thrown));
  }
}
