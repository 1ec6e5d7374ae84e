package io.millrace.server.api.data;

import io.millrace.log.append.RecordError;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.waiting.PendingAck;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition of a [PendingProduce]: the place of its batch, the fields of its response, and its
/// pending acknowledgement. Belongs to the connection's loop, except for [#onAck].
final class ProducePartition extends PendingAck {

  private final PendingProduce request;
  private int index;
  private int position;
  private int length;
  private @Nullable Partition target;
  private PendingProduce.@Nullable Topic undecidedTopic;
  private Errors error = Errors.NONE;
  private long baseOffset;
  private long logAppendTimeMs;
  private long logStartOffset;
  private @Nullable String message;
  private List<RecordError> recordErrors = List.of();
  private LeaderHints.@Nullable Leader leaderHint;

  /// Null unless the outcome of an acknowledgement is still to be taken.
  private @Nullable Partition queuedAt;

  ProducePartition(PendingProduce request) {
    this.request = request;
  }

  void onParsed(
      PendingProduce.Topic topic,
      int partitionIndex,
      @Nullable Partition partition,
      int at,
      int bytes) {
    index = partitionIndex;
    target = partition;
    undecidedTopic = topic;
    position = at;
    length = bytes;
  }

  /// Null once the entry has its result.
  PendingProduce.@Nullable Topic undecidedTopic() {
    return undecidedTopic;
  }

  /// Null also if the partition was absent when it was parsed.
  @Nullable Partition target() {
    return target;
  }

  /// Of the batch, relative to the request's body.
  int position() {
    return position;
  }

  int length() {
    return length;
  }

  void onResolved(Partition partition) {
    target = partition;
  }

  void set(AppendResult result) {
    target = null;
    undecidedTopic = null;
    error = result.error();
    baseOffset = result.baseOffset();
    logAppendTimeMs = result.logAppendTimeMs();
    logStartOffset = result.logStartOffset();
    message = result.message();
    leaderHint = null;
    recordErrors = result.recordErrors();
  }

  void queuedAt(Partition partition) {
    queuedAt = partition;
  }

  @Override
  protected void onAck(Errors outcome) {
    request.countDown();
  }

  /// Gives up on the acknowledgement, unless it has completed.
  void cancel() {
    if (queuedAt != null && queuedAt.appends().cancelAck(this)) {
      complete(Errors.REQUEST_TIMED_OUT);
    }
  }

  /// Called after [#cancel], or after the request's countdown.
  void takeOutcome() {
    if (queuedAt != null) {
      complete(outcome());
    }
  }

  void complete(Errors outcome) {
    queuedAt = null;
    if (outcome != Errors.NONE) {
      error = outcome;
      baseOffset = -1;
      logAppendTimeMs = -1;
    }
  }

  int index() {
    return index;
  }

  Errors error() {
    return error;
  }

  long baseOffset() {
    return baseOffset;
  }

  long logAppendTimeMs() {
    return logAppendTimeMs;
  }

  long logStartOffset() {
    return logStartOffset;
  }

  @Nullable String message() {
    return message;
  }

  List<RecordError> recordErrors() {
    return recordErrors;
  }

  LeaderHints.@Nullable Leader leaderHint() {
    return leaderHint;
  }

  void setLeaderHint(LeaderHints.Leader leader) {
    leaderHint = leader;
  }
}
