package io.millrace.runtime.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/// A reader on another loop gets the right bytes, or none.
public final class CacheScenarios {

  private CacheScenarios() {}

  @Explores(WriteRing.class)
  public static void aRingNeverReturnsOverwrittenBytes() {
    var ring = new WriteRing(1);
    long address = ring.add(byteOf(1), 0, 1);
    ByteBuffer read = ByteBuffer.allocate(1);
    var valid = new AtomicBoolean();

    new Threads()
        .run(
            () -> ring.add(byteOf(2), 0, 1),
            () -> {
              // Copying is far shorter than adding, so one attempt would rarely overlap with it.
              for (int i = 0; i < 3 && read.get(0) != 2; i++) {
                valid.set(ring.copy(address, 1, read, 0));
              }
            });

    assertThat(valid.get() && read.get(0) != 1).as("overwritten bytes pass as valid").isFalse();
  }

  /// Each byte of the file equals its position. The append evicts the oldest entry.
  @Explores(TailCache.class)
  public static void aCacheGrowsWhileAnotherLoopAppends() {
    var ring = new WriteRing(100);
    var cache = new TailCache();
    int last = TailCache.INITIAL_ENTRIES + 1;
    IntConsumer append = position -> cache.add(ring, byteOf(position), 0, 1, position, 0);
    IntStream.range(0, last).forEach(append);

    new Threads().run(() -> append.accept(last), () -> cache.read(ByteBuffer.allocate(1), 0, 0));

    ByteBuffer read = ByteBuffer.allocate(last - 1);
    assertThat(cache.read(read, 2, 0)).isTrue();
    assertThat(read.array()).containsExactly(IntStream.rangeClosed(2, last).toArray());
  }

  private static ByteBuffer byteOf(int value) {
    return ByteBuffer.wrap(new byte[] {(byte) value});
  }
}
