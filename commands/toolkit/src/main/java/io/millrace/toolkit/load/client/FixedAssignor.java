package io.millrace.toolkit.load.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.utils.Utils;

/// Assigns each member of a group the partitions that it names. So a partition's checks stay on one
/// loop, and no other program can join the group and take records from them.
final class FixedAssignor {
  static final String NAME = "millrace-load";

  private FixedAssignor() {}

  static JoinGroupRequestProtocol protocol(String topic, List<Subscription> subscriptions) {
    List<TopicPartition> partitions =
        subscriptions.stream().map(each -> new TopicPartition(topic, each.partition)).toList();
    var wanted = new ConsumerPartitionAssignor.Subscription(List.of(topic), null, partitions);
    return new JoinGroupRequestProtocol()
        .setName(NAME)
        .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(wanted)));
  }

  /// @param members empty, except for the group's leader
  static List<SyncGroupRequestAssignment> assign(List<JoinGroupResponseMember> members) {
    List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
    for (var member : members) {
      var wanted = ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(member.metadata()));
      ByteBuffer size = ByteBuffer.allocate(Integer.BYTES).putInt(0, members.size());
      ByteBuffer assignment =
          ConsumerProtocol.serializeAssignment(new Assignment(wanted.ownedPartitions(), size));
      assignments.add(
          new SyncGroupRequestAssignment()
              .setMemberId(member.memberId())
              .setAssignment(Utils.toArray(assignment)));
    }
    return assignments;
  }

  /// The number of members in the generation of an assignment.
  static int groupSize(byte[] assignment) {
    return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment)).userData().getInt();
  }
}
