package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A mount is known by what `/sys` shows of it, here a folder made for the test.
class VolumesTest {

  @TempDir Path sys;

  private Volumes volumes;

  @BeforeEach
  void twoDisks() throws IOException {
    volumes = new Volumes(sys);
    Files.createDirectories(sys.resolve("dev/block"));
    Files.createDirectories(sys.resolve("class/bdi"));
    Files.createDirectories(sys.resolve("fs/cgroup/system.slice"));
    device("8:1", "sda1");
    device("253:0", "dm-0");
    mount("ext4/sda1");
    Files.writeString(sys.resolve("fs/ext4/sda1/errors_count"), "0\n");
    mount("xfs/dm-0");
  }

  private void device(String numbers, String name) throws IOException {
    Path device = Files.createDirectories(sys.resolve("devices").resolve(name));
    Files.createSymbolicLink(sys.resolve("dev/block").resolve(numbers), device);
  }

  private Path mount(String name) throws IOException {
    return Files.createDirectories(sys.resolve("fs").resolve(name));
  }

  /// The kernel gives a new folder another number; a file system under test may not.
  private void remount(String name) throws IOException {
    Path before = sys.resolve("fs").resolve(name);
    Files.move(before, sys.resolve("unmounted-" + before.getFileName()));
    mount(name);
  }

  private Set<String> disk() throws IOException {
    return volumes.of("8:1", "ext4", "/dev/sda1");
  }

  private Set<String> container() throws IOException {
    return volumes.of("0:44", "overlay", "overlay");
  }

  @Test
  void aDiskIsTheSameAsLongAsItStaysMounted() throws IOException {
    Set<String> before = disk();
    assertThat(before).singleElement().asString().startsWith("ext4/sda1#").endsWith("+0");
    remount("xfs/dm-0");
    assertThat(disk()).isEqualTo(before);
    remount("ext4/sda1");
    assertThat(disk()).hasSize(1).isNotEqualTo(before);
  }

  @Test
  void anErrorOfTheFileSystemMakesItAnother() throws IOException {
    Set<String> before = disk();
    Files.writeString(sys.resolve("fs/ext4/sda1/errors_count"), "1\n");
    assertThat(disk()).hasSize(1).isNotEqualTo(before);
  }

  @Test
  void aContainersFilesLieOnOneOfTheMachinesDisks() throws IOException {
    Set<String> before = container();
    assertThat(before).hasSize(2);
    mount("ext4/sdb1");
    assertThat(container()).hasSize(3).containsAll(before);
    remount("xfs/dm-0");
    assertThat(container())
        .doesNotContainAnyElementsOf(
            before.stream().filter(name -> name.startsWith("xfs")).toList())
        .hasSize(3);
  }

  @Test
  void btrfsIsFoundByItsMember() throws IOException {
    Path member = Files.createFile(sys.resolve("sdc"));
    assertThat(volumes.of("0:50", "btrfs", member.toString())).isEmpty();
    Files.createDirectories(sys.resolve("fs/btrfs/4b1f/devices/sdc"));
    Files.createDirectories(sys.resolve("fs/btrfs/77aa/devices/sdd"));
    assertThat(volumes.of("0:50", "btrfs", member.toString()))
        .singleElement()
        .asString()
        .startsWith("btrfs/4b1f#");
  }

  @Test
  void othersAreKnownByTheirOwnCache() throws IOException {
    Files.createDirectories(sys.resolve("class/bdi/0:60"));
    Files.createDirectories(sys.resolve("class/bdi/0:6"));
    Files.createDirectories(sys.resolve("class/bdi/zfs-1"));
    assertThat(volumes.of("0:60", "nfs4", "host:/data")).hasSize(1);
    assertThat(volumes.of("0:61", "zfs", "pool/data")).hasSize(1);
    assertThat(volumes.of("0:62", "afs", "cell")).isEmpty();
  }

  @Test
  void filesInMemoryEndWithTheirMount() throws IOException {
    assertThat(volumes.of("0:70", "tmpfs", "tmpfs")).containsExactly("tmpfs");
  }

  @Test
  void whereNothingIsShownNothingIsKnown() throws IOException {
    assertThat(new Volumes(sys.resolve("none")).of("8:1", "ext4", "/dev/sda1")).isEmpty();
    assertThat(volumes.of(sys.resolve("missing"))).isEmpty();
  }

  @Test
  void theTestsOwnDirectoryHasTheSameNameTwice() {
    Volumes real = new Volumes(Path.of("/sys"));
    assertThat(real.of(sys)).isEqualTo(real.of(sys));
  }
}
