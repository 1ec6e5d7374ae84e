package io.millrace.trash.feature;

import io.millrace.trash.FolderContents;
import io.millrace.trash.LogExtent;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashCause;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One broker's copy of a partition's removed records.
///
/// @param item the name of its folder; null for a live log that has lost nothing
/// @param cause as [TrashCause#stored] gives it
/// @param extent includes the live log if that continues the item
/// @param skippedOffsets the number of records within the extent that this copy may lack
/// @param contents null unless the query names the topic
record LogCopy(
    int broker,
    @Nullable String item,
    TopicPartition partition,
    String topicId,
    TrashCause cause,
    boolean corruption,
    long createdMs,
    long removedMs,
    long bytes,
    TopicPolicy.Definition topic,
    LogExtent extent,
    long skippedOffsets,
    boolean inSync,
    boolean openTransactions,
    @Nullable FolderContents contents) {

  /// The brokers' times of one removal differ by less than this.
  static final long SPREAD_MS = 60_000;

  int lastEpoch() {
    return extent.epochs().isEmpty() ? -1 : extent.epochs().lastKey();
  }

  /// The number of offsets that it has up to this one.
  long offsetsBelow(long offset) {
    return Math.min(offset, extent.end()) - extent.start() - skippedOffsets;
  }

  /// Whether this replica may have fetched the log only after the compaction that `other` undoes.
  /// It does not count those gaps if its topic is compacted anyway.
  boolean mayLackOriginalsOf(LogCopy other) {
    return cause != TrashCause.COMPACTION
        && other.cause == TrashCause.COMPACTION
        && other.skippedOffsets == 0
        && other.createdMs < createdMs
        && other.extent.start() <= extent.start()
        && extent.start() < other.extent.committed();
  }

  /// Whether this copy may undo only a later compaction than `other` does.
  boolean followsCompactionOf(LogCopy other) {
    return other.cause == TrashCause.COMPACTION && createdMs > other.removedMs + SPREAD_MS;
  }

  /// Whether it has all removed records that `other` has.
  boolean covers(LogCopy other) {
    return extent.end() >= other.extent.committed()
        && skippedOffsets <= other.skippedOffsets
        && !mayLackOriginalsOf(other)
        && (!cause.isHead() || extent.start() <= other.extent.start());
  }

  /// Whether one of the two logs is a prefix of the other.
  boolean agreesWith(LogCopy other) {
    long last = Math.min(extent.end(), other.extent.end()) - 1;
    return last < other.extent.start()
        || extent.leaderEpochs().epochForOffset(last)
            == other.extent.leaderEpochs().epochForOffset(last);
  }
}
