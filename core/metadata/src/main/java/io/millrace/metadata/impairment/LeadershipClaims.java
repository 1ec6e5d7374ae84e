package io.millrace.metadata.impairment;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.server.common.TopicIdPartition;

/// The partitions that a broker wants to lead again, in a tagged field of BrokerHeartbeat. Kafka
/// and earlier releases ignore the fields that they do not know.
public enum LeadershipClaims {
  /// It led them before an impairment.
  AFTER_IMPAIRMENT(WireTags.LEADERSHIP_CLAIMS),

  /// They prefer it, and it is ready for them. Requires `auto.leader.rebalance.enable`.
  AFTER_RESTART(WireTags.PREFERRED_LEADERSHIP_CLAIMS);

  private static final int BYTES = 20;

  private final int tag;

  LeadershipClaims(int tag) {
    this.tag = tag;
  }

  public void attach(List<TopicIdPartition> partitions, ApiMessage message) {
    if (partitions.isEmpty()) {
      return;
    }
    ByteBuffer out = ByteBuffer.allocate(BYTES * partitions.size());
    for (TopicIdPartition id : partitions) {
      out.putLong(id.topicId().getMostSignificantBits())
          .putLong(id.topicId().getLeastSignificantBits())
          .putInt(id.partitionId());
    }
    message.unknownTaggedFields().add(new RawTaggedField(tag, out.array()));
  }

  public Set<TopicIdPartition> in(ApiMessage message) {
    Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    for (RawTaggedField field : message.unknownTaggedFields()) {
      ByteBuffer in = ByteBuffer.wrap(field.data());
      while (field.tag() == tag && in.remaining() >= BYTES) {
        partitions.add(new TopicIdPartition(new Uuid(in.getLong(), in.getLong()), in.getInt()));
      }
    }
    return partitions;
  }
}
