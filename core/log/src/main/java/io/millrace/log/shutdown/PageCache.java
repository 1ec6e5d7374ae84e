package io.millrace.log.shutdown;

import io.millrace.runtime.Disk;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The page cache between a directory and its device. It holds what was written and not synced
/// until the machine stops, or the volume is unmounted: the volume may have failed before.
///
/// @param bootId [Disk#bootId]
/// @param volumes [Disk#volumes]
public record PageCache(String bootId, Set<String> volumes) {

  /// The one in use now; null where nothing names it.
  public static @Nullable PageCache of(Disk disk, Path directory) {
    String bootId = disk.bootId();
    return bootId == null ? null : new PageCache(bootId, disk.volumes(directory));
  }

  /// Whether what was written through the earlier one can still be read. When in doubt, it cannot.
  /// More volumes do no harm: they were mounted beside those that had the files.
  public boolean hasAllOf(PageCache earlier) {
    return bootId.equals(earlier.bootId)
        && !earlier.volumes.isEmpty()
        && volumes.containsAll(earlier.volumes);
  }
}
