package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.Stage.SECOND;
import static io.millrace.simulation.scene.Stage.START_MS;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.LogConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Situations of one log on one disk.
public final class LogScenes {

  private static final int VALUE_BYTES = 1_000;
  private static final int SEGMENT_BYTES = 1 << 14;

  private LogScenes() {}

  private static SimpleRecord record(long ms, String key, @Nullable String value) {
    return new SimpleRecord(
        ms,
        key.getBytes(StandardCharsets.UTF_8),
        value == null ? null : value.getBytes(StandardCharsets.UTF_8));
  }

  static MemoryRecords batch(long ms, String key, @Nullable String value) {
    return MemoryRecords.withRecords(Compression.NONE, record(ms, key, value));
  }

  /// One batch a record, ten milliseconds apart.
  private static void fill(Stage stage, int records) {
    for (int i = 0; i < records; i++) {
      stage.appended(batch(START_MS + 10L * i, "k" + i, "v".repeat(VALUE_BYTES)));
    }
  }

  private static void findsEachByItsTime(Stage stage, int records) {
    stage.with(log -> {
      for (int i = 0; i < records; i++) {
        long found = log.searchTimestamp(START_MS + 10L * i - 5).offset();
        check(
            found == i, "the record at " + i + " is looked for by its time, and found is " + found);
      }
    });
  }

  /// A time index has several entries, in several segments.
  public static void recordsAreFoundByTheirTime() {
    Stage stage =
        new Stage(
            LogConfig.DEFAULTS
                .with("segment.bytes", SEGMENT_BYTES)
                .with("index.interval.bytes", 2_000));
    fill(stage, 60);
    findsEachByItsTime(stage, 60);
  }

  /// What an acknowledgement needs is synced, and indexes are not: a start makes them anew.
  public static void aPartialFlushPromisesNoIndexes() {
    Stage stage =
        new Stage(
            LogConfig.DEFAULTS
                .with("segment.bytes", SEGMENT_BYTES)
                .with("index.interval.bytes", 2_000));
    fill(stage, 50);
    stage.flush();
    stage.with(log -> {
      check(log.recoveryPoint() == 50, "synced is up to " + log.recoveryPoint());
      check(log.checkpointOffset() == 0, "a start would trust all below " + log.checkpointOffset());
    });
    stage.pass(3 * SECOND);
    stage.killAndStart();
    findsEachByItsTime(stage, 50);
  }

  /// The process dies right after a truncation of records that only the journal had made durable.
  public static void theJournalBringsNothingBackThatWasTruncated() {
    Stage stage = new Stage(LogConfig.DEFAULTS.with("flush.messages", 1));
    for (int i = 0; i < 4; i++) {
      fill(stage, 1);
      stage.flush();
    }
    stage.with(log -> {
      check(log.durableEnd() == 4 && log.recoveryPoint() < 3, "the journal was not used");
      log.truncateTo(3);
    });
    stage.killAndStart();
    stage.with(log -> check(log.logEndOffset() == 3, "the log ends at " + log.logEndOffset()));
  }

  /// `retention.bytes` keeps at least so much, and no segment more than that needs.
  public static void retentionKeepsTheSizeAskedFor() {
    int kept = 3 * SEGMENT_BYTES;
    Stage stage =
        new Stage(
            LogConfig.DEFAULTS.with("segment.bytes", SEGMENT_BYTES).with("retention.bytes", kept));
    fill(stage, 150);
    stage.pass(5 * SECOND);
    stage.with(log ->
        check(
            log.size() >= kept && log.size() < kept + SEGMENT_BYTES,
            log.size() + " bytes are left where " + kept + " are to be kept"));
  }

  /// Retention takes no segment with a record that is not committed.
  public static void retentionStopsAtTheHighWatermark() {
    Stage stage =
        new Stage(
            LogConfig.DEFAULTS.with("segment.bytes", SEGMENT_BYTES).with("retention.bytes", 0));
    stage.highWatermark = 0;
    fill(stage, 60);
    long second = stage.segments().get(1);
    // All but the last record of the first segment.
    stage.highWatermark = second - 1;
    stage.pass(3 * SECOND);
    stage.with(
        log -> check(log.logStartOffset() == 0, "the log begins at " + log.logStartOffset()));
    stage.highWatermark = second;
    stage.pass(3 * SECOND);
    stage.with(
        log -> check(log.logStartOffset() == second, "the log begins at " + log.logStartOffset()));
  }

  /// A tombstone stays for `delete.retention.ms` after compaction has come by, and goes then.
  public static void tombstonesGoWhenTheirTimeIsOver() {
    Stage stage =
        new Stage(
            LogConfig.DEFAULTS
                .with("cleanup.policy", "compact")
                .with("delete.retention.ms", 20_000)
                .with("segment.ms", 1_000)
                .with("min.cleanable.dirty.ratio", 0.01));
    stage.appended(batch(START_MS, "a", "1"));
    stage.appended(batch(START_MS, "a", null));
    roll(stage, 3);
    check(stage.offsets().contains(1L), "the tombstone has gone at once");
    check(!stage.offsets().contains(0L), "what it deletes is there");
    roll(stage, 30);
    check(!stage.offsets().contains(1L), "the tombstone stays for ever");
  }

  /// Compaction takes what a later record supersedes, and nothing else.
  public static void compactionKeepsTheLastRecordOfEachKey() {
    Stage stage =
        new Stage(
            LogConfig.DEFAULTS
                .with("cleanup.policy", "compact")
                .with("segment.ms", 1_000)
                .with("min.cleanable.dirty.ratio", 0.01));
    stage.appended(batch(START_MS, "a", "1"));
    stage.appended(batch(START_MS, "c", "1"));
    stage.appended(batch(START_MS, "a", "2"));
    roll(stage, 3);
    List<Long> left = stage.offsets().stream().filter(offset -> offset < 3).toList();
    check(left.equals(List.of(1L, 2L)), "left of the first three records are " + left);
  }

  /// Goes on writing, so that segments end and are compacted.
  private static void roll(Stage stage, int seconds) {
    for (int i = 0; i < seconds; i++) {
      stage.pass(3 * SECOND / 2);
      stage.appended(batch(stage.nowMs(), "b", "1"));
    }
  }

  /// A client's batch has lost a bit of its value on the way.
  public static void aCorruptBatchIsRefused() {
    Stage stage = new Stage(LogConfig.DEFAULTS);
    MemoryRecords records = batch(START_MS, "k", "value");
    records.buffer().put(records.sizeInBytes() - 2, (byte) 'd');
    AppendOutcome outcome = stage.append(records, AppendOrigin.CLIENT);
    check(
        outcome instanceof AppendOutcome.Refused refused
            && refused.error() == Errors.CORRUPT_MESSAGE,
        "a batch with a wrong checksum: " + outcome);
  }

  /// A producer's sequence numbers go on at 0 after the largest.
  public static void sequencesWrap() {
    Stage stage = new Stage(LogConfig.DEFAULTS);
    stage.appended(numbered(Integer.MAX_VALUE - 3, 3));
    stage.appended(numbered(Integer.MAX_VALUE, 3));
    stage.appended(numbered(2, 1));
    AppendOutcome again = stage.append(numbered(Integer.MAX_VALUE, 3), AppendOrigin.CLIENT);
    check(
        again instanceof AppendOutcome.Duplicate,
        "a repetition over the wrap is not known again: " + again);
    check(
        stage.offsets().equals(List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L)), "there is " + stage.offsets());
  }

  /// A producer retries a batch that its former leader replicated, after six more to the new one.
  public static void anOldRetryIsADuplicate() {
    Stage stage = new Stage(LogConfig.DEFAULTS);
    for (int sequence = 0; sequence < 7; sequence++) {
      stage.appended(numbered(sequence, 1));
    }
    AppendOutcome retry = stage.append(numbered(0, 1), AppendOrigin.CLIENT);
    check(retry instanceof AppendOutcome.Duplicate, "the retry is no duplicate: " + retry);
    check(stage.offsets().size() == 7, "there is " + stage.offsets());
  }

  /// A replica loses a batch by truncation, comes to lead, and the producer sends the batch again.
  public static void aTruncatedBatchIsStoredAgain() {
    Stage stage = new Stage(LogConfig.DEFAULTS);
    stage.appended(numbered(0, 1));
    stage.appended(numbered(1, 1));
    stage.with(log -> log.truncateTo(1));
    stage.appended(numbered(1, 1));
    check(stage.offsets().equals(List.of(0L, 1L)), "there is " + stage.offsets());
  }

  private static MemoryRecords numbered(int sequence, int records) {
    SimpleRecord[] all = new SimpleRecord[records];
    for (int i = 0; i < records; i++) {
      all[i] = record(START_MS, "k", "v");
    }
    return MemoryRecords.withIdempotentRecords(Compression.NONE, 7L, (short) 0, sequence, all);
  }

  /// A coordinator that was replaced cannot end a transaction any more.
  public static void aFormerCoordinatorEndsNothing() {
    Stage stage = new Stage(LogConfig.DEFAULTS);
    AppendOutcome first = stage.append(marker(5), AppendOrigin.COORDINATOR);
    check(first instanceof AppendOutcome.Appended, "a marker is refused: " + first);
    AppendOutcome late = stage.append(marker(4), AppendOrigin.COORDINATOR);
    check(
        late instanceof AppendOutcome.Refused refused
            && refused.error() == Errors.TRANSACTION_COORDINATOR_FENCED,
        "the marker of a former coordinator: " + late);
  }

  private static MemoryRecords marker(int coordinatorEpoch) {
    return MemoryRecords.withEndTransactionMarker(
        START_MS,
        7L,
        (short) 0,
        new EndTransactionMarker(ControlRecordType.COMMIT, coordinatorEpoch));
  }
}
