package io.millrace.admin.group;

import io.millrace.admin.client.Futures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;

/// Reads [GroupSnapshot]s through Kafka's admin API. Blocks.
public record GroupReader(Admin admin) {

  /// The sorted ids of the listed groups that commit offsets.
  public static List<String> consumers(Collection<GroupListing> groups) {
    return groups.stream()
        .filter(
            it -> GroupSnapshot.commitsOffsets(it.type().orElse(GroupType.UNKNOWN), it.protocol()))
        .map(GroupListing::groupId)
        .sorted()
        .toList();
  }

  /// Whether a partition of the offsets topic has no leader. ListGroups then omits its groups
  /// without an error. False if the user may not describe that topic.
  public boolean hasOfflineCoordinator() {
    String topic = Topic.GROUP_METADATA_TOPIC_NAME;
    // Listed first, because describing a forbidden topic would be audited as a refusal.
    var visible = admin.listTopics(new ListTopicsOptions().listInternal(true)).names();
    return Futures.get(visible).contains(topic)
        && Futures.get(admin.describeTopics(List.of(topic)).topicNameValues(), topic)
            .partitions()
            .stream()
            .anyMatch(it -> it.leader() == null || it.leader().isEmpty());
  }

  /// @throws GroupIdNotFoundException if the group does not exist
  public GroupSnapshot read(String id) {
    return read(
            List.of(id),
            (_, failure) -> {
              throw failure;
            })
        .getFirst();
  }

  /// @param onFailure receives each group that is missing from the result
  public List<GroupSnapshot> read(
      Collection<String> ids, BiConsumer<String, KafkaException> onFailure) {
    var described = admin.describeConsumerGroups(ids).describedGroups();
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    ids.forEach(id -> specs.put(id, new ListConsumerGroupOffsetsSpec()));
    var fetched = admin.listConsumerGroupOffsets(specs);
    List<GroupSnapshot> groups = new ArrayList<>();
    for (String id : new LinkedHashSet<>(ids)) {
      try {
        var offsets = offsets(Futures.get(fetched.partitionsToOffsetAndMetadata(id)));
        groups.add(describe(id, described, offsets));
      } catch (InterruptException e) {
        throw e;
      } catch (KafkaException e) {
        onFailure.accept(id, e);
      }
    }
    return groups;
  }

  private static Map<TopicPartition, Long> offsets(Map<TopicPartition, OffsetAndMetadata> fetched) {
    return fetched.entrySet().stream()
        .filter(it -> it.getValue() != null)
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().offset()));
  }

  /// The consumer APIs report streams and share groups as not found.
  private GroupSnapshot describe(
      String id,
      Map<String, KafkaFuture<ConsumerGroupDescription>> described,
      Map<TopicPartition, Long> committed) {
    try {
      return consumerGroup(Futures.get(described, id), committed);
    } catch (GroupIdNotFoundException notFound) {
      try {
        return streamsGroup(
            Futures.get(admin.describeStreamsGroups(List.of(id)).describedGroups(), id), committed);
      } catch (GroupIdNotFoundException | UnsupportedVersionException _) {
        return shareGroup(id).orElseThrow(() -> notFound);
      }
    }
  }

  /// Empty if there is no share group with this id.
  public Optional<GroupSnapshot> shareGroup(String id) {
    ShareGroupDescription group;
    try {
      group = Futures.get(admin.describeShareGroups(List.of(id)).describedGroups(), id);
    } catch (GroupIdNotFoundException | UnsupportedVersionException _) {
      return Optional.empty();
    }
    Map<TopicPartition, Long> starts = new HashMap<>();
    Map<TopicPartition, Long> lags = new HashMap<>();
    Futures.get(
            admin
                .listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(id))
        .forEach((partition, info) -> {
          if (info != null) {
            starts.put(partition, info.startOffset());
            info.lag().ifPresent(lag -> lags.put(partition, lag));
          }
        });
    var members =
        group.members().stream()
            .map(it ->
                new GroupSnapshot.Member(
                    it.consumerId(),
                    it.clientId(),
                    it.host(),
                    List.copyOf(it.assignment().topicPartitions())))
            .toList();
    return Optional.of(
        new GroupSnapshot(id, GroupType.SHARE, group.groupState(), "", members, starts, lags));
  }

  private static GroupSnapshot consumerGroup(
      ConsumerGroupDescription group, Map<TopicPartition, Long> committed) {
    var members =
        group.members().stream()
            .map(it ->
                new GroupSnapshot.Member(
                    it.consumerId(),
                    it.clientId(),
                    it.host(),
                    List.copyOf(it.assignment().topicPartitions())))
            .toList();
    return new GroupSnapshot(
        group.groupId(),
        group.type(),
        group.groupState(),
        group.partitionAssignor(),
        members,
        committed);
  }

  private GroupSnapshot streamsGroup(
      StreamsGroupDescription group, Map<TopicPartition, Long> committed) {
    Map<String, List<TopicPartition>> inputs = new HashMap<>();
    if (!group.members().isEmpty()) {
      group.subtopologies().forEach(it -> inputs.put(it.subtopologyId(), inputs(it)));
    }
    List<GroupSnapshot.Member> members = new ArrayList<>();
    for (StreamsGroupMemberDescription member : group.members()) {
      List<TopicPartition> assigned = new ArrayList<>();
      for (var tasks : member.assignment().activeTasks()) {
        inputs.getOrDefault(tasks.subtopologyId(), List.of()).stream()
            .filter(it -> tasks.partitions().contains(it.partition()))
            .forEach(assigned::add);
      }
      members.add(
          new GroupSnapshot.Member(
              member.memberId(), member.clientId(), member.clientHost(), assigned));
    }
    return new GroupSnapshot(
        group.groupId(), GroupType.STREAMS, group.groupState(), "", members, committed);
  }

  /// Task N reads partition N of each input topic that has one.
  private List<TopicPartition> inputs(StreamsGroupSubtopologyDescription subtopology) {
    Set<String> topics = new HashSet<>(subtopology.sourceTopics());
    topics.addAll(subtopology.repartitionSourceTopics().keySet());
    var described = admin.describeTopics(topics).topicNameValues();
    List<TopicPartition> inputs = new ArrayList<>();
    for (String topic : topics) {
      try {
        Futures.get(described, topic)
            .partitions()
            .forEach(it -> inputs.add(new TopicPartition(topic, it.partition())));
      } catch (UnknownTopicOrPartitionException _) {
        // The group waits for this topic to be created.
      }
    }
    return inputs;
  }
}
