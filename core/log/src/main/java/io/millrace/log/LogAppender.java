package io.millrace.log;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.append.FollowerValidator;
import io.millrace.log.append.LeaderValidator;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.budget.DirectorySpace.Priority;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.RetryCheck;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/// The append: validate, judge by producer, roll if the segment is full, write, then bring epochs,
/// producers and indexes after. Nothing but the write can fail once the checks have passed.
final class LogAppender {

  private final StoredLog log;
  private final FlushProgress progress;
  private final RecordRemoval removal;
  private final LeaderValidator leader = new LeaderValidator();
  private final FollowerValidator follower = new FollowerValidator();
  private final AppendOutcome.Appended appended = new AppendOutcome.Appended();

  /// Set by the first failed write: what lies behind the last good batch is unknown from then on.
  private @Nullable IOException failure;

  private @Nullable ShortageException shortage;

  LogAppender(StoredLog log, FlushProgress progress, RecordRemoval removal) {
    this.log = log;
    this.progress = progress;
    this.removal = removal;
  }

  @Nullable ShortageException shortage() {
    return shortage;
  }

  AppendOutcome asLeader(
      ByteBuffer bytes,
      int position,
      int length,
      int leaderEpoch,
      AppendOrigin origin,
      short produceVersion) {
    AppendOutcome closed = refuseWhenUnfit();
    if (closed != null) {
      return closed;
    }
    LogConfig config = log.config();
    long endOffset = log.offsets.end();
    long nowMs = log.clock.wallMs();
    boolean fits =
        origin == AppendOrigin.RAFT_LEADER
            ? leader.validateAssigned(bytes, position, length, config, leaderEpoch, endOffset)
            : leader.validate(
                bytes,
                position,
                length,
                config,
                origin,
                produceVersion,
                leaderEpoch,
                endOffset,
                nowMs);
    if (!fits) {
      return new AppendOutcome.Refused(
          leader.error(), leader.message(), leader.recordErrors(), leader.opening());
    }
    if (leader.length() > config.segmentBytes()) {
      return new AppendOutcome.Refused(
          Errors.RECORD_LIST_TOO_LARGE,
          "Message batch size is "
              + leader.length()
              + " bytes, which exceeds the maximum configured segment size of "
              + config.segmentBytes());
    }
    long firstOffset = BatchHeader.baseOffset(leader.bytes(), leader.position());
    switch (log.producers.check(leader.bytes(), leader.position(), leader.length(), origin)) {
      case ACCEPT -> {
        if (origin.isClient()
            && !log.usage.admitsNewProducer()
            && log.producers.isNewProducer(leader.bytes(), leader.position())) {
          log.usage.onProducerRefused();
          return new AppendOutcome.Refused(
              Errors.KAFKA_STORAGE_ERROR,
              "Too many producer ids: this topic has used its share of "
                  + BudgetSettings.PRODUCER_STATE
                  + ". Reuse producers, or try again later");
        }
      }
      case DUPLICATE -> {
        return verified(
            new AppendOutcome.Duplicate(
                log.producers.duplicateFirstOffset(),
                log.producers.duplicateLastOffset(),
                appendTime(log.producers.duplicateTimestamp()),
                log.offsets.start()));
      }
      case REFUSE -> {
        return new AppendOutcome.Refused(log.producers.refusal(), log.producers.refusalText());
      }
    }
    return write(
        leader.bytes(),
        leader.position(),
        leader.length(),
        firstOffset,
        leader.lastOffset(),
        leader.maxTimestamp(),
        appendTime(nowMs),
        nowMs,
        origin.isClient() ? Priority.PRODUCER : Priority.INTERNAL);
  }

  /// A producer takes a duplicate for a success, so the stored batch must have the same records.
  private AppendOutcome verified(AppendOutcome.Duplicate duplicate) {
    ByteBuffer batch = leader.bytes().duplicate().clear().slice(leader.position(), leader.length());
    try {
      return Boolean.TRUE.equals(
              log.forReader(new RetryCheck(log.segments, log.producers, batch)::isRetry))
          ? duplicate
          : new AppendOutcome.Refused(
              Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
              "Producer "
                  + BatchHeader.producerId(batch, 0)
                  + " has already used sequence number "
                  + BatchHeader.baseSequence(batch, 0)
                  + ", and this batch was not found in the log");
    } catch (CorruptIndexException | ShortageException e) {
      return new AppendOutcome.Refused(
          Errors.KAFKA_STORAGE_ERROR, e.getMessage() + ". Try again later");
    } catch (IOException e) {
      return new AppendOutcome.Failed(e);
    }
  }

  private long appendTime(long timestampMs) {
    return log.config().timestampType() == TimestampType.LOG_APPEND_TIME ? timestampMs : -1;
  }

  AppendOutcome asFollower(ByteBuffer bytes, int position, int length, int leaderEpoch) {
    AppendOutcome closed = refuseWhenUnfit();
    if (closed != null) {
      return closed;
    }
    if (!follower.validate(bytes, position, length, leaderEpoch, log.offsets.end())) {
      return new AppendOutcome.Refused(follower.error(), follower.message());
    }
    if (follower.length() == 0) {
      return appended.set(log.offsets.end(), log.offsets.end() - 1, -1, log.offsets.start(), false);
    }
    return write(
        bytes,
        position,
        follower.length(),
        follower.firstOffset(),
        follower.lastOffset(),
        follower.maxTimestamp(),
        -1,
        log.clock.wallMs(),
        Priority.FOLLOWER);
  }

  private @Nullable AppendOutcome refuseWhenUnfit() {
    if (log.isClosed()) {
      return new AppendOutcome.Refused(Errors.KAFKA_STORAGE_ERROR, "The log is closed");
    }
    if (failure != null) {
      return new AppendOutcome.Failed(failure);
    }
    if (!log.damage.isEmpty()) {
      return new AppendOutcome.Refused(
          Errors.KAFKA_STORAGE_ERROR,
          "The log is damaged from offset " + log.damage.firstOffset() + " on");
    }
    return null;
  }

  private AppendOutcome write(
      ByteBuffer bytes,
      int position,
      int length,
      long firstOffset,
      long lastOffset,
      long maxTimestamp,
      long logAppendTimeMs,
      long nowMs,
      Priority priority) {
    LogConfig config = log.config();
    try {
      log.usage.requireSpace(priority);
      if (priority == Priority.FOLLOWER && follower.skippedOffsets() > 0) {
        removal.listener().beforeOffsetsSkipped(follower.skippedOffsets(), lastOffset + 1);
      }
      Segment segment = log.segments.active();
      if (segment.mustRoll(
          length,
          lastOffset,
          maxTimestamp,
          nowMs,
          log.usage.segmentBytes(config.segmentBytes()),
          config.rollMs(),
          config.segmentIndexBytes())) {
        // A copy of a compacted log has gaps, and yet goes on where the last segment ended: a gap
        // between two segments is a loss (LogRecovery).
        log.roll(
            lastOffset - log.offsets.end() <= Integer.MAX_VALUE ? log.offsets.end() : firstOffset);
        segment = log.segments.active();
      }
      int size = segment.size();
      if (size == 0) {
        prepareFirstAppend(segment);
      }
      append(segment, bytes, position, length);
      if (priority != Priority.FOLLOWER && segment.timesVerifiedSize() == size) {
        segment.onTimesVerified(segment.size(), -1);
      }
      noteBatches(segment, bytes, position, length);
      progress.onAppend(segment.file(), size + length, length);
    } catch (ShortageException e) {
      return paused(e, priority);
    } catch (IOException e) {
      failure = e;
      return new AppendOutcome.Failed(e);
    }
    if (shortage != null) {
      shortage = null;
      log.reports().appendsResumed(log.dir());
    }
    log.onAppend(lastOffset + 1, length);
    return appended.set(
        firstOffset,
        lastOffset,
        logAppendTimeMs,
        log.offsets.start(),
        progress.acknowledgedEnd(config) <= lastOffset
            || progress.unflushedMessages() >= config.flushMessages());
  }

  private void append(Segment segment, ByteBuffer bytes, int position, int length)
      throws IOException {
    try {
      segment.append(bytes, position, length, log.config().indexIntervalBytes());
    } catch (DiskFullException e) {
      if (!removal.listener().releaseSpace()) {
        throw e;
      }
      segment.append(bytes, position, length, log.config().indexIntervalBytes());
    }
  }

  /// Nothing of the append is in the log, and nothing else has changed: once others have given back
  /// what is short, the next one succeeds.
  private AppendOutcome paused(ShortageException cause, Priority priority) {
    if (shortage == null) {
      log.reports().appendsPaused(log.dir(), cause);
    }
    shortage = cause;
    if (cause instanceof DiskFullException) {
      log.usage.onDiskFull(priority);
    }
    return new AppendOutcome.Refused(
        Errors.KAFKA_STORAGE_ERROR, cause.getMessage() + ". Try again later");
  }

  private void noteBatches(Segment segment, ByteBuffer bytes, int position, int length)
      throws IOException {
    for (int at = position; at < position + length; ) {
      int size = BatchHeader.sizeInBytes(bytes, at);
      int epoch = BatchHeader.leaderEpoch(bytes, at);
      if (epoch >= 0) {
        log.epochs().assign(epoch, BatchHeader.baseOffset(bytes, at));
      }
      if (BatchHeader.isControl(bytes, at)) {
        progress.onMarkers(
            BatchHeader.baseOffset(bytes, at), BatchHeader.lastOffset(bytes, at) + 1);
      }
      AbortedTransaction aborted = log.producers.replay(bytes, at, size);
      bytes.clear();
      if (aborted != null) {
        segment.addAborted(aborted);
      }
      at += size;
    }
  }

  /// A cleanup of empty files may have unlinked the segment. Its file is then created again, by
  /// this append or by an earlier read, and the next flush must make the name durable.
  private void prepareFirstAppend(Segment segment) {
    if (!log.disk.exists(segment.path(LogFiles.LOG))) {
      segment.closeFiles();
    }
    log.folder.onRecoverableChange();
  }
}
