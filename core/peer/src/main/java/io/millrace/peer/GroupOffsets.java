package io.millrace.peer;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;

/// The offsets of one group, as its coordinator reports them. The static methods read and reset
/// them for the trash, backups and links, each of which decides what an error or a conflict means.
///
/// @param error of the group as a whole
public record GroupOffsets(String group, Errors error, List<Entry> entries) {
  private static final int GROUPS_PER_REQUEST = 500;

  public enum Kind {
    COMMITTED,
    /// Like COMMITTED, but a partition has an error while a transaction has a pending offset for
    /// it.
    STABLE,
    /// The start offsets of share groups.
    SHARE
  }

  /// @param partition a response has the topic's name, its id or both, depending on its version
  /// @param offset -1 if the group has none
  public record Entry(
      TopicIdPartition partition, Errors error, long offset, int leaderEpoch, String metadata) {

    /// An offset to write.
    public static Entry of(TopicIdPartition partition, long offset, String metadata) {
      return new Entry(partition, Errors.NONE, offset, -1, metadata);
    }
  }

  /// Reads all offsets of groups that have one coordinator, in batches, one request at a time.
  ///
  /// @param onGroup an exception ends the read
  public static CompletableFuture<Void> read(
      Function<ApiMessage, CompletableFuture<ApiMessage>> coordinator,
      Kind kind,
      List<String> groups,
      Consumer<GroupOffsets> onGroup) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < groups.size(); from += GROUPS_PER_REQUEST) {
      List<String> batch = groups.subList(from, Math.min(groups.size(), from + GROUPS_PER_REQUEST));
      done =
          done.thenCompose(_ -> coordinator.apply(readRequest(kind, batch)))
              .thenAccept(response -> parse(response).forEach(onGroup));
    }
    return done;
  }

  private static ApiMessage readRequest(Kind kind, List<String> groups) {
    return kind == Kind.SHARE
        ? new DescribeShareGroupOffsetsRequestData()
            .setGroups(
                groups.stream()
                    .map(id ->
                        new DescribeShareGroupOffsetsRequestGroup().setGroupId(id).setTopics(null))
                    .toList())
        : new OffsetFetchRequestData()
            .setRequireStable(kind == Kind.STABLE)
            .setGroups(
                groups.stream()
                    .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                    .toList());
  }

  private static Stream<GroupOffsets> parse(ApiMessage response) {
    return response instanceof OffsetFetchResponseData committed
        ? committed.groups().stream().map(GroupOffsets::of)
        : ((DescribeShareGroupOffsetsResponseData) response)
            .groups().stream().map(GroupOffsets::of);
  }

  private static GroupOffsets of(OffsetFetchResponseGroup group) {
    List<Entry> entries = new ArrayList<>();
    for (var topic : group.topics()) {
      for (var it : topic.partitions()) {
        entries.add(
            new Entry(
                new TopicIdPartition(topic.topicId(), it.partitionIndex(), topic.name()),
                Errors.forCode(it.errorCode()),
                it.committedOffset(),
                it.committedLeaderEpoch(),
                Objects.requireNonNullElse(it.metadata(), "")));
      }
    }
    return new GroupOffsets(group.groupId(), Errors.forCode(group.errorCode()), entries);
  }

  public static GroupOffsets of(DescribeShareGroupOffsetsResponseGroup group) {
    List<Entry> entries = new ArrayList<>();
    for (var topic : group.topics()) {
      for (var it : topic.partitions()) {
        var id = new TopicIdPartition(topic.topicId(), it.partitionIndex(), topic.topicName());
        entries.add(new Entry(id, Errors.forCode(it.errorCode()), it.startOffset(), -1, ""));
      }
    }
    return new GroupOffsets(group.groupId(), Errors.forCode(group.errorCode()), entries);
  }

  /// Sets the offsets of a group without members. [#resetErrors] reads the response.
  public static ApiMessage reset(String group, boolean share, List<Entry> entries) {
    if (share) {
      Map<TopicPartition, Long> starts = new LinkedHashMap<>();
      entries.forEach(it -> starts.put(it.partition.topicPartition(), it.offset));
      return resetShareGroup(group, starts);
    }
    Map<Uuid, OffsetCommitRequestTopic> topics = new LinkedHashMap<>();
    for (Entry it : entries) {
      topics
          .computeIfAbsent(
              it.partition.topicId(),
              id -> new OffsetCommitRequestTopic().setTopicId(id).setName(it.partition.topic()))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(it.partition.partition())
                  .setCommittedOffset(it.offset)
                  .setCommittedMetadata(it.metadata));
    }
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setTopics(new ArrayList<>(topics.values()));
  }

  public static AlterShareGroupOffsetsRequestData resetShareGroup(
      String group, Map<TopicPartition, Long> starts) {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    starts.forEach((id, start) -> {
      if (request.topics().find(id.topic()) == null) {
        request.topics().add(new AlterShareGroupOffsetsRequestTopic().setTopicName(id.topic()));
      }
      request
          .topics()
          .find(id.topic())
          .partitions()
          .add(
              new AlterShareGroupOffsetsRequestPartition()
                  .setPartitionIndex(id.partition())
                  .setStartOffset(start));
    });
    return request;
  }

  /// The distinct results in the response to a reset, including NONE. For both types of group,
  /// NON_EMPTY_GROUP means that it has members. Responses of other APIs count as successful.
  public static Set<Errors> resetErrors(ApiMessage response) {
    Set<Errors> errors = EnumSet.noneOf(Errors.class);
    switch (response) {
      case OffsetCommitResponseData it ->
          errors.addAll(new OffsetCommitResponse(it).errorCounts().keySet());
      case AlterShareGroupOffsetsResponseData it when it.errorCode() != Errors.NONE.code() ->
          errors.add(Errors.forCode(it.errorCode()));
      case AlterShareGroupOffsetsResponseData it ->
          errors.addAll(new AlterShareGroupOffsetsResponse(it).errorCounts().keySet());
      default -> errors.add(Errors.NONE);
    }
    if (errors.remove(Errors.UNKNOWN_MEMBER_ID)) {
      errors.add(Errors.NON_EMPTY_GROUP);
    }
    return errors;
  }
}
