package io.millrace.export.event;

import org.jspecify.annotations.Nullable;

/// What was logged. Immutable.
///
/// @param timeMs since 1970
/// @param level in SLF4J's words, `INFO`
/// @param logger its whole name, mostly a class
public record LogEvent(
    long timeMs,
    String level,
    String thread,
    String logger,
    String message,
    @Nullable Throwable thrown) {

  private static final int OBJECT_BYTES = 300;
  private static final int TRACE_BYTES = 8_000;

  /// About so many bytes of memory are taken while it waits to be sent.
  public int weight() {
    return OBJECT_BYTES + 2 * message.length() + (thrown == null ? 0 : TRACE_BYTES);
  }
}
