package io.millrace.virtual;

import java.nio.file.Path;
import java.util.List;

/// Sees the changes of all disks of a world, on the stack of the code that makes them. It must
/// change nothing.
public interface DiskObserver {

  /// Follows each change, also those of [#beforeDamage].
  ///
  /// @param paths the files or directories that the operation names
  void onChange(VirtualDisk disk, String operation, List<Path> paths);

  /// Precedes a change that no process makes: a power failure, a lost device, a restore or a
  /// flipped bit.
  default void beforeDamage(VirtualDisk disk) {}
}
