package io.millrace.tiering.catalog;

import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Segments by their ids, in the order in which they came. A map would take as much memory again as
/// the segments do.
final class SegmentTable extends AbstractCollection<RemoteSegment> {

  /// With holes where segments were removed.
  private @Nullable RemoteSegment[] inOrder = new RemoteSegment[0];

  /// A hash table with linear probing: indexes into [#inOrder] plus one, or 0. Never full.
  private int[] slots = new int[1];

  private int used;
  private int size;

  @Nullable RemoteSegment get(Uuid id) {
    int entry = slots[slotOf(id.getMostSignificantBits(), id.getLeastSignificantBits())];
    return entry == 0 ? null : inOrder[entry - 1];
  }

  /// A segment with a known id keeps its place.
  void put(RemoteSegment segment) {
    if (used == inOrder.length) {
      rebuild();
    }
    int slot = slotOf(segment.idHigh(), segment.idLow());
    if (slots[slot] == 0) {
      slots[slot] = ++used;
      size++;
    }
    inOrder[slots[slot] - 1] = segment;
  }

  /// Of a segment that is there.
  void drop(RemoteSegment segment) {
    inOrder[slots[slotOf(segment.idHigh(), segment.idLow())] - 1] = null;
    size--;
  }

  private int slotOf(long high, long low) {
    int slot = Math.floorMod(Long.hashCode((high * 31 + low) * 0x9E3779B97F4A7C15L), slots.length);
    while (slots[slot] != 0
        && !(inOrder[slots[slot] - 1] instanceof RemoteSegment there
            && there.idHigh() == high
            && there.idLow() == low)) {
      slot = (slot + 1) % slots.length;
    }
    return slot;
  }

  /// Closes the holes, and makes room for as many again.
  private void rebuild() {
    @Nullable RemoteSegment[] before = inOrder;
    inOrder = new RemoteSegment[2 * size + 4];
    slots = new int[2 * inOrder.length];
    used = 0;
    size = 0;
    for (RemoteSegment segment : before) {
      if (segment != null) {
        put(segment);
      }
    }
  }

  @Override
  public Stream<RemoteSegment> stream() {
    return Arrays.stream(inOrder, 0, used).filter(Objects::nonNull);
  }

  @Override
  public Iterator<RemoteSegment> iterator() {
    return stream().iterator();
  }

  @Override
  public int size() {
    return size;
  }
}
