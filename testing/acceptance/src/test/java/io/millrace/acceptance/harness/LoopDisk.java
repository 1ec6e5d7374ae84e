package io.millrace.acceptance.harness;

import java.nio.file.Path;

/// A real file system on a loop device, in a [privileged][SmallDisk#privilegedNamespace] mount
/// namespace. The kernel unmounts it and detaches the device when the namespace ends.
public final class LoopDisk {

  /// A shutdown of any other file system would stop the machine that runs the tests. The working
  /// directory pins the mount between the check and the shutdown.
  private static final String SHUT_DOWN =
      """
      cd "$2"
      own=$(mountpoint --devno "$(losetup --noheadings --output NAME --associated "$1")")
      if [ -z "$own" ] || [ "$own" != "$(mountpoint --fs-devno .)" ]; then
        echo "$2 is not the mount of $1" >&2
        exit 1
      fi
      exec xfs_io -x -c shutdown .
      """;

  /// The options keep the metadata small. XFS needs at least 300 MiB.
  public enum FileSystem {
    EXT4("mkfs.ext4 -q -b 4096 -m 0 -N 16384 -J size=4", "loop,noinit_itable", 10),
    XFS("mkfs.xfs -q -l size=64m", "loop", 64);

    private final String format;
    private final String mountOptions;
    private final int overheadMebibytes;

    FileSystem(String format, String mountOptions, int overheadMebibytes) {
      this.format = format;
      this.mountOptions = mountOptions;
      this.overheadMebibytes = overheadMebibytes;
    }
  }

  private final SmallDisk namespace;
  private final Path image;
  private final Path mountPoint;
  private final FileSystem type;

  /// Formats a new image, and mounts it. It hides an earlier mount at that path.
  ///
  /// @param mebibytes the approximate free space
  LoopDisk(SmallDisk namespace, Path image, Path mountPoint, FileSystem type, int mebibytes) {
    Program.ofSystem("mkfs.ext4", "e2fsprogs");
    Program.ofSystem("xfs_io", "xfsprogs");
    this.namespace = namespace;
    this.image = image;
    this.mountPoint = mountPoint;
    this.type = type;
    int size = mebibytes + type.overheadMebibytes;
    run("mkdir -p \"$2\"; truncate -s %sM \"$1\"; %s \"$1\"".formatted(size, type.format));
    mount();
  }

  /// Writes the page cache to the device, as the kernel may do at any time.
  public void writeBack() {
    run("sync --file-system \"$2\"");
  }

  /// The command that stops all I/O without a flush of the page cache or the file system's log.
  Program shutdown() {
    return script(SHUT_DOWN);
  }

  /// Mounts what has reached the device. No process may have a file open.
  void remount() {
    Await.untilAsserted(mountPoint + " is unmounted", () -> run("umount \"$2\""));
    // Until then, a mount would reuse the file system that was shut down.
    Await.until(image + " is detached", () -> run("losetup --associated \"$1\""), String::isEmpty);
    mount();
  }

  private void mount() {
    run("mount -o " + type.mountOptions + " \"$1\" \"$2\"");
  }

  private String run(String script) {
    return script(script).run().expectSuccess().out();
  }

  /// `$1` is the image, and `$2` the mount point.
  private Program script(String script) {
    return namespace.inside(
        Program.ofSystem("sh", "dash", "-ec", script, "sh", "" + image, "" + mountPoint));
  }
}
