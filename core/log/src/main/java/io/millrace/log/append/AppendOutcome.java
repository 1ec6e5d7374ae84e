package io.millrace.log.append;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What became of an append.
public sealed interface AppendOutcome {

  /// Calls the method of `cases` that is for this kind of outcome. Clients wait for the first
  /// append of a process, and the JVM makes a class for each `switch` over types when it is first
  /// reached; so the paths of clients ask here.
  <C, R> R match(Cases<C, R> cases, C context);

  /// What each kind of outcome means to somebody who appends.
  ///
  /// @param <C> what the methods need to know, or fill
  /// @param <R> what the append comes to
  interface Cases<C, R> {
    R onAppended(Appended outcome, C context);

    R onDuplicate(Duplicate outcome, C context);

    R onRefused(Refused outcome, C context);

    R onFailed(Failed outcome, C context);
  }

  /// The batches are in the log (in the page cache, not yet on the device).
  ///
  /// A log fills the same one at each append, so that the hot path allocates none. It is read under
  /// the log's guard.
  final class Appended implements AppendOutcome {
    private long firstOffset;
    private long lastOffset;
    private long logAppendTimeMs;
    private long logStartOffset;
    private boolean flushDue;

    /// Makes it tell of the next append.
    public Appended set(long first, long last, long appendTimeMs, long logStart, boolean flush) {
      firstOffset = first;
      lastOffset = last;
      logAppendTimeMs = appendTimeMs;
      logStartOffset = logStart;
      flushDue = flush;
      return this;
    }

    public long firstOffset() {
      return firstOffset;
    }

    public long lastOffset() {
      return lastOffset;
    }

    /// The time given to the records, -1 when they keep the producer's.
    public long logAppendTimeMs() {
      return logAppendTimeMs;
    }

    public long logStartOffset() {
      return logStartOffset;
    }

    /// Whether an acknowledgement or `flush.messages` asks for a flush now.
    public boolean flushDue() {
      return flushDue;
    }

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onAppended(this, context);
    }
  }

  /// The producer repeated a batch; nothing was written. One of its last five is answered as a
  /// success with the offsets of the first time. An older one's are forgotten: it is answered with
  /// DUPLICATE_SEQUENCE_NUMBER, which producers take for a success without an offset.
  ///
  /// Not with NONE and the offset -1: Sarama would count up from it and report the offsets of other
  /// records. kafkajs takes this error for a failure, and must: it numbers records anew at each
  /// attempt, so that those with an old sequence are not the ones that are stored.
  ///
  /// @param firstOffset -1 where the offsets are forgotten
  /// @param lastOffset the batch does not lie behind it
  /// @param logAppendTimeMs as answered the first time: -1 unless the topic uses LogAppendTime
  record Duplicate(long firstOffset, long lastOffset, long logAppendTimeMs, long logStartOffset)
      implements AppendOutcome {

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onDuplicate(this, context);
    }
  }

  /// Nothing was written.
  ///
  /// @param recordErrors the records at fault, empty where the whole batch is
  /// @param opening what a worker has to do before the batch is appended, null where it is refused
  ///   for good
  record Refused(
      Errors error, String message, List<RecordError> recordErrors, @Nullable BatchOpening opening)
      implements AppendOutcome {

    public Refused(Errors error, String message) {
      this(error, message, List.of(), null);
    }

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onRefused(this, context);
    }
  }

  /// The disk failed. What was written is not part of the log; the log directory must be taken
  /// offline and the log must not be used again.
  record Failed(IOException cause) implements AppendOutcome {

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onFailed(this, context);
    }
  }
}
