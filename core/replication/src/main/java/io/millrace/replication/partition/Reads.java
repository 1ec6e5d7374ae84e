package io.millrace.replication.partition;

import io.millrace.log.LogRead;
import io.millrace.log.PartitionLog;
import io.millrace.log.TailRead;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.tier.RemoteRead;
import io.millrace.replication.limits.ReplicationThrottle;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What readers are given: consumers up to the high watermark, followers up to the log end. A
/// follower's fetch offset acknowledges what lies below it.
final class Reads implements LogRead.Cases<ReadResult, Errors> {

  /// How long a fetch waits for a cold lookup, even if its client wants no wait.
  private static final int COLD_WAIT_MS = 500;

  private final Guard guard;
  private final Replica replica;
  private final HeadComparison head;
  private final TailRead tail = new TailRead();
  private @Nullable RepeatedFetches repeats;

  Reads(Replica replica, HeadComparison head) {
    this.head = head;
    this.guard = replica.guard();
    this.replica = replica;
  }

  void read(ReadRequest request, ReadResult result) {
    result.clear();
    if (!head.onFetchRequest(request)) {
      result.refuse(Errors.KAFKA_STORAGE_ERROR);
      return;
    }
    Effects effects;
    synchronized (guard) {
      Errors error = check(request);
      if (error == Errors.NONE && request.lastFetchedEpoch >= 0) {
        error = compareEpochs(request, result);
      }
      if (error != Errors.NONE) {
        replica.comparison().onRefused(request);
        result.refuse(error);
        return;
      }
      effects = guard.begin();
      if (request.isProgress && result.diverging == null) {
        noteProgress(request, effects);
      }
      if (request.replicaId < 0) {
        replica.followerFrames().applyHighWatermark();
        result.possibleHighWatermark = replica.role().possibleHighWatermark();
      }
      result.progress = replica.progress();
      result.highWatermark = replica.highWatermark();
      result.lastStableOffset = replica.stableOffset();
      result.logStartOffset = replica.offsets().start();
      replica.traffic().fetchRequests.incrementAndGet();
      result.throttle = throttle(request.replicaId);
      if (request.sentOffset >= 0) {
        result.readOffset = request.readOffset();
        result.nextOffset = result.readOffset;
      }
      if (result.diverging == null && !request.offsetsOnly && !mustWait(request, result)) {
        result.endOffset = Math.min(limit(request, result), readLimit(request));
        records(request, result.endOffset, result);
      }
      effects.end();
    }
    effects.run();
  }

  private void noteProgress(ReadRequest request, Effects effects) {
    LeaderReplica leader = replica.leader();
    FollowerProgress follower = leader == null ? null : leader.follower(request.replicaId);
    if (leader != null
        && follower != null
        && follower.mayHaveSent(request.replicaEpoch)
        && isInLog(request.fetchOffset)) {
      leader.onFetch(follower, request);
      replica.advance(effects);
    }
  }

  /// Whether a follower asks again and again for what it was sent: its checksum may not hold.
  private boolean isUseless(ReadRequest request) {
    LeaderReplica leader = replica.leader();
    FollowerProgress follower =
        request.isProgress && leader != null ? leader.follower(request.replicaId) : null;
    return follower != null
        && request.readOffset() == request.fetchOffset
        && follower.onSent(request.fetchOffset);
  }

  /// Ignores the unflushed tail, where all consumers of a partition fetch the same offsets.
  private void suspectIfRepeated(long offset) {
    if (offset >= replica.log().checkpointOffset() || offset < replica.log().localStartOffset()) {
      return;
    }
    if (repeats == null) {
      repeats = new RepeatedFetches();
    }
    long suspect = repeats.suspectAfter(offset, replica.host().nanos());
    if (suspect >= 0) {
      guard.effects().suspect(suspect);
    }
  }

  /// A leader asks its follower only for records that its own log lacks.
  private boolean isRepair(ReadRequest request) {
    return request.replicaId >= 0 && request.replicaId == replica.state().leader();
  }

  private Errors check(ReadRequest request) {
    Errors error =
        replica.checkEpoch(request.currentLeaderEpoch, request.leaderOnly && !isRepair(request));
    LeaderReplica leader = replica.leader();
    if (error == Errors.NONE
        && request.replicaId >= 0
        && leader != null
        && leader.follower(request.replicaId) == null) {
      // It may be assigned already, only the metadata has not arrived here: it asks again.
      return request.currentLeaderEpoch >= 0
          ? Errors.UNKNOWN_LEADER_EPOCH
          : Errors.NOT_LEADER_OR_FOLLOWER;
    }
    boolean uninformed =
        request.replicaId < 0
            && replica.role() instanceof FollowerReplica follower
            && follower.isUninformed();
    return error == Errors.NONE && (uninformed || request.fetchOffset >= readLimit(request))
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : error;
  }

  private long readLimit(ReadRequest request) {
    return readsCopy(request) && request.isolation != ReadRequest.Isolation.LOG_END
        ? replica.history().readLimit(replica.view())
        : Long.MAX_VALUE;
  }

  /// Whether the reader's last epoch ended in this log as it did in the reader's (KIP-595).
  private Errors compareEpochs(ReadRequest request, ReadResult result) {
    EpochEnd end = replica.endOfEpoch(request.lastFetchedEpoch);
    boolean follower = request.replicaId >= 0;
    end = replica.history().endForFetch(replica.view(), end, follower, request.fetchOffset);
    if (!end.isDefined() || request.fetchOffset < replica.offsets().start()) {
      return request.fetchOffset < replica.offsets().start()
          ? Errors.OFFSET_OUT_OF_RANGE
          : beyondLog(request);
    }
    if (end.epoch() < request.lastFetchedEpoch || end.endOffset() < request.fetchOffset) {
      if (end.endOffset() > replica.log().knownEnd()) {
        // The reader may have just what is damaged here, and must not be told to cut it.
        return Errors.KAFKA_STORAGE_ERROR;
      }
      if (readsCopy(request) && end.endOffset() == replica.offsets().end()) {
        return beyondLog(request);
      }
      result.diverging = end;
    }
    return Errors.NONE;
  }

  /// What to say to a reader that has read more than this replica has. A leader that was replaced
  /// without hearing of it would be wrong to call that impossible: a client that knows no leader
  /// epochs (before KIP-320) would give up, or begin anew, although the new leader has it all.
  private Errors beyondLog(ReadRequest request) {
    if (readsCopy(request)) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    if (replica.log().knownEnd() < replica.offsets().end()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    return replica.leader() == null || replica.host().hearsOfMetadata()
        ? Errors.OFFSET_OUT_OF_RANGE
        : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /// A client may have read more upstream than this log has so far. It must retry.
  private boolean readsCopy(ReadRequest request) {
    return request.replicaId < 0 && replica.history().copiesUpstream();
  }

  /// A follower that catches up waits while it has paused, or the quota is exceeded.
  private boolean mustWait(ReadRequest request, ReadResult result) {
    if (request.followerPaused && !replica.state().isInSync(request.replicaId)) {
      return true;
    }
    return result.throttle.applies()
        && !replica.state().isInSync(request.replicaId)
        && result.throttle.delayNanos() > 0;
  }

  /// @param follower negative for a consumer
  private ReplicationThrottle throttle(int follower) {
    return follower < 0 ? ReplicationThrottle.NONE : replica.leaderThrottle(follower);
  }

  /// Whether further fetches at the end of the log change nothing. A follower's can change the ISR.
  private boolean isSteady(int replicaId) {
    return replicaId < 0
        || (replica.leader() instanceof LeaderReplica leader && leader.isUnaffectedBy(replicaId));
  }

  private boolean isInLog(long offset) {
    return offset >= replica.offsets().start() && offset <= replica.offsets().end();
  }

  private long limit(ReadRequest request, ReadResult result) {
    return switch (request.isolation) {
      case LOG_END -> replica.offsets().end();
      case HIGH_WATERMARK -> result.highWatermark;
      case COMMITTED -> result.lastStableOffset;
    };
  }

  private void records(ReadRequest request, long limit, ReadResult result) {
    long offset = request.readOffset();
    DiskMonitor disk = replica.disk();
    if (offset < limit && disk.isBlocked() && !disk.mayWait()) {
      result.refuse(Errors.KAFKA_STORAGE_ERROR);
      return;
    }
    boolean found =
        request.isolation != ReadRequest.Isolation.COMMITTED
            && readTail(offset, request.maxBytes, limit, result);
    Errors error = found ? Errors.NONE : search(request, limit, result);
    if (error != Errors.NONE) {
      replica.traffic().failedFetchRequests += Traffic.isFailure(error) ? 1 : 0;
      boolean beyond =
          guard.effects().isDiskSound() && request.fetchOffset > replica.offsets().end();
      result.release();
      result.refuse(beyond ? beyondLog(request) : error);
    } else if (result.bytes() > 0) {
      onRecords(request, result.bytes());
    } else {
      result.atEnd = offset >= limit && result.remoteWaitMs == 0 && isSteady(request.replicaId);
      if (offset < limit && isRepair(request)) {
        refuseEmptyRepair(request, result);
      }
    }
  }

  /// A repair gets an empty response only at the log end: its leader may give up the records.
  private static void refuseEmptyRepair(ReadRequest request, ReadResult result) {
    if (result.remoteWaitMs > 0 && request.expired) {
      result.refuse(Errors.REQUEST_TIMED_OUT);
    } else if (result.remoteWaitMs == 0 && !result.more) {
      // Compaction has left no batch after the offset.
      result.refuse(Errors.OFFSET_OUT_OF_RANGE);
    }
  }

  private void onRecords(ReadRequest request, int bytes) {
    if (request.countsTraffic) {
      replica.traffic().onRead(request.replicaId, bytes);
    }
    if (request.replicaId < 0) {
      suspectIfRepeated(request.fetchOffset);
    } else if (isUseless(request)) {
      guard.effects().suspect(request.fetchOffset);
    }
  }

  /// The short path, for readers that keep up: the newest batches, found without a disk call.
  private boolean readTail(long offset, int maxBytes, long limit, ReadResult result) {
    if (offset >= limit || !replica.log().readTail(offset, maxBytes, limit, tail)) {
      return false;
    }
    result.setRecords(tail.file(), tail.position(), tail.length(), true);
    if (result.readOffset >= 0) {
      result.nextOffset = limit;
    }
    return true;
  }

  /// The general path: any segment, local or remote, and transactions.
  private Errors search(ReadRequest request, long limit, ReadResult result) {
    DiskMonitor disk = replica.disk();
    try {
      disk.requireCachedReads(request.cachedOnly);
      Errors error = local(request, request.readOffset(), limit, result);
      if (request.sentOffset >= 0 && result.slice() instanceof FileSlice sent) {
        long next = result.more ? replica.log().offsetAfter(result.readOffset, sent) : limit;
        result.nextOffset = Math.clamp(next, result.readOffset, limit);
      }
      if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE && request.replicaId < 0) {
        disk.requireCachedReads(false);
        return remote(request, limit, result);
      }
      return error;
    } catch (IncompleteSegmentException _) {
      return Errors.KAFKA_STORAGE_ERROR;
    } catch (IOException e) {
      return onFailure(e, result);
    } finally {
      disk.requireCachedReads(false);
    }
  }

  private Errors local(ReadRequest request, long offset, long limit, ReadResult result)
      throws IOException {
    PartitionLog log = replica.log();
    boolean committed = request.isolation == ReadRequest.Isolation.COMMITTED;
    Errors error =
        committed && readTail(offset, request.maxBytes, limit, result)
            ? Errors.NONE
            : log.read(offset, request.maxBytes, limit, request.minOneBatch).match(this, result);
    if (error == Errors.NONE && committed) {
      long end =
          result.more && result.slice() instanceof FileSlice slice
              ? Math.min(limit, log.upperBound(offset, slice))
              : limit;
      result.aborted = result.bytes() == 0 ? List.of() : log.abortedTransactions(offset, end);
    }
    return error;
  }

  private Errors remote(ReadRequest request, long limit, ReadResult result) throws IOException {
    RemoteLog remote = replica.policy().remote().remoteLog(replica.view());
    if (remote == null) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    long localStart = replica.log().localStartOffset();
    boolean committed = request.isolation == ReadRequest.Isolation.COMMITTED;
    switch (remote.read(
        request.readOffset(),
        Math.min(limit, localStart),
        request.maxBytes,
        request.minOneBatch,
        committed ? localStart : 0)) {
      case RemoteRead.Batches batches -> {
        result.setRecords(batches.slice());
        result.more = true;
        if (committed) {
          result.aborted = new ArrayList<>(batches.aborted());
          result.aborted.addAll(
              replica.log().abortedTransactions(request.fetchOffset, batches.endOffset()));
        }
      }
      case RemoteRead.None.LOADING -> result.remoteWaitMs = remote.fetchWaitMs();
      case RemoteRead.None.FULL -> result.more = true;
      case RemoteRead.None.UNAVAILABLE -> {
        return Errors.KAFKA_STORAGE_ERROR;
      }
      case RemoteRead.None.EXHAUSTED -> {
        return local(request, localStart, limit, result);
      }
    }
    return Errors.NONE;
  }

  @Override
  public Errors onData(LogRead.Data data, ReadResult result) {
    result.setRecords(data.slice());
    result.more = data.more();
    return Errors.NONE;
  }

  @Override
  public Errors onEmpty(LogRead.Empty empty, ReadResult result) {
    result.more = empty.more();
    return Errors.NONE;
  }

  @Override
  public Errors onRefused(LogRead.Refused refused, ReadResult result) {
    return refused.error();
  }

  @Override
  public Errors onFailed(LogRead.Failed failed, ReadResult result) {
    return onFailure(failed.cause(), result);
  }

  private Errors onFailure(IOException cause, ReadResult result) {
    if (cause instanceof DiskMonitor.NotCachedException cold) {
      cold.load(guard::afterDiskCall);
      result.release();
      result.more = false;
      result.remoteWaitMs = COLD_WAIT_MS;
      return Errors.NONE;
    }
    guard.effects().failDisk(cause);
    return Errors.KAFKA_STORAGE_ERROR;
  }
}
