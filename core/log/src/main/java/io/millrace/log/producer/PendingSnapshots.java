package io.millrace.log.producer;

import io.millrace.log.writeback.DeferredWrite;
import io.millrace.log.writeback.DeferredWrite.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// The snapshots that the next full flush writes or deletes. Used under the log's guard.
///
/// A snapshot is *staged* as a copy of the producers; the flush encodes and writes it without the
/// guard. It *supersedes* the one before, unless that marks the beginning of a segment. A full disk
/// drops it: then a start replays more.
public final class PendingSnapshots {

  /// For all staged snapshots but one. Only a log that rolls much faster than its disk flushes has
  /// more, and writes them itself.
  private static final long MAX_STAGED_BYTES = 4 << 20;

  private final SnapshotFiles files;
  private final LongPredicate beginsSegment;
  private final NavigableMap<Long, ProducerRows> staged = new TreeMap<>();
  private final NavigableSet<Long> superseded = new TreeSet<>();

  /// Those of the latest flush, in the order of their execution.
  private List<DeferredWrite> deferred = List.of();

  PendingSnapshots(SnapshotFiles files, LongPredicate beginsSegment) {
    this.files = files;
    this.beginsSegment = beginsSegment;
  }

  /// @param deletion runs when all snapshots are written and durable
  public record Writes(List<DeferredWrite> snapshots, DeferredWrite deletion) {}

  public boolean hasStaged() {
    return !staged.isEmpty();
  }

  /// The lowest offset of a staged snapshot; [Long#MAX_VALUE] if there is none.
  public long firstStaged() {
    return hasStaged() ? staged.firstKey() : Long.MAX_VALUE;
  }

  /// Whether the staged snapshots must be written before the batches below this offset are deleted.
  public boolean areNeededAt(long offset) {
    return hasStaged() && !files.has(offset);
  }

  public boolean isEmpty() {
    return staged.isEmpty() && superseded.isEmpty();
  }

  /// Does nothing if there is a snapshot for this offset.
  public void stage(long offset, ProducerTable producers) {
    superseded.remove(offset);
    if (!files.has(offset) && !staged.containsKey(offset)) {
      staged.keySet().removeIf(older -> !beginsSegment.test(older));
      staged.put(offset, producers.frozen());
    }
  }

  public void supersede(Collection<Long> offsets) {
    superseded.addAll(offsets);
  }

  /// Whether the staged snapshots take so much heap that [#writeNow] is needed.
  public boolean isOverfull() {
    return staged.values().stream().skip(1).mapToLong(ProducerRows::bytes).sum() > MAX_STAGED_BYTES;
  }

  /// For a step that needs the files before it removes or links segments.
  public void writeNow() throws IOException {
    settle();
    for (DeferredWrite write : prepareStaged()) {
      write.run();
    }
    settle();
  }

  /// The writes of the staged snapshots alone. No flush of this log may be writing.
  public List<DeferredWrite> prepareStaged() {
    deferred.forEach(DeferredWrite::complete);
    deferred = stagedWrites(replaced());
    return deferred;
  }

  /// For a full flush. Snapshots that it deletes count as absent from now on.
  public Writes prepare() {
    deferred.forEach(DeferredWrite::complete);
    List<Long> replaced = replaced();
    List<Long> obsolete = new ArrayList<>(superseded);
    obsolete.addAll(replaced);
    obsolete.removeIf(offset -> !files.offsets().remove(offset));
    superseded.retainAll(obsolete);
    List<DeferredWrite> snapshots = stagedWrites(replaced);
    DeferredWrite deletion =
        files.deferDeletion(
            obsolete,
            state -> {
              if (state == State.WRITTEN) {
                obsolete.forEach(superseded::remove);
              } else {
                files.offsets().addAll(obsolete);
              }
            });
    deferred = new ArrayList<>(snapshots);
    deferred.add(deletion);
    return new Writes(snapshots, deletion);
  }

  /// The snapshot that the staged ones supersede, if any.
  private List<Long> replaced() {
    long latest = files.latest();
    return hasStaged() && latest >= 0 && latest < staged.lastKey() && !beginsSegment.test(latest)
        ? List.of(latest)
        : List.of();
  }

  private List<DeferredWrite> stagedWrites(List<Long> replaced) {
    List<DeferredWrite> writes = new ArrayList<>();
    staged.forEach((offset, producers) ->
        writes.add(files.deferWrite(offset, producers, state -> onEnd(offset, state, replaced))));
    return writes;
  }

  private void onEnd(long offset, State state, List<Long> replaced) {
    if (state != State.CANCELLED) {
      staged.remove(offset);
    }
    if (state == State.WRITTEN) {
      files.offsets().add(offset);
      replaced.stream().filter(older -> older < offset).forEach(superseded::add);
    }
  }

  /// Precedes the deletion of the snapshots in `[from, to]`.
  void discard(long from, long to) throws IOException {
    settle();
    staged.subMap(from, true, to, true).clear();
    superseded.subSet(from, true, to, true).clear();
  }

  private void settle() throws IOException {
    for (DeferredWrite write : deferred) {
      write.settle();
    }
    deferred = List.of();
  }
}
