package io.millrace.log;

import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;

/// What a log has to tell whoever runs it. Called under the log's guard or while it is opened, on
/// the thread that was using it; must not call back into the log.
public interface LogReports {

  /// The start has found bytes damaged and left them in place.
  void damaged(Path log, CorruptRange range);

  /// All that the start has found damaged is repaired in place, and durable. Blocks.
  default void mended(Path log) {}

  /// The start has found less of a log than was synced: it ends at `endOffset`.
  default void lacking(Path log, long endOffset) {}

  /// A file of the segment with these offsets is missing, or shorter than it was.
  default void incomplete(Path log, long baseOffset, long endOffset) {}

  /// A file that can be rebuilt (index, snapshot, checkpoint) was found unusable and was rebuilt.
  void rebuilt(Path file, String reason);

  /// The recovery point went back (truncation), so the stored checkpoint is too high until it is
  /// written again. Must have made the lower value durable when it returns. Blocks.
  void recoveryPointLowered(PartitionLog log) throws IOException;

  /// What was to be read from `offset` on is no batch: the log should be looked at.
  default void suspected(Path log, long offset) {}

  /// The index of a segment has led a reader astray.
  ///
  /// @return whether it is made anew soon, without the log's guard, so that the reader is to ask
  ///   again; else the reader does it
  default boolean wrongIndex(Path log, long segmentOffset) {
    return false;
  }

  /// An append was refused because the disk is full or too many files are open, the first of maybe
  /// many.
  default void appendsPaused(Path log, ShortageException cause) {}

  /// The first append after that which succeeded.
  default void appendsResumed(Path log) {}

  /// Keeps quiet.
  LogReports NONE =
      new LogReports() {
        @Override
        public void damaged(Path log, CorruptRange range) {}

        @Override
        public void rebuilt(Path file, String reason) {}

        @Override
        public void recoveryPointLowered(PartitionLog log) {}
      };
}
