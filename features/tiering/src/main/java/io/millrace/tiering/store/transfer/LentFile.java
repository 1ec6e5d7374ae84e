package io.millrace.tiering.store.transfer;

import io.millrace.runtime.DiskFile;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A caller's file until the call is answered. A request that outlives its deadline cannot touch
/// it.
public final class LentFile {
  private @Nullable DiskFile file;

  public LentFile(DiskFile file) {
    this.file = file;
  }

  /// Fills `into` from `position` on.
  public synchronized void read(ByteBuffer into, long position) throws IOException {
    file().read(into, position);
    if (into.hasRemaining()) {
      throw new IOException(file().path() + " is shorter than its segment");
    }
  }

  public synchronized void write(ByteBuffer bytes, long position) throws IOException {
    file().write(bytes, position);
  }

  /// `then`, with the file given back first.
  public <T> Completion<T> returnedBefore(Completion<T> then) {
    return Completion.of(
        result -> {
          giveBack();
          then.onDone(result);
        },
        failure -> {
          giveBack();
          then.onFailed(failure);
        });
  }

  private synchronized void giveBack() {
    file = null;
  }

  private DiskFile file() throws IOException {
    if (file == null) {
      throw new IOException("the transfer was aborted");
    }
    return file;
  }
}
