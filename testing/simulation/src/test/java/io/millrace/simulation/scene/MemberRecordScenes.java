package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;

/// Compaction of the member records in `__consumer_offsets`.
public final class MemberRecordScenes {
  private static final TopicPartition OFFSETS =
      new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
  private static final int COMMIT_KEY = 1;
  private static final int MEMBER_KEY = 5;

  private MemberRecordScenes() {}

  public static void memberRecordsStayUntilEveryBrokerCanLoadACompactedGroup() {
    var c =
        new TrashCluster(
            1,
            Map.of(
                "offsets.topic.num.partitions",
                "1",
                "log.roll.ms",
                "1000",
                "log.cleaner.backoff.ms",
                "500",
                "log.cleaner.delete.retention.ms",
                "1000",
                "log.cleaner.min.cleanable.ratio",
                "0.01"),
            Map.of());
    c.admin.commit("other", TrashCluster.ORDERS, 0);
    c.admin.registerKafkaBroker().maybeThrow();
    for (int i = 0; i < 5; i++) {
      c.admin.joinAndLeave("billing");
    }
    rollSegments(c);
    assertThat(count(c, MEMBER_KEY)).isEqualTo(10);
    assertThat(count(c, COMMIT_KEY)).isLessThan(10);

    c.site.send(new UnregisterBrokerRequestData().setBrokerId(9));
    rollSegments(c);
    assertThat(count(c, MEMBER_KEY)).isZero();
  }

  private static void rollSegments(TrashCluster c) {
    for (int i = 0; i < 15; i++) {
      c.admin.commit("other", TrashCluster.ORDERS, i);
      c.run(2);
    }
  }

  private static long count(TrashCluster c, int keyType) {
    return c.site.records(OFFSETS).stream().filter(it -> it.key().getShort() == keyType).count();
  }
}
