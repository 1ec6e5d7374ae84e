package io.millrace.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// An open file, counted by references: the log that appends to it holds one, every answer that is
/// still on its way to a socket ([FileSlice]) holds another, and the descriptor is closed with the
/// last. Positional reads and writes only, so that any thread may use it; who may write is the
/// caller's affair.
public interface DiskFile {

  /// Where it was opened; [#renamed] changes it.
  Path path();

  /// Follows a rename done through [Disk#rename].
  void renamed(Path to);

  long size() throws IOException;

  /// Fills `dst` from `position` on, as far as the file goes. Returns the bytes read, 0 at its end.
  int read(ByteBuffer dst, long position) throws IOException;

  /// As [#read], but bytes that were just appended through this handle may come from memory. Not
  /// for code that verifies the file.
  default int readRecent(ByteBuffer dst, long position) throws IOException {
    return read(dst, position);
  }

  /// Writes all of `src` at `position`. When it throws, any prefix may have been written.
  void write(ByteBuffer src, long position) throws IOException;

  /// Cuts or extends (with zeros) to `size` bytes.
  void truncate(long size) throws IOException;

  /// Makes content and size durable (fdatasync). After one has failed, all further syncs through
  /// this handle fail: Linux reports the error once, and takes the lost pages for clean.
  void sync() throws IOException;

  /// Hands what was appended to the device in small pieces, ahead of a sync. Other files' syncs
  /// then wait for one piece, not for all. Makes nothing durable. Blocks.
  ///
  /// @return the bytes handed over; 0 where they are so few that the sync writes them faster
  /// @throws IOException as [#sync], with the same effect on further syncs
  default long writeBack() throws IOException {
    return 0;
  }

  /// As [#writeBack()], for a range; its last piece may be left to the next range. The caller needs
  /// no reference: a released file is left alone.
  default void writeBack(long start, long end) throws IOException {}

  /// Begins [#writeBack(long, long)] and does not wait, so that the device has several ranges to
  /// work on.
  default void beginWriteBack(long start, long end) throws IOException {}

  /// Whether reading the range would not wait for the device. A guess: may be wrong either way.
  boolean isResident(long position, long length);

  /// Whether the last write is so old that its pages may have been evicted.
  default boolean isIdle() {
    return false;
  }

  /// Takes one more reference. Only for who holds one.
  void retain();

  /// Gives one back; the last one closes the descriptor.
  void release();
}
