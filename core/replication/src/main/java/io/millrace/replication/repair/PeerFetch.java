package io.millrace.replication.repair;

import io.millrace.replication.fetcher.FetcherHost;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;

/// Builds a Fetch of one partition from another replica, without a session or a wait.
final class PeerFetch {

  private PeerFetch() {}

  /// @param asLeader a follower returns uncommitted records too, but only to its leader
  static FetchRequestData of(
      FetcherHost host, TopicIdPartition id, FetchPartition position, boolean asLeader) {
    ReplicaState sender = new ReplicaState();
    if (asLeader) {
      sender.setReplicaId(host.brokerId()).setReplicaEpoch(host.brokerEpoch());
    }
    return new FetchRequestData()
        .setReplicaState(sender)
        .setMaxWaitMs(0)
        .setMinBytes(0)
        .setMaxBytes(position.partitionMaxBytes())
        .setSessionEpoch(-1)
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopicId(id.topicId())
                    .setPartitions(List.of(position.setPartition(id.partition())))));
  }
}
