package io.millrace.coordination.group;

import io.millrace.coordination.group.GroupView.Member;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;
import org.jspecify.annotations.Nullable;

/// Reads the partitions that are assigned to a group's members. Runs on the shard's loop.
final class Assignments {
  /// The coordinator reads only the request version from it.
  static final RequestContext DESCRIBE =
      new RequestContext(
          new RequestHeader(
              ApiKeys.DESCRIBE_GROUPS, ApiKeys.DESCRIBE_GROUPS.latestVersion(), "", 0),
          "",
          InetAddress.getLoopbackAddress(),
          KafkaPrincipal.ANONYMOUS,
          new ListenerName(""),
          SecurityProtocol.PLAINTEXT,
          ClientInformation.EMPTY,
          false);

  private Assignments() {}

  static List<Member> of(GroupCoordinatorShard shard, ListedGroup group, long committedOffset) {
    List<String> id = List.of(group.groupId());
    return switch (GroupType.parse(group.groupType())) {
      case CLASSIC ->
          shard.describeGroups(DESCRIBE, id, committedOffset).getFirst().members().stream()
              .map(member ->
                  new Member(
                      member.memberId(),
                      member.clientId(),
                      member.clientHost(),
                      classic(group.protocolType(), member.memberAssignment())))
              .toList();
      case CONSUMER ->
          shard.consumerGroupDescribe(id, committedOffset).getFirst().members().stream()
              .map(member ->
                  new Member(
                      member.memberId(),
                      member.clientId(),
                      member.clientHost(),
                      member.assignment().topicPartitions().stream()
                          .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
                          .toList()))
              .toList();
      case STREAMS ->
          streams(shard.streamsGroupDescribe(id, committedOffset).describedGroups().getFirst());
      case SHARE ->
          shard.shareGroupDescribe(id, committedOffset).getFirst().members().stream()
              .map(member ->
                  new Member(
                      member.memberId(),
                      member.clientId(),
                      member.clientHost(),
                      member.assignment().topicPartitions().stream()
                          .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
                          .toList()))
              .toList();
      case UNKNOWN -> List.of();
    };
  }

  /// The topics that the members subscribe to. Unlike assignments, these remain during a rebalance.
  static List<String> subscribedTopics(@Nullable Group group) {
    Stream<String> topics =
        switch (group) {
          case ClassicGroup classic when classic.usesConsumerGroupProtocol() ->
              classic.allMembers().stream()
                  .flatMap(member -> member.supportedProtocols().stream().limit(1))
                  .flatMap(protocol -> subscription(protocol.metadata()));
          case ConsumerGroup consumer -> consumer.subscribedTopicNames().keySet().stream();
          case null, default -> Stream.empty();
        };
    return topics.distinct().sorted().toList();
  }

  private static Stream<String> subscription(byte[] metadata) {
    try {
      return ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(metadata)).topics().stream();
    } catch (SchemaException _) {
      return Stream.empty();
    }
  }

  /// A client wrote these bytes, so they may be malformed. They are empty during a rebalance.
  private static List<TopicPartition> classic(String protocol, byte[] assignment) {
    if (!protocol.equals(ConsumerProtocol.PROTOCOL_TYPE) || assignment.length == 0) {
      return List.of();
    }
    try {
      return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment)).partitions();
    } catch (SchemaException _) {
      return List.of();
    }
  }

  private static List<Member> streams(StreamsGroupDescribeResponseData.DescribedGroup group) {
    Map<String, List<String>> inputs = new LinkedHashMap<>();
    if (group.topology() != null && group.topology().subtopologies() != null) {
      for (Subtopology subtopology : group.topology().subtopologies()) {
        List<String> topics = new ArrayList<>(subtopology.sourceTopics());
        subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        inputs.put(subtopology.subtopologyId(), topics);
      }
    }
    List<Member> members = new ArrayList<>();
    for (var member : group.members()) {
      List<TopicPartition> assigned = new ArrayList<>();
      for (var tasks : member.assignment().activeTasks()) {
        for (String topic : inputs.getOrDefault(tasks.subtopologyId(), List.of())) {
          partitions(topic, tasks.partitions()).forEach(assigned::add);
        }
      }
      members.add(new Member(member.memberId(), member.clientId(), member.clientHost(), assigned));
    }
    return members;
  }

  private static Stream<TopicPartition> partitions(String topic, List<Integer> numbers) {
    return numbers.stream().map(number -> new TopicPartition(topic, number));
  }
}
