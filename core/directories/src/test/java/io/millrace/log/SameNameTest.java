package io.millrace.log;

import static io.millrace.log.HostedWorld.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.DeletionReason;
import io.millrace.log.format.OffsetCheckpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// A topic is deleted and created again. The checkpoint files know it by its name alone.
class SameNameTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition OTHER = new TopicPartition("other", 0);

  /// Longer than any checkpoint waits.
  private static final int ROUND_SECONDS = 130;

  private final HostedWorld hosted = new HostedWorld();

  private void fill(TopicPartition partition, int records) {
    hosted.create(partition, DATA);
    hosted.append(partition, records);
  }

  @Test
  void theNewLogDoesNotInheritTheHighWatermark() {
    hosted.start();
    fill(ORDERS, 100);
    fill(OTHER, 7);
    hosted.runFor(ROUND_SECONDS);

    hosted.run(() -> hosted.directories().delete(ORDERS, new DeletionReason.Reassigned()));
    fill(ORDERS, 10);
    hosted.kill();
    hosted.start();

    assertThat(hosted.directories().checkpointedHighWatermark(ORDERS)).isZero();
    assertThat(hosted.directories().checkpointedHighWatermark(OTHER)).isEqualTo(7);
  }

  @Test
  void theNewLogDoesNotInheritTheStartOfOneThatWasDeletedWhileTheNodeWasDown() {
    hosted.start();
    fill(ORDERS, 100);
    hosted.run(() -> hosted.log(ORDERS).incrementLogStartOffset(50));
    hosted.stop();
    hosted.verdict = (_, _, _) -> false;
    hosted.start();
    hosted.verdict = (_, _, _) -> true;

    fill(ORDERS, 10);
    hosted.runFor(ROUND_SECONDS);
    hosted.stop();
    hosted.start();

    assertThat(hosted.log(ORDERS).logStartOffset()).isZero();
    assertThat(hosted.values(ORDERS)).hasSize(10);
  }

  @Test
  void aFileIsWrittenOnceForAllPartitionsOfTheTopic() {
    List<TopicPartition> all =
        IntStream.range(0, 20).mapToObj(i -> new TopicPartition("orders", i)).toList();
    hosted.start();
    all.forEach(partition -> fill(partition, 5));
    hosted.runFor(ROUND_SECONDS);
    all.forEach(partition ->
        hosted.run(() -> hosted.directories().delete(partition, new DeletionReason.Reassigned())));
    List<Path> synced = hosted.watchSyncs();

    all.forEach(partition -> hosted.create(partition, DATA));

    assertThat(synced)
        .filteredOn(path -> path.toString().contains(OffsetCheckpoint.HIGH_WATERMARKS))
        .hasSize(1);
  }
}
