package io.millrace.log.producer;

import static io.millrace.log.producer.ProducerPage.ROWS;

import io.millrace.log.budget.ProducerBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Producer states by id, in the order in which they appeared: rows in [ProducerPage]s, and a hash
/// index with linear probing.
///
/// The state that was used last stays unpacked. So the check of a batch and its replay share one
/// lookup, and neither allocates.
final class ProducerRows {

  private static final int[] NO_INDEX = {};
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final List<ProducerPage> pages = new ArrayList<>(0);

  /// Clients choose their ids, and must not be able to make them collide. Only the index depends on
  /// it, so runs stay deterministic.
  private final long seed = System.identityHashCode(this) * GOLDEN_RATIO;

  /// Row numbers plus one; 0 is a free slot. At most two thirds are taken.
  private int[] index = NO_INDEX;

  private int size;
  private long extraBytes;

  private @Nullable ProducerState current;

  /// The row of [#current]; -1 if it has none.
  private int currentRow = -1;

  int size() {
    return size;
  }

  /// An upper estimate of the heap, without the constant part.
  long bytes() {
    return (long) size * ProducerBudget.ENTRY_BYTES + extraBytes;
  }

  /// A view that is valid until the next call. Changes to it must be [#put].
  @Nullable ProducerState get(long producerId) {
    if (currentRow < 0 || view().producerId != producerId) {
      int row = rowOf(producerId);
      if (row < 0) {
        return null;
      }
      load(row, view());
      currentRow = row;
    }
    return current;
  }

  /// As [#get], but a producer without a state gets an empty one.
  ProducerState getOrEmpty(long producerId, short epoch) {
    if (get(producerId) == null) {
      currentRow = -1;
      view().reset(producerId, epoch, -1, -1);
    }
    return view();
  }

  void put(ProducerState state) {
    boolean isView = state == current;
    int row = isView && currentRow >= 0 ? currentRow : rowOf(state.producerId);
    if (row >= 0) {
      store(row, state);
    } else {
      row = size++;
      if (row % ROWS == 0) {
        pages.add(new ProducerPage());
      }
      store(row, state);
      if (3L * size > 2L * index.length) {
        rebuildIndex();
      } else {
        addToIndex(row);
      }
    }
    currentRow = isView ? row : -1;
  }

  void forEach(Consumer<ProducerState> action) {
    ProducerState state = new ProducerState(-1, (short) -1, -1, -1);
    for (int row = 0; row < size; row++) {
      load(row, state);
      action.accept(state);
    }
  }

  /// @param remove may change the states that it keeps
  void removeIf(Predicate<ProducerState> remove) {
    currentRow = -1;
    int kept = 0;
    for (int row = 0; row < size; row++) {
      load(row, view());
      if (!remove.test(view())) {
        store(kept++, view());
      }
    }
    if (kept < size) {
      size = kept;
      while (pages.size() > Math.ceilDiv(size, ROWS)) {
        extraBytes -= pages.removeLast().extraBytes();
      }
      rebuildIndex();
    }
  }

  /// A copy for [#forEach] on another thread. It has no index.
  ProducerRows frozen() {
    ProducerRows copy = new ProducerRows();
    pages.forEach(page -> copy.pages.add(page.copy()));
    copy.size = size;
    copy.extraBytes = extraBytes;
    return copy;
  }

  private ProducerState view() {
    if (current == null) {
      current = new ProducerState(-1, (short) -1, -1, -1);
    }
    return current;
  }

  private void load(int row, ProducerState state) {
    pages.get(row / ROWS).load(row % ROWS, state);
  }

  private void store(int row, ProducerState state) {
    ProducerPage page = pages.get(row / ROWS);
    extraBytes -= page.extraBytes();
    page.store(row % ROWS, state);
    extraBytes += page.extraBytes();
  }

  private long idAt(int row) {
    return pages.get(row / ROWS).producerId(row % ROWS);
  }

  private int rowOf(long producerId) {
    return index.length == 0 ? -1 : index[slotOf(producerId)] - 1;
  }

  private void addToIndex(int row) {
    index[slotOf(idAt(row))] = row + 1;
  }

  /// The slot that has this id, or the free one where it belongs.
  private int slotOf(long producerId) {
    long hash = (producerId ^ seed) * GOLDEN_RATIO;
    hash = (hash ^ (hash >>> Integer.SIZE)) * GOLDEN_RATIO;
    int slot = (int) Math.unsignedMultiplyHigh(hash, index.length);
    while (index[slot] != 0 && idAt(index[slot] - 1) != producerId) {
      slot = slot + 1 == index.length ? 0 : slot + 1;
    }
    return slot;
  }

  private void rebuildIndex() {
    index = size == 0 ? NO_INDEX : new int[2 * size + 2];
    for (int row = 0; row < size; row++) {
      addToIndex(row);
    }
  }
}
