package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.health.DiskWatch;
import io.millrace.runtime.DiskMonitor;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Every call takes tens of milliseconds. The scheduler says why.
class DiskWatchTest {
  private static final Path DIRECTORY = Path.of("/data");

  @Test
  void callsThatWaitForTheDiskAreSlow() throws IOException {
    assertThat(sustainedNanos(0)).isPositive();
  }

  @Test
  void callsThatWaitForACpuAreNot() throws IOException {
    assertThat(sustainedNanos(95)).isZero();
  }

  private static long sustainedNanos(int percentWaitingForCpu) throws IOException {
    VirtualWorld world = VirtualWorld.builder(1).build();
    VirtualNode node = world.node("broker");
    node.disk().createDirectories(DIRECTORY);
    node.disk().faults().syncNanos(2_000).slow(20_000);
    var monitor =
        new DiskMonitor() {
          @Override
          public Sample sample() {
            return new Sample(0, 0, 40_000_000, -1);
          }

          @Override
          public long cpuWaitNanos() {
            return node.clock().nanos() / 100 * percentWaitingForCpu;
          }
        };
    var watch = new DiskWatch(node, DIRECTORY, monitor, () -> false);
    for (int tick = 0; tick < 60; tick++) {
      node.loops().getFirst().execute(watch::onTick);
      world.runFor(250_000_000);
    }
    return watch.sustainedNanos();
  }
}
