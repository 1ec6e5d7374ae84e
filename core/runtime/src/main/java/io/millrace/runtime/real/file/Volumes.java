package io.millrace.runtime.real.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Names what is mounted, by what Linux shows of it in `/sys`.
///
/// A file system on a block device has a folder there from its mount to its unmount
/// (`/sys/fs/ext4/sda1`). The kernel never gives the inode number of such a folder to another one
/// in the same boot, so the number names the mount. It stays the same where the file system is
/// mounted at further places, as for a container that starts again. ext4 also counts its errors
/// there.
///
/// | the directory lies on | named by |
/// |---|---|
/// | ext2 to ext4, xfs, f2fs | its folder in `/sys/fs` |
/// | btrfs | its folder in `/sys/fs/btrfs` |
/// | tmpfs | a word: its files end with the mount |
/// | overlay (containers) | all folders of all these: one of them has the files |
/// | nfs, fuse, zfs, others | its folders in `/sys/class/bdi` |
final class Volumes {

  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final List<String> ON_DEVICES = List.of("ext4", "xfs", "btrfs", "f2fs");

  private final Path sys;

  Volumes(Path sys) {
    this.sys = sys;
  }

  /// The volumes that the directory's files may lie on; none where the system does not tell.
  Set<String> of(Path directory) {
    try {
      long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
      FileStore store = Files.getFileStore(directory);
      return of(major(device) + ":" + minor(device), store.type(), store.name());
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
      return Set.of();
    }
  }

  /// @param device its two numbers, `8:1`
  /// @param type of the file system
  /// @param source what is mounted, `/dev/sda1`
  Set<String> of(String device, String type, String source) throws IOException {
    Path block = sys.resolve("dev/block").resolve(device);
    if (Files.exists(block)) {
      String name = fileName(block.toRealPath());
      return mounted(name::equals);
    }
    if (IN_MEMORY.contains(type)) {
      return Set.of(type);
    }
    if (type.equals("btrfs")) {
      String member = fileName(Path.of(source).toRealPath());
      Path all = sys.resolve("fs/btrfs");
      return mounted(name -> Files.exists(all.resolve(name).resolve("devices").resolve(member)));
    }
    if (type.equals("overlay")) {
      return mounted(_ -> true);
    }
    Set<String> found = new TreeSet<>();
    for (Path each : list(sys.resolve("class/bdi"))) {
      String name = fileName(each);
      if (name.equals(device) || name.startsWith(device + "-") || name.startsWith(type + "-")) {
        found.add("bdi/" + name + "#" + inode(each));
      }
    }
    return found;
  }

  /// The mounted file systems on block devices with such a name.
  private Set<String> mounted(Predicate<String> wanted) throws IOException {
    Set<String> found = new TreeSet<>();
    for (String type : ON_DEVICES) {
      for (Path each : list(sys.resolve("fs").resolve(type))) {
        String name = fileName(each);
        if (wanted.test(name)) {
          found.add(type + "/" + name + "#" + inode(each) + errors(each));
        }
      }
    }
    return found;
  }

  /// How often ext4 has met an error on this device.
  private static String errors(Path volume) throws IOException {
    Path count = volume.resolve("errors_count");
    return Files.exists(count) ? "+" + Files.readString(count).trim() : "";
  }

  private static List<Path> list(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  private static Object inode(Path folder) throws IOException {
    return Files.getAttribute(folder, "unix:ino");
  }

  private static String fileName(Path path) {
    return String.valueOf(path.getFileName());
  }

  // As the C library packs them.

  private static long major(long device) {
    return (device >>> 8 & 0xfff) | (device >>> 32 & ~0xfffL);
  }

  private static long minor(long device) {
    return (device & 0xff) | (device >>> 12 & ~0xffL) & 0xffffffffL;
  }
}
