package io.millrace.acceptance.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The [LoopDisk]s and the boot id of a machine whose power can be cut. It needs root.
///
/// A cut loses the page cache and the uncommitted part of the file system's log. It does not lose
/// or reorder writes that the device has completed.
public final class Machine {
  private static final String WITH_BOOT_ID =
      "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";

  private final SmallDisk namespace;
  private final Path images;
  private final Path bootId;
  private final Map<Path, LoopDisk> disks = new LinkedHashMap<>();

  /// @param namespace a [privileged][SmallDisk#privilegedNamespace] one; machines may share it
  /// @param images a directory for the disks' images, which the caller deletes
  public Machine(SmallDisk namespace, Path images) {
    this.namespace = namespace;
    this.images = images;
    bootId = namespace.directory().resolve(Suite.unique("boot-id"));
    changeBootId();
  }

  /// Mounts an empty disk. It replaces an earlier one at that path.
  public LoopDisk mount(Path path, LoopDisk.FileSystem type, int mebibytes) {
    Path image = images.resolve(Suite.unique("disk") + ".img");
    var disk = new LoopDisk(namespace, image, path, type, mebibytes);
    disks.put(path, disk);
    return disk;
  }

  /// The program, which sees the namespace's disks and this machine's boot id.
  public Program inside(Program program) {
    return namespace.inside(
        program.behind(
            List.of(
                "unshare",
                "--mount",
                "--propagation=slave",
                "sh",
                "-c",
                WITH_BOOT_ID,
                "" + bootId)));
  }

  /// Cuts the power of these machines at once, and boots them again without their programs. The
  /// disks stop first, so that syncs in progress do not complete.
  ///
  /// @param kill kills their programs, and waits for the exits
  public static void cutPower(Collection<Machine> machines, Runnable kill) {
    var disks = machines.stream().flatMap(it -> it.disks.values().stream()).toList();
    for (Program.Running shutdown : disks.stream().map(it -> it.shutdown().start()).toList()) {
      try (shutdown) {
        shutdown.awaitEnd(Await.PATIENCE).expectSuccess();
      }
    }
    kill.run();
    disks.forEach(LoopDisk::remount);
    machines.forEach(Machine::changeBootId);
  }

  private void changeBootId() {
    try {
      Files.writeString(namespace.fromOutside(bootId), UUID.randomUUID() + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
