package io.millrace.runtime.real.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;

/// A [NioFile] while the kernel has it open. It is not closed while somebody uses it, since its
/// number would be another file's a moment later.
final class Descriptor {

  private static final int CLOSED = -1;

  private final FileChannel channel;
  private final RawFile raw;
  private final AtomicInteger users = new AtomicInteger(1);

  /// Since the last [#retireIfIdle]. A guess, so threads may see an older one.
  private boolean wanted;

  /// The caller is its first user.
  Descriptor(FileChannel channel, RawFile raw) {
    this.channel = channel;
    this.raw = raw;
  }

  FileChannel channel() {
    return channel;
  }

  RawFile raw() {
    return raw;
  }

  /// Keeps it open until [#leave].
  ///
  /// @return false where it is closed already
  boolean enter() {
    for (int now = users.get(); now != CLOSED; now = users.get()) {
      if (users.compareAndSet(now, now + 1)) {
        wanted = true;
        return true;
      }
    }
    return false;
  }

  void leave() {
    users.decrementAndGet();
  }

  /// Lets nobody in any more, where nobody has used it since the last call. The caller closes it.
  boolean retireIfIdle() {
    boolean idle = !wanted && users.compareAndSet(0, CLOSED);
    wanted = false;
    return idle;
  }

  /// For the last reference to its file, or when it is retired.
  void close() {
    users.set(CLOSED);
    raw.close();
    try {
      channel.close();
    } catch (IOException e) {
      // The descriptor is gone either way, and a sync tells what was not written.
    }
  }
}
