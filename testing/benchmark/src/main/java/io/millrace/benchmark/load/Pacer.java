package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.ProduceFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Sends requests when they are due, on a thread of its own, however late the answers are. Each
/// batch is stamped with the time when it was due, not when it left: what a slow broker delays
/// counts against the broker.
///
/// Small requests of one connection that are due together leave in one write. A write for each
/// would take this thread a whole core. So would a write whenever the last is done, which is why
/// fast schedules linger, as producers do.
final class Pacer implements Runnable {
  private static final long RETRY_NANOS = 20_000;
  private static final long FAST_INTERVAL_NANOS = 50_000;
  private static final long LINGER_NANOS = 250_000;
  private static final int GATHERED_BYTES = 16 << 10;

  private final List<SocketChannel> channels;
  private final ProduceFrame frame;
  private final int partitions;
  private final Schedule schedule;
  private final ByteBuffer gathered = ByteBuffer.allocateDirect(GATHERED_BYTES);
  private volatile @Nullable IOException failure;

  /// Request `k` is due at `startNanos + k * intervalNanos`.
  record Schedule(long startNanos, double intervalNanos, long requests) {
    long due(long request) {
      return startNanos + (long) (request * intervalNanos);
    }
  }

  /// @param channels that take turns
  Pacer(List<SocketChannel> channels, ProduceFrame frame, int partitions, Schedule schedule) {
    this.channels = channels;
    this.frame = frame;
    this.partitions = partitions;
    this.schedule = schedule;
  }

  /// Why it ended early; null while all is well.
  @Nullable IOException failure() {
    return failure;
  }

  @Override
  public void run() {
    TimerSlack.none();
    long linger = schedule.intervalNanos() < FAST_INTERVAL_NANOS ? LINGER_NANOS : 0;
    try {
      for (long k = 0; k < schedule.requests() && !Thread.interrupted(); ) {
        long due = schedule.due(k) + linger;
        for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
          LockSupport.parkNanos(wait);
        }
        SocketChannel channel = channels.get((int) (k % channels.size()));
        ByteBuffer bytes = request(k++);
        int size = bytes.remaining();
        if (channels.size() == 1 && 2 * size <= gathered.capacity()) {
          gathered.clear().put(bytes);
          long now = System.nanoTime();
          while (k < schedule.requests()
              && schedule.due(k) - now <= 0
              && size <= gathered.remaining()) {
            gathered.put(request(k++));
          }
          bytes = gathered.flip();
        }
        write(channel, bytes);
      }
    } catch (IOException e) {
      failure = e;
    }
  }

  private ByteBuffer request(long k) {
    frame.stamp(schedule.due(k));
    return frame.next((int) k, (int) (k % partitions));
  }

  private static void write(SocketChannel channel, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      if (channel.write(bytes) == 0) {
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }
}
