package io.millrace.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The file system. All calls block for as long as the kernel does; those that reach the device
/// (the `sync` family, [#replace]) belong on workers or a dedicated loop. Thread-safe.
///
/// Every failure is an [IOException] whose message names the path; callers treat it as an operating
/// error of the log directory that holds the path, never as a bug. A [ShortageException] is none:
/// the same call may succeed later.
public interface Disk {

  int MAX_CONCURRENT_SYNCS = 32;

  /// Opens for reading and writing, creating an empty file if there is none. The caller owns the
  /// one reference that the file starts with.
  ///
  /// A file that is [shared][#isShared] is first replaced by a copy, so that no write changes the
  /// trash, another log or a backup. The caller of [#link] releases the file's writable handles.
  DiskFile open(Path path) throws IOException;

  /// As [#open], but writes reach all names of a shared file. Only for bytes that were written to
  /// this file before, and that a power failure may have lost.
  DiskFile openInPlace(Path path) throws IOException;

  /// Opens an existing file for reading only.
  DiskFile openForRead(Path path) throws IOException;

  /// Gives a file this content, and makes it if there is none. Unlike [#replace] it is neither
  /// atomic nor durable.
  default void overwrite(Path path, byte[] content) throws IOException {
    DiskFile file = open(path);
    try {
      file.truncate(0);
      if (content.length > 0) {
        file.write(ByteBuffer.wrap(content), 0);
      }
    } finally {
      file.release();
    }
  }

  /// Observes the calls below a directory, except those on files that are already open.
  default DiskMonitor monitor(Path directory, DiskMonitor.Owner owner) {
    return DiskMonitor.NONE;
  }

  /// Whether a monitored call has been holding up a loop or a guard for more than about 100 ms.
  default boolean isDelayingLoops() {
    return false;
  }

  /// Calls that change files, and no state that other threads use.
  @FunctionalInterface
  interface Calls<T> {
    T run() throws IOException;
  }

  /// Runs several calls in one folder. A worker that holds a guard then needs one handoff to
  /// another thread, instead of one per call.
  default <T> T runTogether(Path folder, Calls<T> calls) throws IOException {
    return calls.run();
  }

  /// Acquires a lock that another thread holds during calls on this path, by the rules of
  /// [DiskMonitor#lock].
  default void acquire(Lock lock, Path path) throws IOException {
    lock.lock();
  }

  boolean exists(Path path);

  boolean isDirectory(Path path);

  /// Bytes in the file.
  long size(Path path) throws IOException;

  /// Names (not paths) of the directory's entries, sorted.
  List<String> list(Path directory) throws IOException;

  void createDirectories(Path directory) throws IOException;

  /// Removes a file or an empty directory; nothing happens when there is none.
  void delete(Path path) throws IOException;

  /// Removes a file, or a directory with everything in it; nothing happens when there is none.
  void deleteTree(Path directory) throws IOException;

  /// As [#deleteTree], for what nobody waits for. It takes longer, and holds up the syncs of other
  /// files less.
  ///
  /// @param hurry once true, the rest is deleted at full speed
  default void deleteGradually(Path path, BooleanSupplier hurry) throws IOException {
    deleteTree(path);
  }

  /// Moves atomically, replacing a file at `to`. Durable only after [#syncDirectory] of the parent.
  void rename(Path from, Path to) throws IOException;

  /// Renames `NAME` to `NAME.1`, `NAME.1` to `NAME.2`, and so on. The oldest file is dropped.
  ///
  /// @param files the number of files to keep, including a new `NAME`
  default void rotate(Path path, int files) throws IOException {
    for (int i = files - 1; i > 0; i--) {
      Path newer = i == 1 ? path : Path.of(path + "." + (i - 1));
      if (exists(newer)) {
        rename(newer, Path.of(path + "." + i));
      }
    }
    if (files == 1) {
      delete(path);
    }
  }

  /// Gives a file a second name. A file system without hard links or link counts copies it.
  void link(Path existing, Path name) throws IOException;

  /// Whether the file exists and has more than one name.
  boolean isShared(Path path) throws IOException;

  /// Makes created, renamed and deleted entries of the directory durable.
  void syncDirectory(Path directory) throws IOException;

  /// Syncs files and directories at the same time, and skips those that are missing. Until it
  /// returns, any of them may be durable without the others.
  ///
  /// @param paths at most [#MAX_CONCURRENT_SYNCS], on one device
  void syncConcurrently(List<Path> paths) throws IOException;

  /// The same for any number of paths, a group at a time.
  default void syncAll(List<Path> paths) throws IOException {
    for (int from = 0; from < paths.size(); from += MAX_CONCURRENT_SYNCS) {
      syncConcurrently(paths.subList(from, Math.min(from + MAX_CONCURRENT_SYNCS, paths.size())));
    }
  }

  /// The volume of a directory, where one sync of it is cheaper than syncs of so many files, and as
  /// safe. Else null.
  @Nullable Volume volumeToSync(Path directory, int files);

  /// The whole content of a small file.
  byte[] read(Path path) throws IOException;

  /// Replaces a small file's content atomically and durably (temporary file, sync, rename, sync of
  /// the directory): after a crash there is the old content or the new, never a mixture.
  void replace(Path path, byte[] content) throws IOException;

  /// Last modification, milliseconds since 1970 (retention of segments without timestamps).
  long lastModifiedMs(Path path) throws IOException;

  /// When the file was created, in milliseconds since 1970. Copy tools cannot preserve it. A file
  /// system that does not record it returns 0 or [#lastModifiedMs].
  default long createdMs(Path path) throws IOException {
    return 0;
  }

  void setLastModifiedMs(Path path, long ms) throws IOException;

  /// Bytes that can still be written to the volume of this path.
  long usableBytes(Path path) throws IOException;

  /// Bytes in all on the volume of this path.
  long totalBytes(Path path) throws IOException;

  /// How many files and sockets the process may have open at a time; [Long#MAX_VALUE] where nobody
  /// knows of a limit.
  long openFileLimit();

  /// How many written bytes may wait for their devices before the kernel stops writing threads.
  /// [Long#MAX_VALUE] where nobody knows. Changes with the free memory. Blocks.
  long dirtyLimit();

  /// Names the run of the machine whose page cache stands between writers and devices. While the
  /// name is the same, all that was written by any process can be read, synced or not; another name
  /// means that what was not synced may be gone in part (a power failure, a crash of the kernel, or
  /// only a restart). Null where nobody knows.
  @Nullable String bootId();

  /// Names the mounted volumes that the directory's files may lie on. A volume gets another name
  /// when it is mounted anew, or when its file system has met an error. Then writes that were not
  /// synced may be gone, although the machine has run on. Empty where nobody knows.
  Set<String> volumes(Path directory);

  /// Takes the exclusive lock of a data directory, as Kafka's `.lock`; held until closed or the
  /// process ends. Fails at once when another process holds it.
  AutoCloseable lock(Path lockFile) throws IOException;
}
