package io.millrace.coordination.share;

import io.millrace.coordination.share.SharePosition.Range;
import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/// The offsets of a share-partition that were archived without a dead letter. The records stay in
/// their topic, and are never copied.
///
/// This is a tagged field, made of varints: the generation, `lost`, and for each range its distance
/// from the previous one and its size. A snapshot has all ranges. An update record and a write
/// request have the new ones, and a read response has none.
///
/// @param generation the number of retries. It fences a leader that loaded the state before one
/// @param lost the number of offsets that were removed to stay within the limits
/// @param ranges ascending, and not adjacent
public record FailedRecords(int generation, long lost, List<Range> ranges) {
  public static final FailedRecords NONE = new FailedRecords(0, 0, List.of());

  private static final int MAX_VARLONG_BYTES = 10;

  /// Null if the message lacks the field.
  public static @Nullable FailedRecords of(Message message) {
    for (RawTaggedField field : message.unknownTaggedFields()) {
      if (field.tag() == WireTags.SHARE_FAILED_RECORDS) {
        ByteBuffer bytes = ByteBuffer.wrap(field.data());
        int generation = ByteUtils.readVarint(bytes);
        long lost = ByteUtils.readVarlong(bytes);
        List<Range> ranges = new ArrayList<>();
        for (long end = 0; bytes.hasRemaining(); end = ranges.getLast().end()) {
          long start = end + ByteUtils.readVarlong(bytes);
          ranges.add(new Range(start, start + ByteUtils.readVarlong(bytes)));
        }
        return new FailedRecords(generation, lost, ranges);
      }
    }
    return null;
  }

  /// Call it after [ShareHistory#addTo], because tags must ascend.
  public void addTo(Message message) {
    ByteBuffer bytes = ByteBuffer.allocate(2 * MAX_VARLONG_BYTES * (1 + ranges.size()));
    ByteUtils.writeVarint(generation, bytes);
    ByteUtils.writeVarlong(lost, bytes);
    long end = 0;
    for (Range range : ranges) {
      ByteUtils.writeVarlong(range.start() - end, bytes);
      ByteUtils.writeVarlong(range.size(), bytes);
      end = range.end();
    }
    byte[] data = Arrays.copyOf(bytes.array(), bytes.position());
    message.unknownTaggedFields().add(new RawTaggedField(WireTags.SHARE_FAILED_RECORDS, data));
  }

  public long count() {
    return ranges.stream().mapToLong(Range::size).sum();
  }

  /// @param added in any order; they may overlap
  public FailedRecords plus(List<Range> added) {
    if (added.isEmpty()) {
      return this;
    }
    List<Range> all = new ArrayList<>(ranges);
    all.addAll(added);
    all.sort(Comparator.comparingLong(Range::start));
    List<Range> merged = new ArrayList<>(all.size());
    for (Range range : all) {
      if (merged.isEmpty() || merged.getLast().end() < range.start()) {
        merged.add(range);
      } else {
        Range last = merged.removeLast();
        merged.add(new Range(last.start(), Math.max(last.end(), range.end())));
      }
    }
    return withRanges(merged);
  }

  /// The offsets in `[start, end)`.
  public FailedRecords within(long start, long end) {
    return withRanges(
        ranges.stream()
            .map(it -> new Range(Math.max(start, it.start()), Math.min(end, it.end())))
            .filter(it -> it.start() < it.end())
            .toList());
  }

  /// The first offsets that fit into `room` ranges of a delivery window. Each offset may become a
  /// range of its own, and so does the gap that follows each range.
  public FailedRecords fitting(long room) {
    List<Range> taken = new ArrayList<>();
    long left = room;
    for (int i = 0; i < ranges.size() && left > 1; i++) {
      Range range = ranges.get(i);
      taken.add(new Range(range.start(), range.start() + Math.min(range.size(), left - 1)));
      left -= taken.getLast().size() + 1;
    }
    return withRanges(taken);
  }

  /// Counts the oldest ranges beyond `maxRanges` as lost.
  FailedRecords limitedTo(int maxRanges) {
    int excess = ranges.size() - maxRanges;
    return excess <= 0 ? this : withLost(lost + withRanges(ranges.subList(0, excess)).count());
  }

  /// Removes the oldest ranges until `total` offsets are lost.
  FailedRecords withLost(long total) {
    int removed = 0;
    for (long count = lost; count < total && removed < ranges.size(); removed++) {
      count += ranges.get(removed).size();
    }
    return new FailedRecords(
        generation, total, List.copyOf(ranges.subList(removed, ranges.size())));
  }

  FailedRecords withRanges(List<Range> next) {
    return new FailedRecords(generation, lost, next);
  }
}
