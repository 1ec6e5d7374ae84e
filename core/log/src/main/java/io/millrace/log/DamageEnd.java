package io.millrace.log;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// What a log needs before it takes appends again, once damage is repaired: indexes of the segment,
/// and with the last damage the state of producers. Batches are read for both, so the guard of the
/// log is free in between.
///
/// ```
///  under the guard   [RangeRepair#beginDamageEnd]
///  without           [#build]
///  under the guard   [RangeRepair#endDamage]
/// ```
public final class DamageEnd {

  private final StoredLog log;
  private final Path batches;
  private final int revision;
  private final @Nullable IndexRepair indexes;
  private final @Nullable ProducerRepair producers;
  private @Nullable IOException failure;

  /// @param isLast whether no other damage is left
  DamageEnd(StoredLog log, Segment segment, boolean isLast) throws IOException {
    this.log = log;
    this.batches = segment.path(LogFiles.LOG);
    this.revision = log.offsets.revision();
    this.indexes = IndexRepair.begin(log, segment, Workshop.DAMAGE);
    this.producers = isLast ? new ProducerRepair(log) : null;
  }

  /// Blocks, without the guard. A failure is told at the end: segments may have been exchanged
  /// meanwhile, and then it is none.
  public void build() {
    try {
      if (indexes != null) {
        DiskFile file = log.disk.openForRead(batches);
        try {
          indexes.build(file);
        } finally {
          file.release();
        }
      }
      if (producers != null) {
        producers.build();
      }
    } catch (IOException e) {
      failure = e;
    }
  }

  /// Puts all of it in its place.
  ///
  /// @return false where the log has changed meanwhile: then it is to be built again
  boolean finish() throws IOException {
    boolean changed = log.offsets.revision() != revision;
    if (failure != null && !changed) {
      throw failure;
    }
    boolean indexed = indexes == null || indexes.finish();
    if (changed || !indexed) {
      return false;
    }
    return producers == null || producers.finish();
  }
}
