package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.health.DiskWatch;
import io.millrace.runtime.DiskMonitor;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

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

  @Test
  void oneLongSyncIsAStallOnlyIfAnAcknowledgementWaitsForIt() throws IOException {
    assertThat(isStalledByOneLongSync(true)).isTrue();
    assertThat(isStalledByOneLongSync(false)).isFalse();
  }

  private static boolean isStalledByOneLongSync(boolean blocked) throws IOException {
    var acks =
        new DiskWatch.Acknowledgements() {
          @Override
          public boolean areBlocked() {
            return blocked;
          }
        };
    VirtualWorld world = VirtualWorld.builder(1).build();
    DiskMonitor monitor = () -> new DiskMonitor.Sample(0, 20_000_000_000L, -1, -1);
    return watch(world, world.node("broker"), monitor, acks).isStalled();
  }

  /// Every call takes tens of milliseconds. The scheduler says why.
  private static long sustainedNanos(int percentWaitingForCpu) throws IOException {
    VirtualWorld world = VirtualWorld.builder(1).build();
    VirtualNode node = world.node("broker");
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
    return watch(world, node, monitor, DiskWatch.Acknowledgements.NONE).sustainedNanos();
  }

  private static DiskWatch watch(
      VirtualWorld world, VirtualNode node, DiskMonitor monitor, DiskWatch.Acknowledgements acks)
      throws IOException {
    node.disk().createDirectories(DIRECTORY);
    var watch = new DiskWatch(node, DIRECTORY, monitor, acks);
    for (int tick = 0; tick < 60; tick++) {
      node.loops().getFirst().execute(watch::onTick);
      world.runFor(250_000_000);
    }
    return watch;
  }
}
