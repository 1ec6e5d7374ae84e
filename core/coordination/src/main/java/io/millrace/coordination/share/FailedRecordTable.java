package io.millrace.coordination.share;

import io.millrace.coordination.share.SharePosition.Range;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.apache.kafka.timeline.TimelineLong;

/// The [FailedRecords] of one shard's share-partitions, and their limits.
final class FailedRecordTable {
  /// They share one batch with the delivery state in a snapshot.
  static final int MAX_RANGES = 10_000;

  /// Beyond this total, only share-partitions below [#GUARANTEED_RANGES] get more ranges.
  static final int MAX_SHARD_RANGES = 50_000;

  static final int GUARANTEED_RANGES = 100;

  private final TimelineHashMap<SharePartitionKey, FailedRecords> byKey;
  private final TimelineLong totalRanges;

  FailedRecordTable(SnapshotRegistry snapshots) {
    byKey = new TimelineHashMap<>(snapshots, 0);
    totalRanges = new TimelineLong(snapshots);
  }

  FailedRecords get(SharePartitionKey key) {
    return byKey.getOrDefault(key, FailedRecords.NONE);
  }

  /// The next value after these offsets have failed.
  FailedRecords with(SharePartitionKey key, List<Range> added) {
    FailedRecords stored = get(key);
    long allowed = stored.ranges().size() + Math.max(0, MAX_SHARD_RANGES - totalRanges.get());
    return stored.plus(added).limitedTo(Math.clamp(allowed, GUARANTEED_RANGES, MAX_RANGES));
  }

  /// Lets `record` store `next`. An update record can only add ranges, and count lost ones.
  static void addTo(CoordinatorRecord record, FailedRecords next, List<Range> added) {
    boolean isUpdate = record.key() instanceof ShareUpdateKey;
    if (isUpdate ? !added.isEmpty() : !next.equals(FailedRecords.NONE)) {
      (isUpdate ? next.withRanges(added) : next).addTo(record.value().message());
    }
  }

  void replay(SharePartitionKey key, CoordinatorRecord record) {
    FailedRecords field =
        record.value() == null ? null : FailedRecords.of(record.value().message());
    if (!(record.key() instanceof ShareUpdateKey)) {
      put(key, Objects.requireNonNullElse(field, FailedRecords.NONE));
    } else if (field != null) {
      put(key, get(key).plus(field.ranges()).withLost(field.lost()));
    }
  }

  private void put(SharePartitionKey key, FailedRecords next) {
    totalRanges.set(totalRanges.get() + next.ranges().size() - get(key).ranges().size());
    if (next.equals(FailedRecords.NONE)) {
      byKey.remove(key);
    } else {
      byKey.put(key, next);
    }
  }
}
