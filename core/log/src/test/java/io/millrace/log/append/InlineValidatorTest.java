package io.millrace.log.append;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.log.codec.HostileBatch;
import io.millrace.log.config.LogConfig;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The cost to an event loop. [BatchValidationFuzzTest] checks the verdicts.
class InlineValidatorTest {

  private final InlineValidator validator = new InlineValidator();

  private boolean accepts(ByteBuffer batch) {
    return validator.accepts(batch, 0, batch.capacity(), LogConfig.DEFAULTS, 1_000);
  }

  @Test
  void aSmallBatchThatExpandsALotIsLeftToAWorker() {
    assertThat(accepts(ByteBuffer.wrap(HostileBatch.zeros(CompressionType.ZSTD, 60_000)))).isTrue();
    assertThat(accepts(ByteBuffer.wrap(HostileBatch.zeros(CompressionType.ZSTD, 70_000))))
        .isFalse();
  }

  @Test
  void aRequestWithManyBatchesGivesUpTheLoop() {
    ByteBuffer batch = ByteBuffer.wrap(HostileBatch.zeros(CompressionType.ZSTD, 50_000));
    int accepted = 0;
    while (accepted < 1_000 && accepts(batch)) {
      accepted++;
    }

    assertThat(accepted).isEqualTo((2 << 20) / 50_000);
    validator.beginTurn();
    assertThat(accepts(batch)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void aBatchAllocatesNoBuffersAndNothingPerRecord(CompressionType codec) {
    byte[] records =
        HostileBatch.compressed(
            codec,
            out -> {
              for (int i = 0; i < 100; i++) {
                HostileBatch.writeRecord(out, i, 100);
              }
            });
    byte[] bytes = HostileBatch.batch(codec, 100, records);
    ByteBuffer batch = ByteBuffer.allocateDirect(bytes.length).put(0, bytes);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    assertThat(accepts(batch)).isTrue();

    boolean accepted = true;
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 100; i++) {
      accepted &= accepts(batch);
    }
    long perBatch = (threads.getCurrentThreadAllocatedBytes() - before) / 100;

    assertThat(accepted).isTrue();
    assertThat(perBatch).isLessThan(500);
  }
}
