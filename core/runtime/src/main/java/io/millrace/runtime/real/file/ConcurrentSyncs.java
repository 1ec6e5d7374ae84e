package io.millrace.runtime.real.file;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileLimitException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/// [Disk#syncConcurrently], with a thread for each path. A sync would pin a virtual thread's
/// carrier. The pool has no limit, so that a hanging disk delays no other.
final class ConcurrentSyncs {
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("sync-", 0).daemon().factory());

  private ConcurrentSyncs() {}

  static void run(Disk disk, List<Path> paths) throws IOException {
    List<CompletableFuture<Boolean>> syncs =
        paths.stream()
            .map(path -> CompletableFuture.supplyAsync(() -> trySync(disk, path), THREADS))
            .toList();
    try {
      CompletableFuture.allOf(syncs.toArray(CompletableFuture[]::new)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
    for (int i = 0; i < paths.size(); i++) {
      if (!syncs.get(i).resultNow()) {
        sync(disk, paths.get(i));
      }
    }
  }

  /// @return false if the other syncs may have taken the last file descriptors
  private static boolean trySync(Disk disk, Path path) {
    try {
      sync(disk, path);
      return true;
    } catch (FileLimitException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void sync(Disk disk, Path path) throws IOException {
    try {
      if (disk.isDirectory(path)) {
        disk.syncDirectory(path);
        return;
      }
      DiskFile file = disk.openForRead(path);
      try {
        file.sync();
      } finally {
        file.release();
      }
    } catch (NoSuchFileException _) {
      // It was deleted meanwhile.
    }
  }
}
