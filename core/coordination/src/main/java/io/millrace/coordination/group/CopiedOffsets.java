package io.millrace.coordination.group;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.jspecify.annotations.Nullable;

/// Distinguishes the offsets that a link has copied from those that clients have committed.
///
/// The record of a copy has an empty tagged field, which Kafka ignores, so an offset and its origin
/// are stored atomically. Kafka's shard drops the field; this serde therefore tracks it in all
/// records that are written or loaded. Thread-safe.
final class CopiedOffsets extends GroupCoordinatorRecordSerde {

  private record Key(String group, String topic, int partition) {}

  /// @param laterCommit the last offset that a client has sent since; null for none
  private record Copy(long offset, @Nullable Long laterCommit, Use use) {}

  /// Whether the group's consumer knows a copy. That is not stored.
  ///
  /// ```
  /// UNFETCHED, UNKNOWN (after a load) -- fetch --> FETCHED
  /// any of these -- refused commit --> REFUSED -- fetch --> REFETCHED
  /// ```
  enum Use {
    UNFETCHED,
    UNKNOWN,
    FETCHED,
    REFUSED,
    REFETCHED;

    Use afterFetch() {
      return this == REFUSED || this == REFETCHED ? REFETCHED : FETCHED;
    }

    /// A switch removes stale members, so a member is not refused on suspicion. Nothing identifies
    /// another consumer: a fetch may be a monitor's, and the leader epoch of a commit dates its
    /// last record, not its read. Only a refusal makes certain that it has dropped its position.
    boolean admits(boolean trustsFetch) {
      return this == REFETCHED || (trustsFetch && (this == FETCHED || this == UNKNOWN));
    }
  }

  private final Map<Key, Copy> copies = new ConcurrentHashMap<>();

  /// @param current the group's committed offset
  boolean isCopy(String group, TopicPartition id, long current) {
    // A later commit may have failed, or belong to a transaction that has not committed.
    return copies.get(new Key(group, id.topic(), id.partition())) instanceof Copy copy
        && (copy.laterCommit == null || (copy.laterCommit != current && copy.offset == current));
  }

  /// -1 if there was none, or if compaction has removed it.
  long lastCopy(String group, TopicPartition id) {
    return copies.get(new Key(group, id.topic(), id.partition())) instanceof Copy copy
        ? copy.offset
        : -1;
  }

  /// Whether the group's offset is a copy, which no client has replaced.
  boolean isUnreplaced(String group, TopicPartition id) {
    return copies.get(new Key(group, id.topic(), id.partition())) instanceof Copy copy
        && copy.laterCommit == null;
  }

  /// Decides whether a commit may replace a copy, and remembers a refusal.
  boolean admit(String group, TopicPartition id, boolean trustsFetch) {
    Copy after =
        copies.computeIfPresent(
            new Key(group, id.topic(), id.partition()),
            (_, copy) ->
                copy.use.admits(trustsFetch)
                    ? copy
                    : new Copy(copy.offset, copy.laterCommit, Use.REFUSED));
    return after == null || after.use != Use.REFUSED;
  }

  void onFetched(String group, TopicPartition id, long offset) {
    copies.computeIfPresent(
        new Key(group, id.topic(), id.partition()),
        (_, copy) ->
            copy.offset == offset
                ? new Copy(offset, copy.laterCommit, copy.use.afterFetch())
                : copy);
  }

  @Override
  public byte[] serializeKey(CoordinatorRecord record) {
    track(record, Use.UNFETCHED);
    return super.serializeKey(record);
  }

  @Override
  public CoordinatorRecord deserialize(ByteBuffer key, @Nullable ByteBuffer value) {
    CoordinatorRecord record = super.deserialize(key, value);
    track(record, Use.UNKNOWN);
    return record;
  }

  private void track(CoordinatorRecord record, Use ofNewCopy) {
    if (!(record.key() instanceof OffsetCommitKey stored)) {
      return;
    }
    var key = new Key(stored.group(), stored.topic(), stored.partition());
    if (record.value() == null) {
      copies.remove(key);
      return;
    }
    var value = (OffsetCommitValue) record.value().message();
    List<RawTaggedField> fields = value.unknownTaggedFields();
    if (!fields.isEmpty() && fields.getLast().tag() == WireTags.COPIED_OFFSET) {
      copies.merge(
          key,
          new Copy(value.offset(), null, ofNewCopy),
          (last, next) -> last.offset == next.offset && last.laterCommit == null ? last : next);
    } else if (copies.get(key) instanceof Copy copy) {
      copies.put(key, new Copy(copy.offset, value.offset(), copy.use));
    }
  }
}
