package io.millrace.log.writeback;

import io.millrace.runtime.DiskFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A [DiskFile#writeBack()] of a log's active segment. It is made under the log's guard, and has to
/// be run once, without the guard.
public final class WriteBack {

  private final @Nullable DiskFile file;

  /// @param file retained; null where there is nothing to do
  public WriteBack(@Nullable DiskFile file) {
    this.file = file;
  }

  /// Blocks.
  ///
  /// @return the bytes handed to the device
  public long run() throws IOException {
    if (file == null) {
      return 0;
    }
    try {
      return file.writeBack();
    } finally {
      file.release();
    }
  }
}
