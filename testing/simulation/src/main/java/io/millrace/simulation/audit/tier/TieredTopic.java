package io.millrace.simulation.audit.tier;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/// The tiered topics of a run. Each has one partition.
public enum TieredTopic {
  /// Has transactions, and keeps all that DeleteRecords leaves.
  ARCHIVE,
  /// Has transactions and tombstones, and is compacted.
  LATEST,
  /// Like [#LATEST], but compacted locally until an operator enables tiering.
  LATE,
  /// Has retention by size and by age. Half of it stays on disk, too.
  WINDOW,
  /// Is deleted and created again.
  DOOMED;

  static final long RETENTION_BYTES = 6_000;
  static final long RETENTION_MS = 15_000;

  public boolean isCompacted() {
    return this == LATEST || this == LATE;
  }

  long tombstoneMs() {
    return this == LATE ? 200 : 4_000;
  }

  static TieredTopic named(String topic) {
    return valueOf(topic.substring(topic.indexOf('-') + 1).toUpperCase(Locale.ROOT));
  }

  public String topic() {
    return "tiered-" + name().toLowerCase(Locale.ROOT);
  }

  public TopicPartition partition() {
    return new TopicPartition(topic(), 0);
  }

  /// @param replicasMayLag whether the run has faults other than those of the store
  public Map<String, String> settings(int segmentMs, boolean replicasMayLag) {
    Map<String, String> all = new TreeMap<>();
    all.put("remote.storage.enable", Boolean.toString(this != LATE));
    all.put("segment.ms", Integer.toString(segmentMs));
    // Replicas begin their segments at different offsets, so the copies of two leaders overlap.
    all.put("segment.jitter.ms", Integer.toString(segmentMs / 2));
    all.put("file.delete.delay.ms", "1000");
    all.put("local.retention.bytes", Long.toString(this == WINDOW ? RETENTION_BYTES / 2 : 1));
    if (this == WINDOW) {
      all.put("retention.bytes", Long.toString(RETENTION_BYTES));
      all.put("retention.ms", Long.toString(RETENTION_MS));
    } else if (isCompacted()) {
      all.put("cleanup.policy", "compact");
      all.put("delete.retention.ms", Long.toString(tombstoneMs()));
    }
    if (this == LATE && replicasMayLag) {
      // As in Kafka, a follower that lags by more than this misses tombstones and markers.
      all.put("delete.retention.ms", Long.toString(TimeUnit.DAYS.toMillis(365)));
    }
    if (this == LATE) {
      all.put("min.cleanable.dirty.ratio", "0.01");
      // Small indexes keep the cleaner from merging the whole log into one segment.
      all.put("index.interval.bytes", "1");
      all.put("segment.index.bytes", Integer.toString(segmentMs / 6));
      all.put("remote.log.delete.on.disable", "true");
    }
    return all;
  }
}
