package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.DeletionReason;
import io.millrace.log.hosted.LogOwner;
import java.io.IOException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class DeletedMeanwhileTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final HostedWorld hosted = new HostedWorld();

  /// Deletes the log as soon as its flush is prepared.
  private final class Deleting implements LogOwner {
    private final PartitionLog log = hosted.log(ORDERS);

    @Override
    public void guarded(LogStep step) throws IOException {
      step.run(log);
      hosted.directories().delete(ORDERS, new DeletionReason.Reassigned());
    }

    @Override
    public long highWatermark() {
      return 0;
    }
  }

  @Test
  void aFlushOfADeletedLogDoesNotTakeItsDirectoryOffline() {
    hosted.start();
    hosted.create(ORDERS, HostedWorld.DATA);
    hosted.append(ORDERS, 5);
    // The regular flush, which would look at the log first, comes each second.
    hosted.world().runFor(500_000_000);
    hosted.run(() -> {
      hosted.directories().attach(ORDERS, new Deleting());
      hosted.log(ORDERS).roll();
      hosted.directories().requestFlush(ORDERS);
    });
    hosted.settle();
    assertThat(hosted.directories().log(ORDERS)).isNull();
    assertThat(hosted.offline).isEmpty();
  }
}
