package io.millrace.runtime;

/// Time, read-only. Thread-safe.
public interface Clock {

  /// Stands for a time that is not verified. No stored timestamp is older than it.
  long UNVERIFIED = 0;

  /// Milliseconds since 1970-01-01 UTC; may jump in either direction.
  long wallMs();

  /// Like [#wallMs], but [#UNVERIFIED] until the first comparison with other nodes has a result.
  default long comparedMs() {
    return wallMs();
  }

  /// The time to use for every decision that deletes data by its age. [#UNVERIFIED] while the wall
  /// clock is in doubt, so that nothing expires.
  default long expiryMs() {
    return wallMs();
  }

  /// How far the time has jumped ahead within the last day, if that was by more than a day; else 0.
  /// The new time may be wrong, so the trash keeps the records that expire by it.
  default long recentJumpMs() {
    return 0;
  }

  /// As [#expiryMs] without a [recent jump][#recentJumpMs], for deletions that cannot be undone.
  default long finalExpiryMs() {
    long nowMs = expiryMs();
    return nowMs == UNVERIFIED ? UNVERIFIED : nowMs - recentJumpMs();
  }

  /// Nanoseconds from an arbitrary origin; never goes back. Deadlines are computed from this one.
  long nanos();
}
