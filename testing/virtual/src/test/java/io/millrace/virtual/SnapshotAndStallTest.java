package io.millrace.virtual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotAndStallTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Path A = Path.of("/a");
  private static final Path B = Path.of("/b");

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode node = world.node("n");
  private final VirtualDisk disk = node.disk();
  private final List<String> steps = new ArrayList<>();

  @Test
  void aRestoreReplacesOnlyItsDirectoryAndSurvivesAPowerFailure() throws IOException {
    write(A, "old", 1);
    DiskSnapshot snapshot = disk.snapshot();
    write(A, "old", 2);
    write(A, "new", 3);
    write(B, "other", 4);

    disk.restore(snapshot, A);
    node.powerOff();

    assertThat(disk.filesBelow(A)).containsExactly(A.resolve("old"));
    assertThat(disk.peek(A.resolve("old"))).containsExactly(1);
    assertThat(disk.peek(B.resolve("other"))).containsExactly(4);
  }

  @Test
  void aFullDirectoryLeavesOthersWritable() throws IOException {
    disk.faults().fill(A);

    write(B, "file", 1);
    assertThatThrownBy(() -> write(A, "file", 1)).isInstanceOf(DiskFullException.class);
    assertThat(disk.usableBytes(A)).isZero();
  }

  @Test
  void onlyCallsToAHangingDirectoryBlock() throws IOException {
    disk.faults().hang(A, SECOND);

    write(B, "file", 1);
    assertThat(world.nanos()).isLessThan(SECOND);
    write(A, "file", 1);
    assertThat(world.nanos()).isGreaterThan(SECOND);
  }

  @Test
  void onlyOtherLoopsRunDuringAStall() {
    stallFirstLoop();
    node.loops().getFirst().schedule(SECOND / 4, () -> steps.add("same loop"));
    node.loops().getLast().schedule(SECOND / 2, () -> steps.add("other loop"));

    world.runFor(2 * SECOND);

    assertThat(steps).containsExactly("other loop", "resumed", "same loop");
  }

  @Test
  void aStalledStepEndsWithItsProcess() {
    stallFirstLoop();
    world.at(SECOND / 2, node::kill);

    world.runFor(2 * SECOND);

    assertThat(steps).isEmpty();
  }

  @Test
  void aStepThatCatchesItsCrashCannotWriteToTheNextProcessesDisk() {
    node.loops()
        .getFirst()
        .execute(() -> {
          assertThatThrownBy(() -> world.stall(SECOND)).isInstanceOf(NodeCrashed.class);
          assertThatThrownBy(() -> write(Path.of("/late"), "file", 1))
              .isInstanceOf(NodeCrashed.class);
          steps.add("refused");
        });
    world.at(SECOND / 4, node::kill);
    world.at(SECOND / 2, () -> world.node(node.name()));

    world.runFor(2 * SECOND);

    assertThat(steps).containsExactly("refused");
  }

  private void stallFirstLoop() {
    node.loops()
        .getFirst()
        .execute(() -> {
          world.stall(SECOND);
          steps.add("resumed");
        });
  }

  private void write(Path directory, String name, int value) throws IOException {
    disk.createDirectories(directory);
    disk.replace(directory.resolve(name), new byte[] {(byte) value});
  }
}
