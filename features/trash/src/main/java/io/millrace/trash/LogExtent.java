package io.millrace.trash;

import io.millrace.log.LogView;
import io.millrace.log.epoch.LeaderEpochs;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The offsets of a log in the trash.
///
/// @param committed a restore must reach this offset
/// @param end after the last record
/// @param recoveryPoint batches and indexes from here on are checked by a restore
/// @param epochs the start offsets of the leader epochs
public record LogExtent(
    long start, long committed, long end, long recoveryPoint, SortedMap<Integer, Long> epochs) {

  public static LogExtent of(LogView log, long start, long committed) {
    return new LogExtent(start, committed, 0, 0, new TreeMap<>())
        .continuedBy(log, log.logEndOffset());
  }

  /// This extent, followed by the log's records below `newEnd`.
  LogExtent continuedBy(LogView log, long newEnd) {
    SortedMap<Integer, Long> later = new TreeMap<>();
    log.epochs().forEach(later::put);
    return new LogExtent(start, committed, newEnd, Math.min(newEnd, log.checkpointOffset()), epochs)
        .withEpochs(later);
  }

  public LogExtent withRange(long newStart, long newCommitted) {
    return new LogExtent(newStart, newCommitted, end, recoveryPoint, epochs);
  }

  /// A restore checks the batches from this offset on, or from an earlier one.
  LogExtent checkedFrom(long offset) {
    return new LogExtent(start, committed, end, Math.min(offset, recoveryPoint), epochs);
  }

  /// With the epochs of a later state of the same log.
  LogExtent withEpochs(SortedMap<Integer, Long> later) {
    SortedMap<Integer, Long> merged = new TreeMap<>(epochs);
    if (!later.isEmpty()) {
      // The log may have truncated its last epochs since.
      merged.values().removeIf(offset -> offset >= later.firstEntry().getValue());
      later.forEach(merged::putIfAbsent);
    }
    return new LogExtent(start, committed, end, recoveryPoint, merged);
  }

  public LeaderEpochs leaderEpochs() {
    LeaderEpochs all = new LeaderEpochs();
    epochs.forEach(all::assign);
    return all;
  }

  /// Whether the log is a prefix of the log that this extent was taken from, and reaches its start.
  boolean includesEndOf(LogView log) {
    long logEnd = log.logEndOffset();
    return start <= logEnd
        && logEnd <= end
        && leaderEpochs().epochForOffset(logEnd - 1) == log.epochs().epochForOffset(logEnd - 1);
  }

  Map<String, ?> fields() {
    return Map.of(
        "start",
        start,
        "committed",
        committed,
        "end",
        end,
        "recovery-point",
        recoveryPoint,
        "epochs",
        NoteFile.encode(epochs));
  }

  static LogExtent parse(NoteFile.Line line) {
    SortedMap<Integer, Long> epochs = new TreeMap<>();
    line.map("epochs")
        .forEach((epoch, offset) -> epochs.put(Integer.valueOf(epoch), Long.valueOf(offset)));
    return new LogExtent(
        line.number("start"),
        line.number("committed"),
        line.number("end"),
        line.number("recovery-point"),
        epochs);
  }
}
