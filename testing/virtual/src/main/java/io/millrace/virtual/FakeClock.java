package io.millrace.virtual;

import io.millrace.runtime.Clock;
import java.util.function.LongSupplier;

/// A clock for unit tests, whose wall time follows its nanoseconds.
public record FakeClock(LongSupplier source) implements Clock {
  public static final Clock STOPPED = new FakeClock(() -> 0);

  @Override
  public long nanos() {
    return source.getAsLong();
  }

  @Override
  public long wallMs() {
    return nanos() / 1_000_000;
  }
}
