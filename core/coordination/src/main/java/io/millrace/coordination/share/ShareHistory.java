package io.millrace.coordination.share;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Facts about a share-partition that Kafka's state lacks. They are a tagged field of state
/// records, write requests and read responses. A record without the field, as from an offset reset
/// or from Kafka, makes them [#UNKNOWN].
///
/// @param logEpoch the latest leader epoch of the log that the state refers to, or -1
/// @param deleted the offsets that were deleted from the log before they were finished
/// @param deletedAtMs when that count last grew
/// @param heldKeys the words of a bit set: the keys of an ordered group that wait for a lost lock
public record ShareHistory(int logEpoch, long deleted, long deletedAtMs, List<Long> heldKeys) {
  public static final ShareHistory UNKNOWN = new ShareHistory(-1, 0, 0, List.of());

  private static final int SIZE = Integer.BYTES + 2 * Long.BYTES;

  /// The reports of release 0.8 have no held keys.
  public ShareHistory {
    heldKeys = Objects.requireNonNullElse(heldKeys, List.of());
  }

  public static ShareHistory of(Message message) {
    return field(message, WireTags.SHARE_HISTORY, SIZE)
        .map(it -> new ShareHistory(it.getInt(), it.getLong(), it.getLong(), words(it)))
        .orElse(UNKNOWN);
  }

  private static List<Long> words(ByteBuffer bytes) {
    return Stream.generate(bytes::getLong).limit(bytes.remaining() / Long.BYTES).toList();
  }

  public void addTo(Message message) {
    if (!equals(UNKNOWN)) {
      ByteBuffer bytes =
          ByteBuffer.allocate(SIZE + heldKeys.size() * Long.BYTES)
              .putInt(logEpoch)
              .putLong(deleted)
              .putLong(deletedAtMs);
      heldKeys.forEach(bytes::putLong);
      message.unknownTaggedFields().add(new RawTaggedField(WireTags.SHARE_HISTORY, bytes.array()));
    }
  }

  /// Like [#addTo], for a write that discards the state of all offsets from `offset` on.
  public void addWithTruncation(Message write, long offset) {
    addWithOffset(write, WireTags.SHARE_TRUNCATION, offset);
  }

  /// Like [#addTo], for the summary of a state that has finished no offset from `end` on.
  void addWithStateEnd(Message summary, long end) {
    addWithOffset(summary, WireTags.SHARE_STATE_END, end);
  }

  private void addWithOffset(Message message, int tag, long offset) {
    addTo(message);
    message
        .unknownTaggedFields()
        .add(new RawTaggedField(tag, ByteBuffer.allocate(Long.BYTES).putLong(offset).array()));
  }

  /// The offset of [#addWithStateEnd], or -1.
  static long stateEndOf(Message summary) {
    return field(summary, WireTags.SHARE_STATE_END, Long.BYTES)
        .map(ByteBuffer::getLong)
        .orElse(-1L);
  }

  /// The offset of [#addWithTruncation], or -1.
  static long truncationOf(Message write) {
    return field(write, WireTags.SHARE_TRUNCATION, Long.BYTES).map(ByteBuffer::getLong).orElse(-1L);
  }

  public ShareHistory withLogEpoch(int epoch) {
    return new ShareHistory(epoch, deleted, deletedAtMs, heldKeys);
  }

  public ShareHistory withHeldKeys(BitSet keys) {
    return keys.isEmpty() && heldKeys.isEmpty()
        ? this
        : new ShareHistory(
            logEpoch, deleted, deletedAtMs, LongStream.of(keys.toLongArray()).boxed().toList());
  }

  public BitSet heldKeyBits() {
    return BitSet.valueOf(heldKeys.stream().mapToLong(Long::longValue).toArray());
  }

  /// The count never falls, because a write that timed out may arrive after later ones.
  public ShareHistory withDeleted(long count, long atMs) {
    return count > deleted ? new ShareHistory(logEpoch, count, atMs, heldKeys) : this;
  }

  private static Optional<ByteBuffer> field(Message message, int tag, int size) {
    for (RawTaggedField field : message.unknownTaggedFields()) {
      if (field.tag() == tag && field.size() >= size) {
        return Optional.of(ByteBuffer.wrap(field.data()));
      }
    }
    return Optional.empty();
  }
}
