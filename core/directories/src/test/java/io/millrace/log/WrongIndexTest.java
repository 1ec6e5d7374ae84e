package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import io.millrace.log.format.LogFiles;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// An index leads a reader to what is no batch: a worker makes it anew, and the reader asks again.
class WrongIndexTest {

  private static final TopicPartition T0 = new TopicPartition("t", 0);

  private final HostedWorld on = new HostedWorld();

  private void write() {
    on.config = LogConfig.DEFAULTS.with("segment.bytes", 32_768);
    on.start();
    on.create(T0, HostedWorld.DATA);
    for (int i = 0; i < 60; i++) {
      on.append(T0, 10);
    }
    on.runFor(61);
    // Nothing of it is in memory afterwards.
    on.stop();
    on.start();
  }

  private PartitionLog log() {
    return on.log(T0);
  }

  /// The lowest bit of each position: the entries stay in order.
  private void rot(long segment) {
    Path index = LogFiles.file(log().dir(), segment, LogFiles.OFFSET_INDEX);
    int size = on.content(index).length;
    assertThat(size).isPositive();
    on.run(() -> {
      for (int entry = 0; entry < size / 8; entry++) {
        on.disk().flipBit(index, 8L * (8 * entry + 7));
      }
    });
  }

  private Errors errorAt(long offset) {
    LogRead read = log().read(offset, 1 << 16, log().logEndOffset(), true);
    if (read instanceof LogRead.Data data) {
      data.slice().release();
      return Errors.NONE;
    }
    return ((LogRead.Refused) read).error();
  }

  private void isMadeAnew(long segment, long offset) {
    rot(segment);

    Errors[] first = new Errors[1];
    on.run(() -> first[0] = errorAt(offset));
    assertThat(first[0]).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    on.runFor(2);

    on.run(() -> first[0] = errorAt(offset));
    assertThat(first[0]).isEqualTo(Errors.NONE);
    on.verify(T0, log().logEndOffset());
    assertThat(on.offline).isEmpty();
    assertThat(on.directories().scrubber().figures().indexes()).isEqualTo(1);
  }

  @Test
  void ofASegmentThatIsFull() {
    write();
    long[] end = new long[1];
    on.run(() -> {
      ScrubView first = Objects.requireNonNull(log().repairs().scrubView(0));
      end[0] = first.limitOffset();
      first.file().release();
    });
    isMadeAnew(0, end[0] - 1);
  }

  @Test
  void ofTheSegmentThatTakesAppends() {
    write();
    long active = log().activeSegmentBaseOffset();
    isMadeAnew(active, log().logEndOffset() - 1);
    assertThat(log().activeSegmentBaseOffset()).isGreaterThan(active);
    on.append(T0, 10);
    on.verify(T0, log().logEndOffset());
  }
}
