package io.millrace.trash.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.trash.NoteFile;
import io.millrace.trash.feature.OffsetEntries.Stored;
import io.millrace.trash.feature.SavedOffsets.Origin;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class OffsetEntriesTest {
  private final OffsetEntries entries = new OffsetEntries(20_000, List.of());

  @ParameterizedTest
  @EnumSource(names = {"UNKNOWN_CLIENT", "ADMIN_CLIENT"})
  void routineChangesOfAnyGroupNeverEvictAnOperatorsReset(Origin routine) {
    entries.add(reset("first", "billing", routine, 1), false);
    entries.add(reset("operator", "billing", Origin.OPERATOR, 1), false);
    for (int i = 0; i < 500; i++) {
      entries.add(reset("routine-" + i, i < 50 ? "billing" : "group-" + i, routine, 1), false);
    }

    assertThat(entries.all()).extracting(Stored::id).startsWith("operator").endsWith("routine-499");
    assertThat(entries.all().stream().mapToInt(it -> it.json().length()).sum())
        .isBetween(19_000, 20_000);
  }

  @Test
  void aSeriesKeepsItsFirstEntryAndThoseWithMorePartitions() {
    for (int i = 0; i < 50; i++) {
      entries.add(reset("entry-" + i, "billing", Origin.UNKNOWN_CLIENT, i == 5 ? 24 : 1), false);
    }

    assertThat(entries.all())
        .extracting(Stored::id)
        .hasSize(20)
        .startsWith("entry-0", "entry-5", "entry-32");
  }

  @Test
  void copiesNeverEvictTheBrokersOwnEntriesOfTheirOrigin() {
    entries.add(reset("own", "billing", Origin.OPERATOR, 1), false);
    for (int i = 0; i < 500; i++) {
      entries.add(reset("copy-" + i, "group-" + i, Origin.OPERATOR, 1), true);
    }

    assertThat(entries.all()).extracting(Stored::id).startsWith("own").endsWith("copy-499");
  }

  @Test
  void anEntryAboveTheLimitEvictsNoOther() {
    entries.add(reset("small", "billing", Origin.OPERATOR, 1), false);

    assertThat(entries.add(reset("large", "billing", Origin.OPERATOR, 1_000), false))
        .extracting(Stored::id)
        .containsExactly("large");
  }

  @Test
  void readsItsOwnLinesAndThoseWithoutAnOrigin() {
    Stored stored = Stored.of(reset("a", "billing", Origin.OPERATOR, 2), true);
    String json =
        """
        {"id":"a","cause":"OFFSET_RESET","subject":"billing","time_ms":5,"offsets":[
        {"group":"billing","share":false,"partition":"orders-0","topic_id":"id","offset":7,"metadata":""}]}\
        """;
    Stored released = Stored.parse(new NoteFile.Line(Map.of("id", "a", "json", json)));

    assertThat(Stored.parse(new NoteFile.Line(NoteFile.decode(NoteFile.encode(stored.fields())))))
        .isEqualTo(stored);
    assertThat(released.origin()).isEqualTo(Origin.ADMIN_CLIENT);
    assertThat(released.decode()).isEqualTo(reset("a", "billing", null, 1));
  }

  private static SavedOffsets reset(String id, String group, Origin origin, int partitions) {
    return new SavedOffsets(
        id,
        SavedOffsets.Cause.OFFSET_RESET,
        origin,
        group,
        5,
        IntStream.range(0, partitions)
            .mapToObj(it ->
                new SavedOffsets.Offset(
                    group, false, new TopicPartition("orders", it), "id", 7, ""))
            .toList(),
        0);
  }
}
