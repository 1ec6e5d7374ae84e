package io.millrace.runtime;

/// The upper bound of all delays. Users write the largest legal value to mean "never", and it would
/// overflow to a deadline in the past.
public final class Delays {

  /// About 30 years. In nanoseconds, several times this can be added to a clock without overflow.
  public static final long NEVER_MS = 1_000_000_000_000L;

  public static final long NEVER_NANOS = NEVER_MS * 1_000_000;

  private Delays() {}
}
