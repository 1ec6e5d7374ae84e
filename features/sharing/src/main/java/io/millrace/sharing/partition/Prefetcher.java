package io.millrace.sharing.partition;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Loads cold slices into the page cache on a worker, so that reading their headers does not block
/// the loop.
final class Prefetcher {
  private final ShareLoop loop;
  private final Runnable onLoaded;
  private boolean loading;

  /// The probe may keep reporting a slice as cold, so the read after a prefetch skips it.
  private boolean justLoaded;

  Prefetcher(ShareLoop loop, Runnable onLoaded) {
    this.loop = loop;
    this.onLoaded = onLoaded;
  }

  /// Returns whether the first `bytes` of the slice can be read now. Otherwise `onLoaded` runs
  /// later.
  boolean ensureResident(FileSlice slice, int bytes) {
    int length = Math.min(bytes, slice.length());
    if (justLoaded || slice.recent() || slice.file().isResident(slice.position(), length)) {
      justLoaded = false;
      return true;
    }
    if (!loading) {
      loading = true;
      slice.file().retain();
      loop.context().workers().execute(() -> load(slice, length));
    }
    return false;
  }

  private void load(FileSlice slice, int length) {
    try {
      slice.file().read(ByteBuffer.allocate(length), slice.position());
    } catch (IOException _) {
      // The read on the loop reports it.
    } finally {
      slice.release();
      loop.mailbox()
          .post(() -> {
            loading = false;
            justLoaded = true;
            onLoaded.run();
          });
    }
  }
}
