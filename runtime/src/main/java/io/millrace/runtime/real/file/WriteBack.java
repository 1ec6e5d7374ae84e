package io.millrace.runtime.real.file;

import io.millrace.runtime.real.kernel.LibC;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Sends a growing file to the device piece by piece. Else its pages pile up until a sync writes
/// them all at once, or until the kernel stops the writer, which is a loop with all its
/// connections.
///
/// A hint: it promises nothing, and leaves errors to the next sync.
final class WriteBack {

  static final long PIECE_BYTES = 8 << 20;

  /// The call blocks while the device's queue is full. Pieces that cannot wait here are left to the
  /// kernel.
  private static final Executor THREAD =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(64),
          Thread.ofPlatform().name("write-back").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  private WriteBack() {}

  /// A write has completed the pieces from the one at `position` to the one before `endPosition`.
  static void begin(Path file, long position, long endPosition) {
    if (LibC.ready()) {
      THREAD.execute(() -> send(file, position & -PIECE_BYTES, endPosition & -PIECE_BYTES));
    }
  }

  private static void send(Path file, long from, long to) {
    int descriptor = LibC.open(file, LibC.O_RDONLY);
    if (descriptor >= 0) {
      LibC.beginWriteBack(descriptor, from, to - from);
      LibC.close(descriptor);
    }
  }
}
