package io.millrace.coordination.group.budget;

import io.millrace.coordination.group.rebalance.RebalanceRecorder;
import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.coordination.shard.ShardCharges;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.LegacyOffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.Nullable;

/// Kafka's shard, extended to charge each change of its state to a budget. It refuses nothing, so a
/// log always loads.
abstract class MeasuredGroupShard extends GroupShardBridge {
  /// Of offsets and classic groups. All other values have tagged fields in every version.
  private static final int FIRST_VERSION_WITH_TAGS = 4;

  final ShardCharges charges;
  final RebalanceRecorder rebalances;
  final GroupSizes sizes;
  private final Map<Uuid, Uuid> topicIds = new HashMap<>();

  MeasuredGroupShard(
      GroupCoordinatorShard built,
      RebalanceRecorder rebalances,
      SnapshotRegistry snapshots,
      CoordinatorBudget budget) {
    super(built, rebalances);
    this.rebalances = rebalances;
    sizes = new GroupSizes(this, snapshots);
    charges = new ShardCharges(budget, snapshots, sizes::of);
  }

  @Override
  public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
    OffsetCommitKey key = offsetKey(record);
    if (key == null) {
      super.replay(offset, producerId, producerEpoch, record);
      measure(record);
      return;
    }
    ApiMessageAndVersion value = record.value();
    if (value != null && value.message() instanceof OffsetCommitValue commit) {
      // With their own copies, loaded offsets would need more heap than they were accepted with.
      commit.setTopicId(topicIds.computeIfAbsent(commit.topicId(), id -> id));
      commit.setMetadata(commit.metadata().isEmpty() ? "" : commit.metadata());
    }
    boolean pending = value != null && producerId != RecordBatch.NO_PRODUCER_ID;
    long topics = sizes.ofTopics(key.group());
    long before = pending ? sizes.ofPending(producerId, key) : sizes.ofCommitted(key);
    super.replay(offset, producerId, producerEpoch, record);
    long growth = (pending ? sizes.ofPending(producerId, key) : sizes.ofCommitted(key)) - before;
    if (growth != 0) {
      if (pending) {
        sizes.addPending(producerId, key, growth);
      } else {
        sizes.add(key.group(), growth);
      }
      charges.add(key.group(), growth + sizes.ofTopics(key.group()) - topics);
    }
    if (value != null) {
      charges.readOwner(key.group(), value.message());
    }
  }

  private static @Nullable OffsetCommitKey offsetKey(CoordinatorRecord record) {
    return switch (record.key()) {
      case OffsetCommitKey key -> key;
      case LegacyOffsetCommitKey key ->
          new OffsetCommitKey()
              .setGroup(key.group())
              .setTopic(key.topic())
              .setPartition(key.partition());
      default -> null;
    };
  }

  private void measure(CoordinatorRecord record) {
    if (RecordSize.of(record) instanceof RecordSize size) {
      sizes.onRecord(record.key(), size);
      rebalances.onRecord(record.key(), size.group(), findGroup(size.group()));
      charges.update(size.group());
      if (record.value() != null) {
        charges.readOwner(size.group(), record.value().message());
      }
    }
  }

  /// Measures the records that Kafka has applied without a replay, as it does for classic groups.
  final <T> CoordinatorResult<T, CoordinatorRecord> measured(
      CoordinatorResult<T, CoordinatorRecord> result) {
    if (!result.replayRecords()) {
      result.records().forEach(this::measure);
    }
    return result;
  }

  /// Also stores the group's owner: with the first offset of a commit, or with all other records,
  /// since most of those are deleted before their group.
  final <T> CoordinatorResult<T, CoordinatorRecord> owned(
      String group, CoordinatorResult<T, CoordinatorRecord> result) {
    for (CoordinatorRecord record : measured(result).records()) {
      if (record.value() instanceof ApiMessageAndVersion value) {
        boolean commit = value.message() instanceof OffsetCommitValue;
        if (value.version() >= FIRST_VERSION_WITH_TAGS
            || !(commit || value.message() instanceof GroupMetadataValue)) {
          charges.writeOwner(group, value.message());
        }
        if (commit) {
          break;
        }
      }
    }
    if (result.records().isEmpty()) {
      // A commit creates its group even if all its offsets are invalid.
      charges.add(group, 0);
    }
    return result;
  }

  @Override
  public void replayEndTransactionMarker(long producerId, short epoch, TransactionResult result) {
    sizes
        .endTransaction(
            producerId, () -> super.replayEndTransactionMarker(producerId, epoch, result))
        .forEach(charges::update);
  }

  @Override
  public void onLoaded(CoordinatorMetadataImage image) {
    charges.onLoaded();
    rebalances.onLoaded();
    super.onLoaded(image);
  }

  @Override
  public void onUnloaded() {
    charges.close();
    rebalances.onUnloaded(group -> findGroup(group) != null);
    super.onUnloaded();
  }
}
