package io.millrace.trash;

import static io.millrace.trash.TrashNoteTest.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// An item checks [TrashInvariants] before it changes its folder.
final class TrashItemTest {
  private static final Path FOLDER = Path.of("/item");
  private static final TrashNote TRIM = note(TrashCause.TRIM);

  private final VirtualDisk disk = VirtualWorld.builder(1).build().node("node").disk();

  @Test
  void anInvalidUpdateIsNotStored() throws IOException {
    assertViolates(1, TRIM, note(TrashCause.CONFLICT));
    assertViolates(2, TRIM, TRIM.with(TRIM.extent().withRange(10, 19), TrashNote.CLOSED));
    assertViolates(3, TRIM.plusSkippedOffsets(1), TRIM);
    assertViolates(4, TRIM.toErased(), TRIM);
  }

  @ParameterizedTest
  @EnumSource(names = {"CONFLICT", "REMOTE_CONFLICT", "MISSED_DELETION"})
  void pinnedItemsCannotBeEvicted(TrashCause cause) throws IOException {
    assertThatThrownBy(item(note(cause))::markEvicted).hasMessageContaining("invariant 6");
  }

  @Test
  void aFolderThatAnOperatorRemovedNeedNotCoverItsLog() throws IOException {
    TrashItem head = item(TRIM.with(TRIM.extent(), 20));
    assertThatThrownBy(() -> TrashInvariants.checkCovered(head, 20))
        .hasMessageContaining("invariant 7");

    disk.deleteTree(FOLDER);
    head.update(note -> note);

    assertThatNoException().isThrownBy(() -> TrashInvariants.checkCovered(head, 20));
  }

  @Test
  void expiryKeepsTheSegmentWithTheFirstRemainingRecord() throws IOException {
    TrashItem item = item(TRIM.withRemoval(40, 5_000, 24));
    for (long base : List.of(10L, 18L, 30L)) {
      disk.overwrite(LogFiles.file(FOLDER, base, LogFiles.LOG), new byte[1]);
    }

    item.expireBefore(2_000);

    assertThat(disk.list(FOLDER))
        .containsExactly(
            LogFiles.name(18, LogFiles.LOG), LogFiles.name(30, LogFiles.LOG), TrashNote.FILE);
  }

  @Test
  void aSyncDoesNotRelyOnOneThatHasNotEnded() throws IOException {
    TrashItem item = item(TRIM);
    item.update(note -> note);
    List<Integer> durableBytes = new ArrayList<>();
    Path note = FOLDER.resolve(TrashNote.FILE);
    disk.witness((_, _, _) -> {
      disk.witness((_, _, _) -> {});
      assertThatNoException().isThrownBy(item::sync);
      durableBytes.add(disk.safeBytes(note));
    });

    item.sync();

    assertThat(durableBytes).containsExactly(disk.peek(note).length);
  }

  private void assertViolates(int invariant, TrashNote before, TrashNote after) throws IOException {
    TrashItem item = item(before);
    assertThatThrownBy(() -> item.update(_ -> after))
        .hasMessageContaining("invariant " + invariant);
    assertThat(disk.list(FOLDER)).isEmpty();
  }

  private TrashItem item(TrashNote note) throws IOException {
    disk.createDirectories(FOLDER);
    return new TrashItem(
        disk, new LogDirectory(Path.of("/"), new Uuid(1, 2)), FOLDER, note, () -> {});
  }
}
