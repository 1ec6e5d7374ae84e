package io.millrace.coordination.group;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// Commits offset 0 for added partitions, in the groups of one shard that commit their topic. It
/// overwrites no offset, so it can be repeated. Thread-safe.
///
/// A group with manual assignment needs an offset for every earlier partition; otherwise it would
/// show a lag for partitions that it never consumes.
///
/// A subscriber without an offset for the topic gets `ProvisionalOffsets` instead. It may be
/// librdkafka, which commits nothing for an idle topic, or it may never commit this topic.
public final class InitialOffsets {
  /// Groups and records per event of the shard.
  private static final int STEP_COST = 2_000;

  /// The controller adds no more partitions in one request.
  private static final int MAX_ADDED = 10_000;

  /// @param from the partition count before, or more if that is unknown
  /// @param to the count afterwards
  public record Growth(String topic, int from, int to) {
    public Growth merge(Growth other) {
      return new Growth(topic, Math.min(from, other.from), Math.max(to, other.to));
    }
  }

  /// A group that needs the offsets of a topic's partitions `from` up to but excluding `to`.
  public record Reader(String group, TopicImage topic, int from, int to) {}

  private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final Time time;
  private final Supplier<TopicsImage> topics;
  private final GroupsByTopic groups;

  InitialOffsets(
      CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
      Time time,
      Supplier<TopicsImage> topics) {
    this.runtime = runtime;
    this.time = time;
    this.topics = topics;
    this.groups = new GroupsByTopic(runtime);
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

  /// Gives subscribers their provisional offsets, and returns the groups that need a [#commit].
  /// Fails if the shard is not loaded here.
  public CompletableFuture<List<Reader>> findReaders(int index, List<Growth> growths) {
    return groups.find(
        shard(index),
        growths.stream().map(Growth::topic).collect(Collectors.toSet()),
        (shard, found) -> {
          List<Reader> readers = new ArrayList<>();
          for (Growth growth : growths) {
            if (topics.get().getTopic(growth.topic) instanceof TopicImage topic) {
              int existing = topic.partitions().size();
              int from = Math.clamp(growth.from, 0, existing);
              int to = Math.min(growth.to, existing + MAX_ADDED);
              for (String group : found.getOrDefault(growth.topic, Set.of())) {
                var reader = new Reader(group, topic, from, to);
                if (commitsTopic(shard, reader)) {
                  readers.add(reader);
                } else if (existing < to && shard.subscribedTopics(group).contains(growth.topic)) {
                  shard.provisionalOffsets().add(group, growth.topic, existing, to);
                }
              }
            }
          }
          return readers;
        });
  }

  /// Without readers it writes nothing, since a write would wait for those of other groups.
  ///
  /// @param asCopies whether to mark the offsets as a link's copies
  public CompletableFuture<Void> commit(int index, Iterator<Reader> readers, boolean asCopies) {
    if (!readers.hasNext()) {
      return CompletableFuture.completedFuture(null);
    }
    return runtime
        .scheduleWriteOperation(
            "commit-initial-offsets",
            shard(index),
            state ->
                new CoordinatorResult<Void, CoordinatorRecord>(
                    nextRecords(GroupShardBridge.of(state), readers, asCopies),
                    null,
                    null,
                    /* replayRecords= */ true,
                    /* isAtomic= */ false))
        .thenCompose(_ -> commit(index, readers, asCopies));
  }

  private static TopicPartition shard(int index) {
    return new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, index);
  }

  private List<CoordinatorRecord> nextRecords(
      GroupShardBridge shard, Iterator<Reader> readers, boolean asCopies) {
    List<CoordinatorRecord> records = new ArrayList<>();
    for (int visited = 0; readers.hasNext() && visited + records.size() < STEP_COST; visited++) {
      Reader reader = readers.next();
      // The group or its offsets may have been deleted since it was found.
      if (commitsTopic(shard, reader)) {
        IntStream.range(reader.from, reader.to)
            .filter(index -> !hasOffset(shard, reader, index))
            .filter(index -> !shard.hasPendingOffset(reader.group, reader.topic.name(), index))
            .forEach(index -> records.add(record(reader, index, asCopies)));
      }
    }
    return records;
  }

  private CoordinatorRecord record(Reader reader, int index, boolean asCopies) {
    var partition = new TopicIdPartition(reader.topic.id(), index, reader.topic.name());
    var offset = new ImportedOffset(reader.group, partition, 0, -1, "");
    return asCopies
        ? offset.toCopyRecord(time.milliseconds())
        : offset.toRecord(time.milliseconds());
  }

  private static boolean commitsTopic(GroupShardBridge shard, Reader reader) {
    if (!shard.offsets(reader.group).containsKey(reader.topic.name())) {
      return false;
    }
    IntStream earlier = IntStream.range(0, reader.from);
    IntPredicate committed = index -> hasOffset(shard, reader, index);
    return shard.findGroup(reader.group) instanceof ClassicGroup classic
            && classic.protocolType().orElse("").isEmpty()
        ? earlier.allMatch(committed)
        : earlier.anyMatch(committed);
  }

  /// An offset may be left from a deleted topic of the same name.
  private static boolean hasOffset(GroupShardBridge shard, Reader reader, int index) {
    OffsetAndMetadata stored = shard.offset(reader.group, reader.topic.name(), index);
    return stored != null
        && stored.committedOffset >= 0
        && (stored.topicId.equals(Uuid.ZERO_UUID) || stored.topicId.equals(reader.topic.id()));
  }
}
