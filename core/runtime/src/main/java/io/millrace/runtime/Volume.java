package io.millrace.runtime;

import java.nio.file.Path;

/// A file system that one call syncs as a whole. Thread-safe.
public interface Volume {

  /// Whether a folder lies on it: a link may lead elsewhere.
  boolean holds(Path folder);

  /// Makes all files and names durable, whoever wrote them. Blocks.
  ///
  /// @return false where any write to the volume has failed. Syncs of single files tell whose.
  boolean sync();
}
