package io.millrace.runtime.real.file;

import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/// Deletes a large file, and gives its blocks back piece by piece. All at once, they keep the
/// device or the file system from every other sync, for a third of a second a GiB.
///
/// The name goes first, so a crash never leaves a shortened segment. A file keeps its content where
/// it has another name, or where any process has it open.
final class LargeDeletion {

  /// No unit of the page cache is larger. A cut through one would zero bytes that a socket may
  /// still have to send.
  private static final int PIECE_PAGES = 2_048;

  /// Smaller files are deleted at once.
  private static final long LEAST_BYTES = 16L << 20;

  private LargeDeletion() {}

  /// As [Files#deleteIfExists]. Blocks.
  ///
  /// @param hurry once true, the rest goes at once
  /// @return how many pieces were cut off
  static int delete(Path path, BooleanSupplier hurry) throws IOException {
    long bytes = LibC.supported() && !hurry.getAsBoolean() ? path.toFile().length() : 0;
    int descriptor = bytes < LEAST_BYTES ? -1 : LibC.open(path, LibC.O_RDWR);
    if (descriptor < 0) {
      Files.deleteIfExists(path);
      return 0;
    }
    try {
      Files.deleteIfExists(path);
      return isNameless(descriptor)
              && detectsOtherDescriptors(descriptor)
              && LibC.isOnlyDescriptor(descriptor)
          ? shorten(descriptor, bytes, path.toAbsolutePath().resolveSibling("."), hurry)
          : 0;
    } finally {
      LibC.close(descriptor);
    }
  }

  /// Probes the file system: it must refuse the lease while the file is open a second time.
  private static boolean detectsOtherDescriptors(int descriptor) {
    int second = LibC.open(Path.of("/proc/self/fd/" + descriptor), LibC.O_RDONLY);
    if (second < 0) {
      return false;
    }
    boolean detected = !LibC.isOnlyDescriptor(descriptor);
    LibC.close(second);
    return detected;
  }

  private static boolean isNameless(int descriptor) {
    try {
      return (int) Files.getAttribute(Path.of("/proc/self/fd/" + descriptor), "unix:nlink") == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /// A file system with a journal frees blocks when it commits, so the folder is synced after each
  /// piece. A sync of the file would write its dirty pages, which nobody needs. Where a step is
  /// refused, the close frees the rest.
  private static int shorten(int descriptor, long bytes, Path folder, BooleanSupplier hurry)
      throws IOException {
    int entries = LibC.open(folder, LibC.O_RDONLY);
    if (entries < 0) {
      return 0;
    }
    try {
      long piece = (long) PIECE_PAGES * LibC.pageBytes();
      int pieces = 0;
      for (long size = (bytes - 1) / piece * piece;
          size > 0 && !hurry.getAsBoolean() && LibC.ftruncate(descriptor, size) == 0;
          size -= piece) {
        if (LibC.fdatasync(entries) != 0) {
          throw new IOException("the sync of its folder has failed");
        }
        pieces++;
      }
      return pieces;
    } finally {
      LibC.close(entries);
    }
  }
}
