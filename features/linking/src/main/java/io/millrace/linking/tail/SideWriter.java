package io.millrace.linking.tail;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Ensures that a side topic has the records of one tail, in order.
///
/// A record counts as saved only once it has been read from the side topic. The writer reads the
/// partition once from its start, and appends the records that it has not found by the end. It
/// stores no progress, which another tail, a restore or an operator could invalidate.
final class SideWriter {
  private final SideTopic side;

  // Offsets in the side topic.
  private long nextOffset;
  private long firstSavedOffset = Long.MAX_VALUE;

  SideWriter(SideTopic side, long startOffset) {
    this.side = side;
    this.nextOffset = startOffset;
  }

  /// @param records the next ones of the tail; they must fit one batch
  CompletableFuture<Void> save(List<SimpleRecord> records) {
    Queue<SimpleRecord> missing = new ArrayDeque<>(records);
    return find(missing)
        .exceptionallyCompose(this::skipUnreadable)
        .thenCompose(_ ->
            missing.isEmpty()
                ? completedFuture(null)
                : side.append(nextOffset, missing).thenCompose(_ -> find(missing)))
        .thenRun(() -> requireUnchanged(missing.isEmpty()));
  }

  /// Fails if saved records have been deleted since, or may expire.
  CompletableFuture<Void> confirm() {
    return side.startOffset()
        .thenAcceptBoth(
            side.endOffset(),
            (start, end) -> {
              side.checkSettings();
              requireUnchanged(start <= firstSavedOffset && end >= nextOffset);
            });
  }

  /// Damage in an earlier tail must not block a failover. Skipping it can only repeat records.
  private CompletableFuture<Void> skipUnreadable(Throwable failure) {
    return switch (Errors.forException(failure)) {
      case CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR ->
          side.endOffset().thenAccept(end -> nextOffset = Math.max(nextOffset, end));
      default -> CompletableFuture.failedFuture(failure);
    };
  }

  private CompletableFuture<Void> find(Queue<SimpleRecord> missing) {
    return side.endOffset().thenCompose(end -> findBelow(end, missing));
  }

  private CompletableFuture<Void> findBelow(long endOffset, Queue<SimpleRecord> missing) {
    requireUnchanged(nextOffset <= endOffset);
    if (missing.isEmpty() || nextOffset == endOffset) {
      return completedFuture(null);
    }
    return side.read(nextOffset)
        .thenCompose(batch -> {
          batch.ensureValid();
          for (Record record : batch) {
            if (record.offset() >= nextOffset && isCopy(record, missing.element())) {
              firstSavedOffset = Math.min(firstSavedOffset, record.offset());
              missing.remove();
              if (missing.isEmpty()) {
                nextOffset = record.offset() + 1;
                return completedFuture(null);
              }
            }
          }
          nextOffset = batch.nextOffset();
          return findBelow(endOffset, missing);
        });
  }

  /// The headers include the original offset and leader epoch. Timestamps are not compared, because
  /// a side topic with `LogAppendTime` replaces them.
  private static boolean isCopy(Record stored, SimpleRecord record) {
    return Arrays.equals(stored.headers(), record.headers())
        && Objects.equals(stored.key(), record.key())
        && Objects.equals(stored.value(), record.value());
  }

  private void requireUnchanged(boolean condition) {
    if (!condition) {
      throw Errors.OFFSET_NOT_AVAILABLE.exception(
          "The side topic " + side.name() + " has changed during the save, which is repeated.");
    }
  }
}
