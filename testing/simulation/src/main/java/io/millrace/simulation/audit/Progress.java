package io.millrace.simulation.audit;

/// Once the faults have ended, everything that was begun comes to its end within bounded virtual
/// time.
public final class Progress {

  private Progress() {}

  /// @param what was waited for
  public static InvariantBroken missed(String what) {
    return new InvariantBroken(Progress.class, what);
  }
}
