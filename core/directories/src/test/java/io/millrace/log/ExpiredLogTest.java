package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.LogDirectories;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.LogDirectory;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ExpiredLogTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @Test
  void restoredMetadataDoesNotMistakeAnExpiredLogForATieredOne() {
    var hosted = new HostedWorld();
    hosted.start();
    hosted.create(ORDERS, HostedWorld.DATA);
    hosted.append(ORDERS, 5);
    hosted.run(() -> hosted.log(ORDERS).retention(Long.MAX_VALUE / 2, 5).apply());
    hosted.append(ORDERS, 2);
    hosted.run(() ->
        assertThat(hosted.disk().list(HostedWorld.DATA.resolve("orders-0")))
            .contains(LogFiles.name(5, LogFiles.SPARE_SNAPSHOT)));
    hosted.kill(); // The new log start offset is not checkpointed yet.
    hosted.verdict =
        new LogDirectories.Verdict() {
          @Override
          public boolean belongsHere(TopicPartition partition, Uuid id, LogDirectory directory) {
            return true;
          }

          @Override
          public boolean isRestored() {
            return true;
          }
        };

    hosted.start();

    assertThat(hosted.values(ORDERS)).containsExactly(5L, 6L);
  }
}
