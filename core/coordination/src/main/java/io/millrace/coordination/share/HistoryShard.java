package io.millrace.coordination.share;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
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
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/// Kafka's shard, extended to keep a [ShareHistory] in each record and to truncate state.
final class HistoryShard extends ShareShardBridge {
  // Kafka's ids of the final delivery states.
  private static final byte ACKNOWLEDGED = 2;
  private static final byte ARCHIVED = 4;

  /// Has an entry for every share-partition.
  private final TimelineHashMap<SharePartitionKey, ShareHistory> histories;

  private HistoryShard(Builder from, TopicPartition partition, SnapshotRegistry snapshots) {
    super(from.config, from.metrics, partition, snapshots, from.time);
    histories = new TimelineHashMap<>(snapshots, 0);
  }

  @Override
  public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
    super.replay(offset, producerId, producerEpoch, record);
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
    ShareHistory stored = history(key);
    ShareHistory next = ShareHistory.of(write).withDeleted(stored.deleted(), stored.deletedAtMs());
    long truncation = ShareHistory.truncationOf(write);
    // A repeated truncation must not erase the progress that followed the first.
    if (truncation >= 0 && stored.logEpoch() >= 0 && stored.logEpoch() < next.logEpoch()) {
      record = truncated(key, truncation);
    }
    next.addTo(record.value().message());
    return new CoordinatorResult<>(List.of(record), result.response());
  }

  private CoordinatorRecord truncated(SharePartitionKey key, long end) {
    ShareGroupOffset state = state(key);
    List<PersisterStateBatch> kept =
        state.stateBatches().stream()
            .filter(it -> it.firstOffset() < end)
            .map(it ->
                new PersisterStateBatch(
                    it.firstOffset(),
                    Math.min(it.lastOffset(), end - 1),
                    it.deliveryState(),
                    it.deliveryCount()))
            .toList();
    long finished = finished(kept).stream().mapToLong(it -> it.end() - it.start()).sum();
    return ShareCoordinatorRecordHelpers.newShareSnapshotRecord(
        key.groupId(),
        key.topicId(),
        key.partition(),
        state
            .builderSupplier()
            .setSnapshotEpoch(state.snapshotEpoch() + 1)
            .setStartOffset(Math.min(state.startOffset(), end))
            .setStateBatches(kept)
            .setDeliveryCompleteCount(Math.clamp(finished, 0, Integer.MAX_VALUE))
            .build());
  }

  @Override
  public CoordinatorResult<ReadShareGroupStateResponseData, CoordinatorRecord>
      readStateAndMaybeUpdateLeaderEpoch(ReadShareGroupStateRequestData request) {
    var result = keepHistories(super.readStateAndMaybeUpdateLeaderEpoch(request));
    var topic = result.response().results().getFirst();
    var partition = topic.partitions().getFirst();
    history(
            SharePartitionKey.getInstance(
                request.groupId(), topic.topicId(), partition.partition()))
        .addTo(partition);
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
          finished(state(key).stateBatches()).stream()
              .mapToLong(SharePosition.Range::end)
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
    result.records().forEach(record -> history(keyOf(record)).addTo(record.value().message()));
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
                finished(state.stateBatches()),
                history));
      }
    });
    return positions;
  }

  private ShareHistory history(SharePartitionKey key) {
    return histories.getOrDefault(key, ShareHistory.UNKNOWN);
  }

  private static List<SharePosition.Range> finished(List<PersisterStateBatch> batches) {
    return batches.stream()
        .filter(it -> it.deliveryState() == ACKNOWLEDGED || it.deliveryState() == ARCHIVED)
        .map(it -> new SharePosition.Range(it.firstOffset(), it.lastOffset() + 1))
        .toList();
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
