package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads behind the newest batches, whose places only the files tell.
class OldReadsTest {

  private static final int BATCHES = 300;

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
