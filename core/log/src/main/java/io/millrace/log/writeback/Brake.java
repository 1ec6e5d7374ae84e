package io.millrace.log.writeback;

import org.jspecify.annotations.Nullable;

/// How fast each log of a directory may be written while its device is behind.
///
/// The rate falls as the [Backlog] grows, from 4 GiB/s to 64 KiB/s. So the backlog settles where
/// all logs together take what the device gives, and nobody has to know the device's speed. A log
/// that gets less than the rate never waits.
///
/// @param longestWaitNanos short enough that the device has work until the writers come back
record Brake(double nanosPerByte, long longestWaitNanos) {

  private static final double BEGIN = 0.75;
  private static final double FIRST_NANOS_PER_BYTE = 1e9 / (4L << 30);
  private static final int HALVINGS = 16;

  /// Far below the timeouts of clients, and the lag that an in-sync replica may have.
  private static final long LONGEST_WAIT_NANOS = 1_000_000_000L;

  /// Null where the backlog is harmless.
  ///
  /// @param fill the backlog's share of its limit
  /// @param ageNanos of the oldest range: about the time that the device needs for all
  static @Nullable Brake at(double fill, long ageNanos) {
    if (fill <= BEGIN) {
      return null;
    }
    double strength = Math.min(1, (fill - BEGIN) / (1 - BEGIN));
    return new Brake(
        FIRST_NANOS_PER_BYTE * StrictMath.pow(2, HALVINGS * strength),
        Math.min(LONGEST_WAIT_NANOS, ageNanos / 2));
  }
}
