package io.millrace.replication.partition;

import io.millrace.log.append.BatchOpening;
import io.millrace.log.append.RecordError;
import io.millrace.replication.waiting.PendingAck;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result of one [Appends#append]. The caller owns it, and may use it again.
public final class AppendResult {

  /// [#awaitOffset] when there is nothing to wait for.
  public static final long ACKED = -1;

  /// The error until an append has decided otherwise: never a success.
  private static final Errors UNDECIDED = Errors.UNKNOWN_SERVER_ERROR;

  /// Of the append that fills this result.
  short requiredAcks;

  /// Of the append that fills this result: bytes.
  int length;

  Errors error = UNDECIDED;
  @Nullable String message;
  List<RecordError> recordErrors = List.of();
  @Nullable BatchOpening opening;
  long baseOffset;
  long lastOffset;
  long logAppendTimeMs;
  long logStartOffset;
  long awaitOffset;
  int leaderEpoch;
  long waitNanos;

  @Nullable Thread worker;
  @Nullable PendingAck ack;

  /// For an append on the calling worker, which lets readers continue during its disk calls.
  /// [Partition#afterDiskCall] must follow it.
  public static AppendResult onWorker() {
    var result = new AppendResult();
    result.worker = Thread.currentThread();
    return result;
  }

  /// From now on, an append that has an [#awaitOffset] queues `pending` in the same step, and
  /// `pending` completes exactly once. The caller then needs no [Appends#awaitAck].
  public void acknowledgeTo(PendingAck pending) {
    ack = pending;
  }

  /// Another append begins to fill this result.
  void begin(short acks, int bytes) {
    clear();
    requiredAcks = acks;
    length = bytes;
  }

  private void clear() {
    error = UNDECIDED;
    message = null;
    recordErrors = List.of();
    opening = null;
    baseOffset = -1;
    lastOffset = -1;
    logAppendTimeMs = -1;
    logStartOffset = -1;
    awaitOffset = ACKED;
    leaderEpoch = -1;
    waitNanos = 0;
  }

  /// Nothing is to be written, for this reason.
  public void refuse(Errors why, @Nullable String what) {
    clear();
    error = why;
    message = what;
  }

  /// The same, with single records at fault.
  public void refuse(Errors why, @Nullable String what, List<RecordError> records) {
    refuse(why, what);
    recordErrors = records;
  }

  /// Nothing is written until a worker has run the opening.
  public void defer(BatchOpening first) {
    clear();
    opening = first;
  }

  /// What a worker has to do before the batch can be appended; null where it has been, or is
  /// refused for good.
  public @Nullable BatchOpening opening() {
    return opening;
  }

  /// The error to report once [#awaitOffset] is reached: DUPLICATE_SEQUENCE_NUMBER waits like a
  /// success.
  public Errors error() {
    return error;
  }

  public @Nullable String message() {
    return message;
  }

  /// The records at fault, if single ones are.
  public List<RecordError> recordErrors() {
    return recordErrors;
  }

  /// Offset of the first record, -1 when nothing was written.
  public long baseOffset() {
    return baseOffset;
  }

  /// Offset of the last record, -1 when nothing was written.
  public long lastOffset() {
    return lastOffset;
  }

  /// The time that the topic gave to the records, -1 when they keep the producer's.
  public long logAppendTimeMs() {
    return logAppendTimeMs;
  }

  public long logStartOffset() {
    return logStartOffset;
  }

  /// The offset that must be acknowledged before the response, or [#ACKED].
  public long awaitOffset() {
    return awaitOffset;
  }

  /// The leader epoch of the append, for [Appends#awaitAck].
  public int leaderEpoch() {
    return leaderEpoch;
  }

  /// How long the producer should send nothing more, because the partition's disk is behind.
  public long waitNanos() {
    return waitNanos;
  }
}
