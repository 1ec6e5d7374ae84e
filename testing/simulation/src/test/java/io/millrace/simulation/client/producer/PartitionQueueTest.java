package io.millrace.simulation.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class PartitionQueueTest {

  private static final TopicPartition ONE = new TopicPartition("t", 0);

  /// As with the Java client. A broker must not let the later ones overtake it.
  @Test
  void laterBatchesFollowTheFirstBeforeItIsAcknowledged() {
    PartitionQueue queue = withBatches(true);
    ProducerBatch first = next(queue);
    ProducerBatch second = next(queue);

    assertThat(second.sequence()).isEqualTo(2);
    assertThat(queue.wasDue(first)).isTrue();
    assertThat(queue.wasDue(second)).isFalse();
  }

  @Test
  void whatIsSentAgainGoesAloneOnceItIsTheOldest() {
    PartitionQueue queue = withBatches(true);
    queue.done(next(queue));
    ProducerBatch second = next(queue);
    ProducerBatch third = next(queue);
    queue.again(third);
    assertThat(queue.next()).as("the second may have to come again, too").isNull();
    queue.done(second);
    assertThat(next(queue)).isSameAs(third);
    assertThat(queue.wasDue(third)).isTrue();
  }

  @Test
  void withoutSequencesNothingWaits() {
    PartitionQueue queue = withBatches(false);
    next(queue);
    assertThat(next(queue).sequence()).isEqualTo(2);
    assertThat(next(queue).sequence()).isEqualTo(4);
  }

  @Test
  void offsetsMustRiseWithSequences() {
    PartitionQueue queue = withBatches(true);
    ProducerBatch first = next(queue);

    assertThat(queue.onStored(next(queue), 10)).isTrue();
    assertThat(queue.onStored(first, 12)).isFalse();
  }

  /// Four of two records each.
  private static PartitionQueue withBatches(boolean sequenced) {
    PartitionQueue queue = new PartitionQueue(ONE, sequenced);
    for (int i = 0; i < 4; i++) {
      queue.add(
          BatchWriter.Receipt.NONE, Collections.nCopies(2, new SimpleRecord(new byte[1])), false);
    }
    return queue;
  }

  private static ProducerBatch next(PartitionQueue queue) {
    return Objects.requireNonNull(queue.next());
  }
}
