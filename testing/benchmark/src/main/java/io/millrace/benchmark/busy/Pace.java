package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.Traffic;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Holds the connections of one thread to a common rate, of requests and responses together. A
/// connection that is early lets the thread sleep.
final class Pace {
  private final double nanosPerByte;
  private long dueNanos = System.nanoTime();

  Pace(double megabytesPerSecond) {
    nanosPerByte = 1e3 / megabytesPerSecond;
  }

  Traffic holding(Traffic traffic) {
    return new Traffic() {
      @Override
      public @Nullable ByteBuffer next(int correlationId) {
        while (dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        ByteBuffer request = traffic.next(correlationId);
        if (request != null) {
          dueNanos += (long) (request.remaining() * nanosPerByte);
        }
        return request;
      }

      @Override
      public void answered(ByteBuffer response) {
        dueNanos += (long) ((Integer.BYTES + response.remaining()) * nanosPerByte);
        traffic.answered(response);
      }
    };
  }
}
