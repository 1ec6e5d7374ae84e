package io.millrace.virtual;

import java.nio.file.Path;
import java.util.List;

/// Sees what happens to all disks of a world, on the stack of the code that causes it. It must
/// change nothing.
public interface DiskObserver {

  /// Follows each change, also one that is damage.
  ///
  /// @param paths the files or directories that the operation names
  default void onChange(VirtualDisk disk, String operation, List<Path> paths) {}

  /// A fault makes a call on this path fail.
  default void onFailure(VirtualDisk disk, Path path) {}

  /// Precedes a change that the node does not make, such as a power failure or a restore.
  ///
  /// @return runs after the change
  default Runnable beforeDamage(VirtualDisk disk) {
    return () -> {};
  }
}
