package io.millrace.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.trash.TrashRules.Deletion;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VerdictTest {
  private static final long CREATED_MS = 1_000;
  private static final long RETENTION_MS = 100;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          TRIM,             100,      UNRECORDED, -1,   false, EVICTABLE
          TRIM,             101,      UNRECORDED, -1,   false, EXPIRE
          TRIM,             0,        UNRECORDED, 1000, false, ERASE
          TRIM,             0,        UNRECORDED, 999,  false, EVICTABLE
          TRIM,             0,        PURGED,     -1,   false, EVICTABLE
          TRIM,             0,        ERASED,     -1,   false, ERASE
          UNCLEAN_ELECTION, 0,        UNRECORDED, 1000, false, EVICTABLE
          TOPIC_DELETION,   0,        KEPT,       -1,   false, EVICTABLE
          TOPIC_DELETION,   0,        PURGED,     -1,   false, ERASE
          MISSED_DELETION,  86400001, UNRECORDED, -1,   false, KEEP
          MISSED_DELETION,  0,        PURGED,     -1,   false, ERASE
          CONFLICT,         86400001, PURGED,     -1,   false, KEEP
          CONFLICT,         0,        ERASED,     -1,   false, ERASE
          STAGED,           101,      ERASED,     -1,   true,  KEEP
          STAGED,           101,      UNRECORDED, -1,   false, EVICTABLE
          STAGED,           86400001, UNRECORDED, -1,   true,  EXPIRE
          """)
  void anItemEndsByItsCauseAndTheFacts(
      TrashCause cause,
      long ageMs,
      Deletion deletion,
      long missedPurgeMs,
      boolean awaited,
      Verdict expected) {
    TrashNote note =
        TrashNote.of(
            new TopicIdPartition(new Uuid(1, 2), 0, "orders"),
            cause,
            CREATED_MS,
            TopicPolicy.Definition.UNKNOWN,
            new LogExtent(0, 5, 5, 5, new TreeMap<>()),
            true);
    var facts =
        new Verdict.Facts(CREATED_MS + ageMs, RETENTION_MS, deletion, missedPurgeMs, awaited);

    assertThat(Verdict.of(note, facts)).isEqualTo(expected);
    assertThat(Verdict.of(note.toErased(), facts)).isEqualTo(Verdict.ERASE);
  }

  @ParameterizedTest
  @CsvSource({
    "UNRECORDED, false, false, KEEP",
    "UNRECORDED, false, true, EXPIRE",
    "KEPT, true, false, EVICTABLE",
    "KEPT, false, false, EXPIRE"
  })
  void aStrayFolderStaysUntilItIsCopiedOrItsTopicIsDeleted(
      Deletion deletion, boolean topicIsKept, boolean completeElsewhere, Verdict expected) {
    assertThat(Verdict.ofStray(deletion, topicIsKept, completeElsewhere)).isEqualTo(expected);
  }
}
