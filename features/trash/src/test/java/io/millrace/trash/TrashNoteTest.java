package io.millrace.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Disk;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The format of notes, and their expiry.
final class TrashNoteTest {
  private static final Path FOLDER = Path.of("/item");
  private static final Path FILE = FOLDER.resolve(TrashNote.FILE);
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;

  private final Disk disk = VirtualWorld.builder(1).build().node("node").disk();

  /// Offsets 10 to 19 were removed at the time 1,000.
  static TrashNote note(TrashCause cause) {
    return TrashNote.of(
        new TopicIdPartition(new Uuid(1, 2), 3, "orders"),
        cause,
        1_000,
        new TopicPolicy.Definition(4, 2, Map.of("cleanup.policy", "compact,delete")),
        new LogExtent(10, 20, 15, 12, new TreeMap<>(Map.of(0, 0L, 5, 11L))),
        true);
  }

  @BeforeEach
  void createFolder() throws IOException {
    disk.createDirectories(FOLDER);
  }

  @Test
  void keepsTheReleasedFormat() {
    assertThat(NoteFile.encode(note(TrashCause.CORRUPTION).fields()))
        .isEqualTo(
            "cause=UNCLEAN_ELECTION&committed=20&corruption=true&created-ms=1000&end=15"
                + "&epochs=0%3D0%265%3D11&in-sync=true&keep-below=-1&open-transactions=false"
                + "&partition=3&partitions=4&recovery-point=12&removals=1000%3D20&replicas=2"
                + "&settings=cleanup.policy%3Dcompact%252Cdelete&skipped-offsets=0&start=10"
                + "&topic-id=AAAAAAAAAAEAAAAAAAAAAg&topic=orders");
  }

  @ParameterizedTest
  @EnumSource
  void readsWhatItWrote(TrashCause cause) throws IOException {
    TrashNote note = note(cause).withRemoval(30, HOUR_MS, DAY_MS).plusSkippedOffsets(2);
    NoteFile.append(disk, FILE, note.fields());

    assertThat(TrashNote.read(disk, FOLDER)).isEqualTo(note);
  }

  @Test
  void ignoresTheLossThatAnEarlierReleaseAppendedForADeletedLog() throws IOException {
    TrashNote deleted = note(TrashCause.TOPIC_DELETION);
    for (TrashNote line : List.of(note(TrashCause.STAGED), deleted, deleted.shortenedTo(11))) {
      NoteFile.append(disk, FILE, line.fields());
    }

    assertThat(TrashNote.read(disk, FOLDER)).isEqualTo(deleted);
  }

  @Test
  void anyTextSurvivesTheEncoding() throws IOException {
    Map<String, String> fields = Map.of("a&b=c", "line\nfeed + 100% ü", "empty", "");
    NoteFile.append(disk, FILE, fields);

    assertThat(NoteFile.read(disk, FILE)).containsExactly(new NoteFile.Line(fields));
  }

  @Test
  void aTornAppendLeavesThePreviousNoteAndAllowsTheNext() throws IOException {
    TrashNote first = note(TrashCause.TRIM);
    TrashNote second = first.plusSkippedOffsets(1);
    byte[] both = NoteFile.content(List.of(first.fields(), second.fields()));
    for (int size = NoteFile.content(List.of(first.fields())).length; size < both.length; size++) {
      disk.overwrite(FILE, Arrays.copyOf(both, size));
      assertThat(TrashNote.read(disk, FOLDER)).isEqualTo(first);

      NoteFile.append(disk, FILE, second.fields());
      assertThat(TrashNote.read(disk, FOLDER)).isEqualTo(second);
    }
  }

  @Test
  void aCorruptByteInvalidatesItsLine() throws IOException {
    byte[] valid = NoteFile.content(List.of(note(TrashCause.TRIM).fields()));
    for (int position = 0; position < valid.length; position++) {
      byte[] corrupt = valid.clone();
      corrupt[position] ^= (byte) (1 << (position % 8));
      disk.overwrite(FILE, corrupt);

      assertThat(TrashNote.read(disk, FOLDER)).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cause", "topic-id", "start", "removals"})
  void anUnknownValueInvalidatesTheNoteWithoutAnException(String key) throws IOException {
    Map<String, Object> fields = new TreeMap<>(note(TrashCause.TRIM).fields());
    fields.put(key, "unknown");
    NoteFile.append(disk, FILE, fields);

    assertThat(TrashNote.read(disk, FOLDER)).isNull();
  }

  @Test
  void repeatedRemovalsExpireInHourlySteps() {
    TrashNote note = note(TrashCause.TRIM);
    for (int minute = 1; minute < 180; minute++) {
      note = note.withRemoval(20L + minute, minute * 60_000L, DAY_MS);
    }

    assertThat(note.removals().values()).containsExactly(79L, 139L, 199L);
    assertThat(note.since(HOUR_MS / 2).extent().start()).isEqualTo(10);
    assertThat(note.since(HOUR_MS).extent().start()).isEqualTo(79);
  }

  @Test
  void compactedAndErasedItemsExpireAsAWhole() {
    TrashNote compacted = note(TrashCause.COMPACTION).withRemoval(30, 2 * HOUR_MS, DAY_MS);
    TrashNote erased = note(TrashCause.TRIM).toErased();

    assertThat(compacted.since(HOUR_MS)).isEqualTo(compacted);
    assertThat(erased.since(HOUR_MS)).isEqualTo(erased);
  }
}
