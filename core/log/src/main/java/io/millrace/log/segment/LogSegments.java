package io.millrace.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The segments of a log in ascending order of base offsets. The last one is active.
public final class LogSegments {

  private final List<Segment> segments = new ArrayList<>();

  public void add(Segment segment) {
    segments.add(segment);
  }

  public int count() {
    return segments.size();
  }

  public boolean isEmpty() {
    return segments.isEmpty();
  }

  public Segment get(int index) {
    return segments.get(index);
  }

  public Segment first() {
    return segments.getFirst();
  }

  public Segment active() {
    return segments.getLast();
  }

  /// Index of the last segment with a base offset at or below `offset`, -1 when there is none.
  public int floor(long offset) {
    int low = -1;
    for (int high = segments.size() - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (segments.get(middle).baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  public int floorOrFirst(long offset) {
    return Math.max(0, floor(offset));
  }

  /// Where the segment at `index` ends: the base offset of the next.
  ///
  /// @param logEndOffset for the active one
  public long endOffset(int index, long logEndOffset) {
    return index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : logEndOffset;
  }

  /// Takes the first `count` segments out.
  public List<Segment> removeFirst(int count) {
    List<Segment> head = segments.subList(0, count);
    List<Segment> removed = new ArrayList<>(head);
    head.clear();
    return removed;
  }

  /// Takes the segments from `index` on out.
  public List<Segment> removeFrom(int index) {
    List<Segment> tail = segments.subList(index, segments.size());
    List<Segment> removed = new ArrayList<>(tail);
    tail.clear();
    return removed;
  }

  /// Puts one segment in the place of `count` of them.
  ///
  /// @return those that left
  public List<Segment> replace(int index, int count, Segment by) {
    List<Segment> place = segments.subList(index, index + count);
    List<Segment> replaced = new ArrayList<>(place);
    place.clear();
    segments.add(index, by);
    return replaced;
  }

  /// Bytes of all segments.
  public long size() {
    long size = 0;
    for (int i = 0; i < segments.size(); i++) {
      size += segments.get(i).size();
    }
    return size;
  }

  public List<Segment> all() {
    return segments;
  }

  public @Nullable Segment at(long baseOffset) {
    int index = floor(baseOffset);
    return index >= 0 && segments.get(index).baseOffset() == baseOffset
        ? segments.get(index)
        : null;
  }

  /// Reads batches and writes them to where they are.
  ///
  /// @param position where to begin in the segment that holds `offset`
  /// @param mostBytes counted from the log's end
  /// @param piece lent
  public void rewriteFrom(long offset, int position, long mostBytes, ByteBuffer piece)
      throws IOException {
    int first = floorOrFirst(offset);
    long left = mostBytes;
    for (int i = count() - 1; i >= first && left > 0; i--) {
      Segment segment = get(i);
      int length = (int) Math.min(left, segment.size() - (i == first ? position : 0));
      for (long at = segment.size() - length; at < segment.size(); at += piece.capacity()) {
        segment.file().read(piece.clear(), at);
        segment.writableFile().write(piece.flip(), at);
      }
      left -= length;
    }
  }
}
