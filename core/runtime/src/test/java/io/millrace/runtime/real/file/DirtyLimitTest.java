package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The kernel's limit of dirty pages, from files as Linux shows them.
class DirtyLimitTest {

  private static final long MIB = 1 << 20;

  @TempDir Path root;

  @Test
  void theLimitLiesHalfwayBetweenTheKernelsThresholds() throws IOException {
    machineOf16GiB("0::/system.slice/millrace.service");
    write("sys/fs/cgroup/system.slice/millrace.service/memory.max", "max");

    assertThat(bytes()).isEqualTo(2400 * MIB);
  }

  @Test
  void aContainerHasTheSameShareOfWhatItsProcessLeaves() throws IOException {
    machineOf16GiB("0::/");
    write("sys/fs/cgroup/memory.max", Long.toString(4500 * MIB));

    assertThat(bytes()).isEqualTo(600 * MIB);
  }

  @Test
  void theLowestLimitOfAllGroupsAboveCounts() throws IOException {
    machineOf16GiB("4:memory:/other\n0::/pods/one");
    write("sys/fs/cgroup/pods/one/memory.max", Long.toString(4500 * MIB));
    write("sys/fs/cgroup/pods/memory.high", Long.toString(2500 * MIB));

    assertThat(bytes()).isEqualTo(300 * MIB);
  }

  @Test
  void aGroupThatIsFullStillHasRoomForSomeRequests() throws IOException {
    machineOf16GiB("0::/");
    write("sys/fs/cgroup/memory.high", Long.toString(400 * MIB));

    assertThat(bytes()).isEqualTo(64 * MIB);
  }

  @Test
  void aSystemThatTellsNothingHasNoLimit() throws IOException {
    assertThat(bytes()).isEqualTo(Long.MAX_VALUE);

    write("proc/vmstat", "nr_dirty 12");
    assertThat(bytes()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void thisMachineTellsItsLimit() {
    assertThat(new DirtyLimit(Path.of("/"), 4096).bytes()).isBetween(64 * MIB, 1L << 44);
  }

  private void machineOf16GiB(String groups) throws IOException {
    write(
        "proc/vmstat",
        "nr_dirty 12\nnr_dirty_threshold 819200\nnr_dirty_background_threshold 409600");
    write("proc/meminfo", "MemTotal:       16777216 kB\nMemAvailable:   16384000 kB");
    write("proc/self/status", "Name:\tjava\nRssAnon:\t  512000 kB");
    write("proc/self/cgroup", groups);
  }

  private void write(String name, String lines) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, lines + "\n");
  }

  private long bytes() {
    return new DirtyLimit(root, 4096).bytes();
  }
}
