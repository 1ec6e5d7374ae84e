package io.millrace.log.writeback;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.DiskFile;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/// Who waits, and for how long, when a device is behind. The test plays the thread.
class BacklogTest {

  private static final int MIB = 1 << 20;
  private static final long MS = 1_000_000;

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode node = world.node("node");
  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
  private final Backlog backlog =
      new Backlog(Path.of("/"), () -> 100L * MIB, () -> jobs::add, node.clock());
  private final DiskFile file = node.disk().open(Path.of("/segment"));
  private final LogPace busy = joined();

  BacklogTest() throws IOException {
    append(busy, 1, MIB);
    workUntilIdle();
  }

  @Test
  void aShortBacklogWaitsForTheNextSecond() {
    append(busy, 24, MIB);
    assertThat(jobs).isEmpty();

    backlog.wake();
    workUntilIdle();
    assertThat(backlog.bytes()).isZero();
  }

  @Test
  void aLongerOneWakesTheThreadAtOnceAndHoldsNobody() {
    append(busy, 75, MIB);

    assertThat(jobs).hasSize(1);
    assertThat(busy.waitNanos()).isZero();
  }

  @Test
  void whatAFlushHasWrittenIsNoBacklog() {
    for (int i = 0; i < 10; i++) {
      append(busy, 1, MIB / 2);
      busy.onFlushed();
    }

    assertThat(backlog.bytes()).isZero();
  }

  @Test
  void nearTheLimitABusyLogWaitsAndAQuietOneDoesNot() {
    fill(90, 10_000 * MS);
    LogPace quiet = joined();

    append(busy, 1, MIB);
    append(quiet, 1, 1_000);

    assertThat(busy.waitNanos()).isBetween(100 * MS, 500 * MS);
    assertThat(quiet.waitNanos()).isLessThan(MS);
  }

  @Test
  void smallAppendsAddUpUnlessTimePassesBetweenThem() {
    fill(90, 10_000 * MS);

    append(busy, 100, 1_000);
    assertThat(busy.waitNanos()).isGreaterThan(10 * MS);

    world.runFor(100 * MS);
    append(busy, 1, 1_000);
    assertThat(busy.waitNanos()).isLessThan(MS);
  }

  @Test
  void nobodyWaitsUntilTheDeviceIsIdleNorForOverASecond() {
    fill(200, 100 * MS);
    append(busy, 1, MIB);
    assertThat(busy.waitNanos()).isBetween(49 * MS, 51 * MS);

    world.runFor(60_000 * MS);
    append(busy, 1, MIB);
    assertThat(busy.waitNanos()).isEqualTo(1_000 * MS);
  }

  @Test
  void deletedSegmentsTakeNoTimeOfTheDeviceAndTheBrakeEnds() {
    node.disk().faults().narrow(1, 1);
    fill(200, 100 * MS);
    file.release();
    long before = node.clock().nanos();

    workUntilIdle();

    assertThat(node.clock().nanos()).isEqualTo(before);
    assertThat(backlog.isBraking()).isFalse();
  }

  private LogPace joined() {
    LogPace pace = new LogPace();
    pace.join(backlog);
    return pace;
  }

  private void fill(int mebibytes, long ageNanos) {
    append(joined(), 1, MIB);
    world.runFor(ageNanos);
    append(joined(), mebibytes - 1, MIB);
  }

  private void append(LogPace pace, int times, int bytes) {
    for (int i = 1; i <= times; i++) {
      pace.onAppend(file, i * bytes, bytes);
    }
  }

  private void workUntilIdle() {
    while (!jobs.isEmpty()) {
      jobs.remove().run();
    }
  }
}
