package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What is loaded for a consumer before it asks.
class ReadAheadTest {

  private static final int FETCH = 1 << 20;
  private static final int PAGE = 4096;

  private final ArrayDeque<Runnable> loads = new ArrayDeque<>();
  private final ReadAhead pages = new ReadAhead(new ColdReads(loads::add));
  private final PagedFile file = new PagedFile();

  /// An endless file whose pages are cached once they are read.
  private static final class PagedFile implements DiskFile {
    final BitSet cached = new BitSet();
    int references = 1;

    void cache(long position, long length) {
      cached.set((int) (position / PAGE), (int) Math.ceilDiv(position + length, PAGE));
    }

    long cachedEnd() {
      return (long) cached.length() * PAGE;
    }

    @Override
    public int read(ByteBuffer dst, long position) {
      int length = dst.remaining();
      cache(position, length);
      dst.position(dst.limit());
      return length;
    }

    @Override
    public boolean isResident(long position, long length) {
      return (long) cached.nextClearBit((int) (position / PAGE)) * PAGE >= position + length;
    }

    @Override
    public void retain() {
      references++;
    }

    @Override
    public void release() {
      references--;
    }

    @Override
    public Path path() {
      return Path.of("segment");
    }

    @Override
    public long size() {
      return Long.MAX_VALUE;
    }

    @Override
    public void renamed(Path to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(ByteBuffer src, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sync() {
      throw new UnsupportedOperationException();
    }
  }

  private void finishLoads() {
    while (!loads.isEmpty()) {
      loads.remove().run();
    }
  }

  /// @return whether the fetch had to wait
  private boolean fetch(PagedFile from, long position, int length) {
    boolean cold = !pages.isWarm(from, position, length);
    if (cold) {
      pages.warm(from, position, length, () -> {});
      finishLoads();
    }
    pages.onSending(from, position, length, cold);
    return cold;
  }

  /// Each fetch repeats the batch that the last one has cut. The device is faster than the reader.
  ///
  /// @return how many had to wait
  private int readOn(long start, int fetches) {
    int waits = 0;
    for (int i = 0; i < fetches; i++) {
      waits += fetch(file, start + i * (FETCH - 1_000L), FETCH) ? 1 : 0;
      finishLoads();
    }
    return waits;
  }

  @Test
  void aConsumerThatReadsOnWaitsForItsFirstTwoFetchesOnly() {
    assertThat(readOn(0, 50)).isEqualTo(2);
    assertThat(file.cachedEnd()).isLessThanOrEqualTo(50L * FETCH + ReadAhead.MOST_BYTES);
    assertThat(file.references).isOne();
  }

  @Test
  void aConsumerThatSeeksBackIsFollowedAgain() {
    readOn(0, 50);
    file.cached.clear();

    assertThat(readOn(FETCH, 30)).isEqualTo(2);
  }

  @Test
  void nothingIsLoadedAheadOfFetchesHereAndThere() {
    for (long place : List.of(40L, 10L, 70L, 20L)) {
      fetch(file, place * FETCH, FETCH);
      assertThat(loads).isEmpty();
    }
  }

  @Test
  void nothingIsLoadedForAConsumerOfCachedPages() {
    file.cache(0, 10L * FETCH);

    assertThat(readOn(0, 10)).isZero();
    assertThat(file.cachedEnd()).isEqualTo(10L * FETCH);
  }

  @Test
  void nothingIsLoadedOnceAConsumerHasReachedCachedPages() {
    file.cache(FETCH, 30L * FETCH);

    for (long position = 0; position < 20L * FETCH; position += FETCH) {
      fetch(file, position, FETCH);
      assertThat(loads).isEmpty();
    }
  }

  @Test
  void noMoreIsLoadedAheadThanWasRead() {
    fetch(file, 0, PAGE);
    fetch(file, PAGE, PAGE);
    finishLoads();

    assertThat(file.cachedEnd()).isEqualTo(4L * PAGE);
  }

  @Test
  void pagesThatTheDeviceStillFillsAreNotWarm() {
    fetch(file, 0, FETCH);
    fetch(file, FETCH, FETCH);
    file.cache(2L * FETCH, FETCH);

    assertThat(pages.isWarm(file, 2L * FETCH, FETCH)).isFalse();
    finishLoads();
    assertThat(pages.isWarm(file, 2L * FETCH, FETCH)).isTrue();
  }

  @Test
  void aConsumerIsFollowedThroughAnyNumberOfSegments() {
    for (PagedFile segment :
        Stream.generate(PagedFile::new).limit(3L * ReadAhead.MOST_FILES).toList()) {
      fetch(segment, 0, FETCH);
      fetch(segment, FETCH, FETCH);
      finishLoads();

      assertThat(fetch(segment, 2L * FETCH, FETCH)).isFalse();
    }
  }
}
