package io.millrace.coordination.share;

import io.millrace.coordination.share.SharePosition.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.coordinator.share.ShareShardBridge;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/// Kafka's shard, extended to keep a [ShareHistory] and [FailedRecords], and to rewrite state.
final class HistoryShard extends ShareShardBridge {
  /// Has an entry for every share-partition.
  private final TimelineHashMap<SharePartitionKey, ShareHistory> histories;

  private final FailedRecordTable failed;

  private HistoryShard(Builder from, TopicPartition partition, SnapshotRegistry snapshots) {
    super(from.config, from.metrics, partition, snapshots, from.time);
    histories = new TimelineHashMap<>(snapshots, 0);
    failed = new FailedRecordTable(snapshots);
  }

  @Override
  public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
    super.replay(offset, producerId, producerEpoch, record);
    failed.replay(keyOf(record), record);
    if (record.value() == null) {
      histories.remove(keyOf(record));
    } else {
      histories.put(keyOf(record), ShareHistory.of(record.value().message()));
    }
  }

  @Override
  public CoordinatorResult<WriteShareGroupStateResponseData, CoordinatorRecord> writeState(
      WriteShareGroupStateRequestData request) {
    var result = super.writeState(request);
    if (result.records().isEmpty()) {
      return result;
    }
    var write = request.topics().getFirst().partitions().getFirst();
    CoordinatorRecord record = result.records().getFirst();
    SharePartitionKey key = keyOf(record);
    FailedRecords sent = FailedRecords.of(write);
    if (sent != null && sent.generation() != failed.get(key).generation()) {
      return new CoordinatorResult<>(
          List.of(),
          WriteShareGroupStateResponse.toGlobalErrorResponse(request, Errors.FENCED_STATE_EPOCH));
    }
    List<Range> added = sent == null ? List.of() : sent.ranges();
    FailedRecords nextFailed = failed.with(key, added);
    ShareHistory stored = history(key);
    ShareHistory next = ShareHistory.of(write).withDeleted(stored.deleted(), stored.deletedAtMs());
    long truncation = ShareHistory.truncationOf(write);
    // A repeated truncation must not erase the progress that followed the first.
    if (truncation >= 0 && stored.logEpoch() >= 0 && stored.logEpoch() < next.logEpoch()) {
      record = snapshot(key, StateRewrites.truncated(state(key), truncation));
      nextFailed = nextFailed.within(0, truncation);
    }
    next.addTo(record.value().message());
    FailedRecordTable.addTo(record, nextFailed, added);
    return new CoordinatorResult<>(List.of(record), result.response());
  }

  /// See [ShareCoordinatorHost#retry].
  CoordinatorResult<Errors, CoordinatorRecord> retry(
      SharePartitionKey key, Range offsets, int maxBatches) {
    if (!histories.containsKey(key) || state(key).startOffset() < 0) {
      return new CoordinatorResult<>(List.of(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    FailedRecords stored = failed.get(key);
    FailedRecords wanted = stored.within(offsets.start(), offsets.end());
    List<Range> taken = wanted.fitting(maxBatches - StateRewrites.maxBatches(state(key))).ranges();
    long end =
        taken.equals(wanted.ranges())
            ? offsets.end()
            : (taken.isEmpty() ? offsets.start() : taken.getLast().end());
    CoordinatorRecord record = snapshot(key, StateRewrites.reopened(state(key), taken));
    history(key).addTo(record.value().message());
    FailedRecords next =
        new FailedRecords(
            stored.generation() + (taken.isEmpty() ? 0 : 1),
            0,
            stored.within(end, Long.MAX_VALUE).ranges());
    FailedRecordTable.addTo(record, next, List.of());
    return new CoordinatorResult<>(List.of(record), Errors.NONE);
  }

  private static CoordinatorRecord snapshot(SharePartitionKey key, ShareGroupOffset state) {
    return ShareCoordinatorRecordHelpers.newShareSnapshotRecord(
        key.groupId(), key.topicId(), key.partition(), state);
  }

  /// A reset keeps the failed records that it does not deliver again.
  @Override
  public CoordinatorResult<InitializeShareGroupStateResponseData, CoordinatorRecord>
      initializeState(InitializeShareGroupStateRequestData request) {
    var result = super.initializeState(request);
    for (CoordinatorRecord record : result.records()) {
      long start = request.topics().getFirst().partitions().getFirst().startOffset();
      FailedRecordTable.addTo(
          record,
          failed.get(keyOf(record)).within(0, start < 0 ? Long.MAX_VALUE : start),
          List.of());
    }
    return result;
  }

  @Override
  public CoordinatorResult<ReadShareGroupStateResponseData, CoordinatorRecord>
      readStateAndMaybeUpdateLeaderEpoch(ReadShareGroupStateRequestData request) {
    var result = keepHistories(super.readStateAndMaybeUpdateLeaderEpoch(request));
    var topic = result.response().results().getFirst();
    var partition = topic.partitions().getFirst();
    var key =
        SharePartitionKey.getInstance(request.groupId(), topic.topicId(), partition.partition());
    history(key).addTo(partition);
    failed.get(key).withRanges(List.of()).addTo(partition);
    return result;
  }

  @Override
  public CoordinatorResult<ReadShareGroupStateSummaryResponseData, CoordinatorRecord>
      readStateSummary(ReadShareGroupStateSummaryRequestData request) {
    var result = super.readStateSummary(request);
    var topic = result.response().results().getFirst();
    var partition = topic.partitions().getFirst();
    var key =
        SharePartitionKey.getInstance(request.groupId(), topic.topicId(), partition.partition());
    if (history(key).logEpoch() >= 0) {
      long end =
          StateRewrites.finished(state(key).stateBatches()).stream()
              .mapToLong(Range::end)
              .reduce(partition.startOffset(), Math::max);
      history(key).addWithStateEnd(partition, end);
    }
    return result;
  }

  @Override
  public CoordinatorResult<Void, CoordinatorRecord> snapshotColdPartitions() {
    return keepHistories(super.snapshotColdPartitions());
  }

  private <T> CoordinatorResult<T, CoordinatorRecord> keepHistories(
      CoordinatorResult<T, CoordinatorRecord> result) {
    result
        .records()
        .forEach(record -> {
          history(keyOf(record)).addTo(record.value().message());
          FailedRecordTable.addTo(record, failed.get(keyOf(record)), List.of());
        });
    return result;
  }

  /// The share-partitions that have a start offset.
  List<SharePosition> positions() {
    List<SharePosition> positions = new ArrayList<>();
    histories.forEach((key, history) -> {
      ShareGroupOffset state = state(key);
      if (state.startOffset() >= 0) {
        positions.add(
            new SharePosition(
                key.groupId(),
                key.topicId().toString(),
                key.partition(),
                state.startOffset(),
                StateRewrites.finished(state.stateBatches()),
                history,
                failed.get(key),
                StateRewrites.maxBatches(state)));
      }
    });
    return positions;
  }

  private ShareHistory history(SharePartitionKey key) {
    return histories.getOrDefault(key, ShareHistory.UNKNOWN);
  }

  private static SharePartitionKey keyOf(CoordinatorRecord record) {
    return switch (record.key()) {
      case ShareSnapshotKey key ->
          SharePartitionKey.getInstance(key.groupId(), key.topicId(), key.partition());
      case ShareUpdateKey key ->
          SharePartitionKey.getInstance(key.groupId(), key.topicId(), key.partition());
      default -> throw new IllegalArgumentException("not a share state record: " + record);
    };
  }

  static final class Builder extends ShareCoordinatorShard.Builder {
    private final ShareCoordinatorConfig config;
    private final ShareCoordinatorMetrics metrics;
    private final Time time;
    private @Nullable TopicPartition partition;
    private @Nullable SnapshotRegistry snapshots;

    Builder(ShareCoordinatorConfig config, ShareCoordinatorMetrics metrics, Time time) {
      super(config);
      this.config = config;
      this.metrics = metrics;
      this.time = time;
    }

    @Override
    public Builder withTopicPartition(TopicPartition partition) {
      this.partition = partition;
      return this;
    }

    @Override
    public Builder withSnapshotRegistry(SnapshotRegistry snapshots) {
      this.snapshots = snapshots;
      return this;
    }

    @Override
    public HistoryShard build() {
      return new HistoryShard(
          this, Objects.requireNonNull(partition), Objects.requireNonNull(snapshots));
    }
  }
}
