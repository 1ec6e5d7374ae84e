package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailReadTest {

  private final TailRead tail = new TailRead();

  @Test
  void findsExactlyTheWholeBatchesBetweenTwoOffsets(@TempDir Path temp) throws IOException {
    Random random = new Random(1);
    int hits = 0;
    try (var on = new LogFixture(temp).with("segment.bytes", 60_000)) {
      PartitionLog log = on.log();
      for (int step = 1; step <= 1_000; step++) {
        on.appended(batch().of(1 + random.nextInt(3)));
        if (step % 400 == 0) {
          log.truncateTo(log.logEndOffset() - 9);
        }
        long start = Math.max(0, log.logEndOffset() - random.nextInt(400));
        long bound = start + random.nextInt(300);
        int maxBytes = random.nextInt(30_000);
        if (!log.readTail(start, maxBytes, bound, tail)) {
          continue;
        }
        hits++;
        var slice = new FileSlice(tail.file(), tail.position(), tail.length());
        List<RecordBatch> batches = new ArrayList<>();
        new LogRead.Data(slice, false).loadRecords().batches().forEach(batches::add);
        assertThat(start)
            .isBetween(batches.getFirst().baseOffset(), batches.getFirst().lastOffset());
        assertThat(batches.stream().mapToInt(RecordBatch::sizeInBytes).sum())
            .isEqualTo(tail.length())
            .isLessThanOrEqualTo(maxBytes);
        long end = Math.min(bound, log.logEndOffset());
        assertThat(batches.getLast().nextOffset())
            .isEqualTo(tail.nextOffset())
            .isBetween(end - 2, end);
      }
    }
    assertThat(hits).isBetween(200, 900);
  }

  @Test
  void followsAReaderThatIsAThousandBatchesBehind(@TempDir Path temp) {
    try (var on = new LogFixture(temp)) {
      for (int end = 1; end <= 2_500; end++) {
        on.appended(batch().of(1));
        if (end > 1_000 && on.log().read(end - 1_000, 1, end, true) instanceof LogRead.Data data) {
          data.slice().release();
        }
      }

      assertThat(on.log().readTail(1_500, 1 << 20, 2_500, tail)).isTrue();
      tail.file().release();
    }
  }

  @Test
  void findsNothingBelowTheLogStartOrInAClosedLog(@TempDir Path temp) {
    try (var on = new LogFixture(temp)) {
      on.appended(batch().of(5));
      on.log().incrementLogStartOffset(3);
      assertThat(on.log().readTail(2, 1 << 20, 5, tail)).isFalse();

      on.log().abandon();
      assertThat(on.log().readTail(3, 1 << 20, 5, tail)).isFalse();
    }
  }
}
