package io.millrace.runtime.real.file;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.ThreadBuffer;
import io.millrace.runtime.Workers;
import io.millrace.runtime.real.kernel.LibC;
import io.millrace.runtime.real.stall.MonitoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/// Brings file ranges into the page cache on a small pool, so that `sendfile` on a loop does not
/// wait for the device. `readahead` would return before the pages are there.
///
/// On Linux a range is sent to `/dev/null`, which copies nothing. Elsewhere it is read.
public final class ColdReads {

  private static final int STEP_BYTES = 256 * 1024;
  private static final Path NOWHERE = Path.of("/dev/null");

  private final Workers workers;
  private final ThreadBuffer scratch = ThreadBuffer.direct(STEP_BYTES);

  public ColdReads(Workers workers) {
    this.workers = workers;
  }

  /// Loads the range on a worker, then runs `then` there. A range that cannot be read counts as
  /// done: sending it will fail and say why. Holds a reference to the file meanwhile.
  void warm(DiskFile file, long position, int length, Runnable then) {
    file.retain();
    workers.execute(() -> {
      try {
        if (!MonitoredFile.readRaw(
            file, raw -> raw instanceof NioFile real && discards(real, position, length))) {
          read(file, position, length);
        }
      } catch (IOException e) {
        // See above.
      } finally {
        file.release();
        then.run();
      }
    });
  }

  /// @return false where the range has to be read instead
  private static boolean discards(NioFile file, long position, int length) {
    try {
      // In a broken container, /dev/null is a file that would keep the records.
      if (!LibC.supported()
          || !Files.readAttributes(NOWHERE, BasicFileAttributes.class).isOther()) {
        return false;
      }
      try (FileChannel nowhere = FileChannel.open(NOWHERE, StandardOpenOption.WRITE)) {
        file.sendTo(nowhere, position, length);
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private void read(DiskFile file, long position, int length) throws IOException {
    ByteBuffer buffer = scratch.take();
    int done = 0;
    while (done < length) {
      buffer.clear().limit(Math.min(STEP_BYTES, length - done));
      int n = file.read(buffer, position + done);
      if (n == 0) {
        return;
      }
      done += n;
    }
  }
}
