package io.millrace.simulation.audit.tier;

/// No leader answers OFFSET_OUT_OF_RANGE for an offset within the log.
public final class NeverOutOfRange {
  private NeverOutOfRange() {}

  /// A leader has refused a committed offset in that way.
  public static void refused(History history, int broker, long offset) {
    if (offset >= history.startOffset() && offset <= history.endOffset()) {
      throw history.broken(NeverOutOfRange.class, "broker " + broker + " refuses offset " + offset);
    }
  }
}
