package io.millrace.tiering.store.real;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/// A download that offers its core after every 64 KiB.
///
/// Linux often queues a loop that wakes behind a running download, though another core is idle. It
/// looks at that queue again at its next tick, up to 4 ms later.
final class YieldingStream extends FilterInputStream {

  private static final int STEP_BYTES = 64 << 10;

  private int stepBytes;

  YieldingStream(InputStream download) {
    super(download);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (stepBytes >= STEP_BYTES) {
      stepBytes = 0;
      Thread.yield();
    }
    int read = super.read(into, offset, length);
    stepBytes += Math.max(0, read);
    return read;
  }
}
