package io.millrace.runtime;

import java.nio.file.Path;

/// A connection loop has stopped waiting for a disk call. See [DiskMonitor].
public final class DiskStalledException extends ShortageException {
  private static final long serialVersionUID = 1L;

  public DiskStalledException(Path directory) {
    super("The disk of " + directory + " does not respond", null);
  }
}
