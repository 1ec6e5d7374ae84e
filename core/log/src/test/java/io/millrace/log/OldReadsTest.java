package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads behind the newest batches, whose places only the files tell.
class OldReadsTest {

  private static final int BATCHES = 300;

  /// They fill several blocks of the index.
  private static final int LARGE_BATCHES = 900;

  @TempDir Path temp;

  @Test
  void consumersAtAnyDistanceGetTheSameBatches() {
    try (LogFixture on = new LogFixture(temp)) {
      List<Long> positions = append(on, 10);

      for (int distance : new int[] {0, 1, 31, 32, 33}) {
        for (int batch = distance; batch < BATCHES; batch++) {
          assertThat(position(on, 10L * batch)).isEqualTo(positions.get(batch));
          assertThat(position(on, 10L * (batch - distance)))
              .isEqualTo(positions.get(batch - distance));
        }
      }
    }
  }

  @Test
  void anOffsetHasItsNewPlaceAfterATruncation() throws IOException {
    try (LogFixture on = new LogFixture(temp)) {
      List<Long> before = append(on, 10);
      assertThat(position(on, 100)).isEqualTo(before.get(10));

      on.log().truncateTo(0);
      List<Long> after = append(on, 20);

      assertThat(position(on, 100)).isEqualTo(after.get(5)).isNotEqualTo(before.get(10));
    }
  }

  /// One batch of each `row` is small, so the batch behind it has no index entry.
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 50, Integer.MAX_VALUE})
  void everyOffsetAmongLargeBatchesIsFoundInAnyOrder(int row) {
    try (LogFixture on = new LogFixture(temp)) {
      List<Long> positions = new ArrayList<>();
      for (int batch = 0; batch < LARGE_BATCHES; batch++) {
        positions.add(on.log().size());
        on.appended(Batches.batch().values(batch % row == 1 ? 10 : 2000).of(3));
      }
      List<Integer> offsets = new ArrayList<>();
      IntStream.range(0, 3 * LARGE_BATCHES).forEach(offsets::add);
      List<Integer> shuffled = new ArrayList<>(offsets);
      Collections.shuffle(shuffled, new Random(row));

      for (List<Integer> order : List.of(offsets, offsets.reversed(), shuffled)) {
        for (int offset : order) {
          assertThat(position(on, offset))
              .as("offset %d", offset)
              .isEqualTo(positions.get(offset / 3));
        }
      }
    }
  }

  @Test
  void aLargeBatchHasItsNewPlaceAfterATruncation() throws IOException {
    try (LogFixture on = new LogFixture(temp)) {
      List<Long> before = append(on, 500);
      for (int batch = 5; batch <= 10; batch++) {
        assertThat(position(on, 500L * batch)).isEqualTo(before.get(batch));
      }

      on.log().truncateTo(0);
      List<Long> after = append(on, 1000);

      for (int batch = 2; batch <= 5; batch++) {
        assertThat(position(on, 1000L * batch)).isEqualTo(after.get(batch));
      }
    }
  }

  /// @return the position of each batch
  private static List<Long> append(LogFixture on, int records) {
    List<Long> positions = new ArrayList<>();
    for (int batch = 0; batch < BATCHES; batch++) {
      positions.add(on.log().size());
      on.appended(Batches.batch().of(records));
    }
    return positions;
  }

  private static long position(LogFixture on, long offset) {
    FileSlice slice = ((LogRead.Data) on.log().read(offset, 1, Long.MAX_VALUE, true)).slice();
    slice.release();
    return slice.position();
  }
}
