package io.millrace.runtime.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TailCacheTest {
  /// Two loops append to two files through rings so small that they wrap constantly.
  @Test
  void aHitEqualsTheFileAfterAnyAppendsOverwritesAndTruncations() {
    var random = new Random(1);
    var rings = List.of(new WriteRing(150), new WriteRing(1_000));
    var caches = List.of(new TailCache(), new TailCache());
    var files = List.of(ByteBuffer.allocate(1 << 20), ByteBuffer.allocate(1 << 20));
    int hits = 0;
    for (int step = 0; step < 20_000; step++) {
      int which = random.nextInt(2);
      TailCache cache = caches.get(which);
      ByteBuffer file = files.get(which);
      int size = file.position();
      int position = random.nextInt(20) == 0 ? Math.max(0, size - random.nextInt(100)) : size;
      cache.invalidate(position);
      if (position < size && random.nextBoolean()) {
        file.position(position);
      } else {
        byte[] bytes = new byte[1 + random.nextInt(30)];
        random.nextBytes(bytes);
        file.put(position, bytes).position(Math.max(size, position + bytes.length));
        if (random.nextInt(20) > 0) {
          cache.add(rings.get(random.nextInt(2)), file, position, bytes.length, position, 0);
        }
      }

      int from = Math.max(0, file.position() - random.nextInt(300));
      int length = 1 + random.nextInt(80);
      ByteBuffer read = ByteBuffer.allocate(3 + length).position(3);
      if (cache.read(read, from, 0)) {
        hits++;
        assertThat(from + length).isLessThanOrEqualTo(file.position());
        assertThat(read.flip().position(3)).isEqualTo(file.slice(from, length));
      } else {
        assertThat(read.position()).isEqualTo(3);
      }
    }
    assertThat(hits).isBetween(2_000, 18_000);
  }

  private static void append(TailCache cache, WriteRing ring, int position) {
    cache.add(ring, ByteBuffer.allocate(1), 0, 1, position, 0);
  }

  @Test
  void keepsTheNewestAppendsUntilOtherFilesOverwriteThemOrTheyAreOld() {
    var ring = new WriteRing(100);
    var cache = new TailCache();
    for (int position = 0; position <= TailCache.INITIAL_ENTRIES; position++) {
      append(cache, ring, position);
    }
    assertThat(cache.read(ByteBuffer.allocate(1), 0, 0)).isFalse();
    assertThat(cache.read(ByteBuffer.allocate(TailCache.INITIAL_ENTRIES), 1, 0)).isTrue();
    assertThat(cache.read(ByteBuffer.allocate(1), 1, TailCache.MAX_AGE_NANOS)).isFalse();

    new TailCache().add(ring, ByteBuffer.allocate(90), 0, 90, 0, 0);

    assertThat(cache.read(ByteBuffer.allocate(1), TailCache.INITIAL_ENTRIES, 0)).isFalse();
  }

  @Test
  void followsAReaderThatIsAThousandAppendsBehind() {
    var ring = new WriteRing(2_000);
    var cache = new TailCache();
    int misses = 0;
    for (int position = 0; position < 5_000; position++) {
      append(cache, ring, position);
      boolean hit = position >= 1_000 && cache.read(ByteBuffer.allocate(1), position - 1_000, 0);
      misses += position >= 2_000 && !hit ? 1 : 0;
    }
    assertThat(misses).isZero();
  }
}
