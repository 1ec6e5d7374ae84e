package io.millrace.simulation.client.link;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.group.GroupOffsets;
import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;

/// Consumes at least once, and commits its offsets outside of transactions.
public final class PlainConsumer extends GroupReader {

  public static final int PARTITION = 1;

  public PlainConsumer(Context context) {
    super("consumer", ClientSoftware.NEWEST, PARTITION, context);
  }

  @Override
  void run() {
    var coordinator = new CoordinatorLink(cluster, name);
    consume(
        new GroupOffsets(cluster, coordinator, name, TOPIC),
        (values, next, done) -> {
          values.forEach(ledger::consumed);
          var partition =
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(PARTITION)
                  .setCommittedOffset(next);
          var topic =
              new OffsetCommitRequestTopic()
                  .setTopicId(cluster.topicId(TOPIC))
                  .setPartitions(List.of(partition));
          var request = new OffsetCommitRequestData().setGroupId(name).setTopics(List.of(topic));
          coordinator.send(ApiKeys.OFFSET_COMMIT, request, 3_000_000_000L, _ -> done.run());
        });
  }
}
