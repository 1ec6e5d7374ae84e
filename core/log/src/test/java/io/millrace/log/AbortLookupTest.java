package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbortLookupTest {
  private static final int TRANSACTIONS = 700;

  @Test
  void listsExactlyTheAbortsThatTouchASlice(@TempDir Path dir) throws IOException {
    try (var on = new LogFixture(dir).with("segment.bytes", 80_000)) {
      // One long transaction spans the first half of the short ones.
      append(on, Batches.batch().by(1, 0, 0).transactional().of(1));
      for (int i = 0; i < TRANSACTIONS; i++) {
        append(on, Batches.batch().by(2, 0, i).transactional().of(1));
        append(on, Batches.marker(2, 0, false, 0));
        if (i == TRANSACTIONS / 2) {
          append(on, Batches.marker(1, 0, false, 0));
        }
      }
      PartitionLog log = on.log();
      var all = log.abortedTransactions(0, log.logEndOffset());
      assertThat(all).hasSize(TRANSACTIONS + 1);
      for (long offset = 0; offset < log.logEndOffset(); offset++) {
        long start = offset;
        var data = (LogRead.Data) log.read(start, 1_000, log.logEndOffset(), true);
        long end = log.upperBound(start, data.slice());
        assertThat(LogFixture.records(data).batches())
            .last()
            .matches(batch -> batch.nextOffset() == end);
        assertThat(log.abortedTransactions(start, end))
            .isEqualTo(all.stream().filter(it -> it.touches(start, end)).toList());
      }
    }
  }

  private static void append(LogFixture on, ByteBuffer batch) {
    assertThat(on.follow(batch.putLong(0, on.log().logEndOffset())))
        .isInstanceOf(AppendOutcome.Appended.class);
  }
}
