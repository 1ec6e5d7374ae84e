package io.millrace.virtual;

import java.nio.file.Path;

/// An immutable copy of a [VirtualDisk] at one moment, including its page cache.
public final class DiskSnapshot {
  private final Entries copy = new Entries();

  DiskSnapshot(Entries source) {
    copy.copyFrom(source, Path.of("/"));
  }

  void restore(Entries target, Path path) {
    target.copyFrom(copy, path);
  }
}
