package io.millrace.simulation.audit.tier;

/// A store that hangs, fails or is slow delays no read of what is on disk.
/// [io.millrace.simulation.audit.AnsweredSoon] judges the writes.
public final class StoreStallsNothing {

  /// Less than a slow request to the store takes, or a fetch waits.
  private static final long SOON_NANOS = 150_000_000L;

  private StoreStallsNothing() {}

  /// A sound broker has answered a fetch of records that it had on disk, while the store had a
  /// fault.
  public static void fetched(History history, int broker, long offset, long waitedNanos) {
    if (waitedNanos > SOON_NANOS) {
      throw history.broken(
          StoreStallsNothing.class,
          "broker "
              + broker
              + " takes "
              + waitedNanos / 1_000_000
              + " ms for the local offset "
              + offset);
    }
  }
}
