package io.millrace.coordination.group;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.jspecify.annotations.Nullable;

/// Commits offset 0 for partitions that are about to be added, in the groups of one shard that read
/// their topic. It overwrites no offset, so it can be repeated.
///
/// A group reads a topic if it has a committed offset for it. A group with manual assignment needs
/// one for every partition; otherwise it would show a lag for partitions that it never consumes.
///
/// librdkafka commits nothing for an idle topic, so a subscription counts too. A group without any
/// offset gets `ProvisionalOffsets` instead.
public final class InitialOffsets {
  /// Groups and records per event of the shard.
  private static final int STEP_COST = 2_000;

  /// The controller adds no more partitions in one request.
  private static final int MAX_ADDED = 10_000;

  private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final Time time;
  private final TopicsImage topics;
  private final Map<String, Integer> counts;
  private final boolean asCopies;

  InitialOffsets(
      CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
      Time time,
      TopicsImage topics,
      Map<String, Integer> counts,
      boolean asCopies) {
    this.runtime = runtime;
    this.time = time;
    this.topics = topics;
    this.counts = counts;
    this.asCopies = asCopies;
  }

  /// Whether this is the initial offset of a partition that has not been added. A failed request
  /// leaves those behind. They stay valid for a later one, but listings omit them.
  public static boolean isUnused(TopicsImage topics, String topic, int partition, long offset) {
    return offset == 0
        && topics.getTopic(topic) instanceof TopicImage known
        && partition >= known.partitions().size();
  }

  static void removeUnused(TopicsImage topics, Map<TopicPartition, Long> offsets) {
    offsets
        .entrySet()
        .removeIf(
            it -> isUnused(topics, it.getKey().topic(), it.getKey().partition(), it.getValue()));
  }

  /// Fails if the shard is not loaded here. Any thread.
  public CompletableFuture<Void> commit(int index) {
    var shard = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, index);
    return runtime
        .scheduleReadOperation(
            "list-groups",
            shard,
            (state, _) -> state.listGroups(List.of(), List.of(), Long.MAX_VALUE))
        .thenCompose(groups -> commit(shard, groups.iterator()));
  }

  private CompletableFuture<Void> commit(TopicPartition shard, Iterator<ListedGroup> groups) {
    CompletableFuture<Void> step =
        runtime.scheduleWriteOperation(
            "commit-initial-offsets",
            shard,
            state ->
                new CoordinatorResult<>(
                    nextRecords(state, groups),
                    null,
                    null,
                    /* replayRecords= */ true,
                    /* isAtomic= */ false));
    return step.thenCompose(_ -> groups.hasNext() ? commit(shard, groups) : step);
  }

  private List<CoordinatorRecord> nextRecords(
      GroupCoordinatorShard state, Iterator<ListedGroup> groups) {
    List<CoordinatorRecord> records = new ArrayList<>();
    for (int visited = 0;
        groups.hasNext() && visited + records.size() < STEP_COST;
        visited += counts.size()) {
      ListedGroup group = groups.next();
      GroupShardBridge shard = GroupShardBridge.of(state);
      var offsets = shard.offsets(group.groupId());
      counts.forEach((name, count) -> {
        Map<Integer, OffsetAndMetadata> stored = offsets.getOrDefault(name, Map.of());
        if (topics.getTopic(name) instanceof TopicImage topic
            && ((!stored.isEmpty() && reads(group, topic, stored))
                || shard.isSubscribed(group.groupId(), name))) {
          if (offsets.isEmpty()) {
            shard.provisionalOffsets().add(group.groupId(), name, topic.partitions().size());
            return;
          }
          IntStream.range(topic.partitions().size(), count)
              .limit(MAX_ADDED)
              .filter(index -> !hasOffset(topic, stored.get(index)))
              .forEach(index -> records.add(record(group, topic, index)));
        }
      });
    }
    return records;
  }

  private CoordinatorRecord record(ListedGroup group, TopicImage topic, int index) {
    var offset =
        new ImportedOffset(
            group.groupId(), new TopicIdPartition(topic.id(), index, topic.name()), 0, -1, "");
    return asCopies
        ? offset.toCopyRecord(time.milliseconds())
        : offset.toRecord(time.milliseconds());
  }

  private static boolean reads(
      ListedGroup group, TopicImage topic, Map<Integer, OffsetAndMetadata> stored) {
    IntStream existing = IntStream.range(0, topic.partitions().size());
    IntPredicate committed = index -> hasOffset(topic, stored.get(index));
    return group.protocolType().isEmpty()
        ? existing.allMatch(committed)
        : existing.anyMatch(committed);
  }

  /// An offset may be left from a deleted topic of the same name.
  private static boolean hasOffset(TopicImage topic, @Nullable OffsetAndMetadata stored) {
    return stored != null
        && stored.committedOffset >= 0
        && (stored.topicId.equals(Uuid.ZERO_UUID) || stored.topicId.equals(topic.id()));
  }
}
