package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The power-cut tests prove nothing unless a cut loses unsynced writes.
@CutsPower
class MachineTest {
  private static final int MEBIBYTES = 512;

  @AutoClose private final SmallDisk namespace = SmallDisk.privilegedNamespace();
  private final Machine machine = new Machine(namespace, namespace.directory());
  private final Path mountPoint = namespace.directory().resolve("disk");
  private final Path file = namespace.fromOutside(mountPoint.resolve("file"));

  @ParameterizedTest
  @EnumSource
  void aCutLosesOnlyUnsyncedWritesAndChangesTheBootId(FileSystem type) throws IOException {
    LoopDisk disk = machine.mount(mountPoint, type, MEBIBYTES);
    String bootId = bootId();
    Files.writeString(file, "synced");
    disk.writeBack();
    assertThat(bootId()).isEqualTo(bootId);
    Files.writeString(file, " and cached", StandardOpenOption.APPEND);

    Machine.cutPower(List.of(machine), () -> {});

    assertThat(file).hasContent("synced");
    assertThat(bootId()).isNotEqualTo(bootId);
  }

  @Test
  void aDiskDoesNotShutDownAnotherMountAtItsPath() throws IOException {
    LoopDisk hidden = machine.mount(mountPoint, FileSystem.EXT4, MEBIBYTES);
    machine.mount(mountPoint, FileSystem.EXT4, MEBIBYTES);

    assertThat(hidden.shutdown().run().err()).contains("is not the mount of");

    assertThat(Files.writeString(file, "writable")).hasContent("writable");
  }

  private String bootId() {
    Program read = Program.ofSystem("cat", "coreutils", "/proc/sys/kernel/random/boot_id");
    return machine.inside(read).run().expectSuccess().out();
  }
}
