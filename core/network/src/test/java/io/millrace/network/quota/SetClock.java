package io.millrace.network.quota;

import io.millrace.runtime.Clock;

/// A clock that a test sets.
final class SetClock implements Clock {

  long nowMs = 1_000_000;

  @Override
  public long nanos() {
    return nowMs * 1_000_000;
  }

  @Override
  public long wallMs() {
    return nowMs;
  }
}
