package io.millrace.replication.partition;

import io.millrace.log.LogRead;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.tier.RemoteRead;
import io.millrace.replication.limits.ReplicationThrottle;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.replication.state.ReplicaView;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What readers are given: consumers up to the high watermark, followers up to the log end. A
/// follower's fetch offset acknowledges what lies below it.
final class Reads implements LogRead.Cases<ReadAnswer, Errors> {

  /// How long a fetch waits for a cold lookup, even if its client wants no wait.
  private static final int COLD_WAIT_MS = 500;

  private final Partition partition;
  private final Replica replica;
  private @Nullable RepeatedFetches repeats;

  Reads(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
  }

  void read(ReadRequest request, ReadAnswer answer) {
    answer.clear();
    if (!partition.head().onFetchRequest(request)) {
      answer.refuse(Errors.KAFKA_STORAGE_ERROR);
      return;
    }
    Effects effects;
    synchronized (replica) {
      Errors error = check(request);
      if (error == Errors.NONE && request.lastFetchedEpoch >= 0) {
        error = compareEpochs(request, answer);
      }
      if (error != Errors.NONE) {
        partition.comparison().onRefused(request);
        answer.refuse(error);
        return;
      }
      effects = replica.begin();
      if (request.isProgress && answer.diverging == null) {
        noteProgress(request, effects);
      }
      answer.progress = replica.progress();
      answer.highWatermark = replica.highWatermark();
      answer.lastStableOffset = replica.stableOffset();
      answer.logStartOffset = replica.log().logStartOffset();
      replica.traffic().fetchRequests++;
      answer.throttle = throttle(request.replicaId);
      if (request.sentOffset >= 0) {
        answer.readOffset = request.readOffset();
        answer.nextOffset = answer.readOffset;
      }
      if (answer.diverging == null && !request.offsetsOnly && !mustWait(request, answer)) {
        records(request, limit(request, answer), answer);
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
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
      replica.effects().suspect(suspect);
    }
  }

  private Errors check(ReadRequest request) {
    // A leader asks its follower only for what is damaged in its own log.
    boolean repairs = request.replicaId >= 0 && request.replicaId == replica.state().leader();
    Errors error = replica.checkEpoch(request.currentLeaderEpoch, request.leaderOnly && !repairs);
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
    return error;
  }

  /// Whether the reader's last epoch ended in this log as it did in the reader's (KIP-595).
  private Errors compareEpochs(ReadRequest request, ReadAnswer answer) {
    EpochEnd end = replica.endOfEpoch(request.lastFetchedEpoch);
    if (request.replicaId < 0) {
      end = replica.history().endForConsumer(replica.view(), end, request.fetchOffset);
    }
    if (!end.isDefined() || request.fetchOffset < replica.log().logStartOffset()) {
      return request.fetchOffset < replica.log().logStartOffset()
          ? Errors.OFFSET_OUT_OF_RANGE
          : beyondLog(request);
    }
    if (end.epoch() < request.lastFetchedEpoch || end.endOffset() < request.fetchOffset) {
      if (end.endOffset() > replica.log().knownEnd()) {
        // The reader may have just what is damaged here, and must not be told to cut it.
        return Errors.KAFKA_STORAGE_ERROR;
      }
      if (readsCopy(request) && end.endOffset() == replica.log().logEndOffset()) {
        return beyondLog(request);
      }
      answer.diverging = end;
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
    if (replica.log().knownEnd() < replica.log().logEndOffset()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    return replica.leader() == null || replica.host().hearsOfMetadata()
        ? Errors.OFFSET_OUT_OF_RANGE
        : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /// A client may have read more upstream than this log has so far. It must retry.
  private boolean readsCopy(ReadRequest request) {
    return request.replicaId < 0 && replica.copiesUpstream();
  }

  /// A follower that catches up waits while it has paused, or the quota is exceeded.
  private boolean mustWait(ReadRequest request, ReadAnswer answer) {
    if (request.followerPaused && !replica.state().isInSync(request.replicaId)) {
      return true;
    }
    return answer.throttle.applies()
        && !replica.state().isInSync(request.replicaId)
        && answer.throttle.delayNanos() > 0;
  }

  /// @param follower negative for a consumer
  private ReplicationThrottle throttle(int follower) {
    return follower < 0 ? ReplicationThrottle.NONE : replica.leaderThrottle(follower);
  }

  private boolean isAtEnd(ReadRequest request, long limit) {
    LeaderReplica leader = replica.leader();
    return request.readOffset() >= limit
        && (request.replicaId < 0 || (leader != null && leader.isUnaffectedBy(request.replicaId)));
  }

  private boolean isInLog(long offset) {
    return offset >= replica.log().logStartOffset() && offset <= replica.log().logEndOffset();
  }

  private long limit(ReadRequest request, ReadAnswer answer) {
    return switch (request.isolation) {
      case LOG_END -> replica.log().logEndOffset();
      case HIGH_WATERMARK -> answer.highWatermark;
      case COMMITTED -> answer.lastStableOffset;
    };
  }

  private void records(ReadRequest request, long limit, ReadAnswer answer) {
    Errors error;
    DiskMonitor disk = partition.disk();
    boolean hasRecords = request.readOffset() < limit;
    if (hasRecords && disk.isBlocked() && !disk.mayWait()) {
      answer.refuse(Errors.KAFKA_STORAGE_ERROR);
      return;
    }
    try {
      disk.requireCachedReads(request.cachedOnly);
      error = local(request, request.readOffset(), limit, answer);
      FileSlice sent = answer.slice;
      if (sent != null && request.sentOffset >= 0) {
        long next = answer.more ? replica.log().offsetAfter(answer.readOffset, sent) : limit;
        answer.nextOffset = Math.clamp(next, answer.readOffset, limit);
      }
      if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE && request.replicaId < 0) {
        disk.requireCachedReads(false);
        error = remote(request, limit, answer);
      }
    } catch (IncompleteSegmentException _) {
      error = Errors.KAFKA_STORAGE_ERROR;
    } catch (IOException e) {
      error = onFailure(e, answer);
    } finally {
      disk.requireCachedReads(false);
    }
    if (error != Errors.NONE) {
      replica.traffic().failedFetchRequests += Traffic.isFailure(error) ? 1 : 0;
      boolean beyond =
          replica.effects().isDiskSound() && request.fetchOffset > replica.log().logEndOffset();
      answer.release();
      answer.refuse(beyond ? beyondLog(request) : error);
      return;
    }
    if (answer.slice != null && request.countsTraffic) {
      replica.traffic().onRead(request.replicaId, answer.bytes());
    }
    if (answer.slice != null && request.replicaId < 0) {
      suspectIfRepeated(request.fetchOffset);
    } else if (answer.slice != null && isUseless(request)) {
      replica.effects().suspect(request.fetchOffset);
    }
    answer.atEnd = isAtEnd(request, limit);
  }

  private Errors local(ReadRequest request, long offset, long limit, ReadAnswer answer)
      throws IOException {
    Errors error =
        replica
            .log()
            .read(offset, request.maxBytes, limit, request.minOneBatch)
            .match(this, answer);
    if (error == Errors.NONE && request.isolation == ReadRequest.Isolation.COMMITTED) {
      FileSlice slice = answer.slice;
      long end =
          slice != null && answer.more
              ? Math.min(limit, replica.log().upperBound(offset, slice))
              : limit;
      answer.aborted = slice == null ? List.of() : replica.log().abortedTransactions(offset, end);
    }
    return error;
  }

  private Errors remote(ReadRequest request, long limit, ReadAnswer answer) throws IOException {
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
        answer.slice = batches.slice();
        answer.more = true;
        if (committed) {
          answer.aborted = new ArrayList<>(batches.aborted());
          answer.aborted.addAll(
              replica.log().abortedTransactions(request.fetchOffset, batches.endOffset()));
        }
      }
      case RemoteRead.None.LOADING -> answer.remoteWaitMs = remote.fetchWaitMs();
      case RemoteRead.None.FULL -> answer.more = true;
      case RemoteRead.None.UNAVAILABLE -> {
        return Errors.KAFKA_STORAGE_ERROR;
      }
      case RemoteRead.None.EXHAUSTED -> {
        return local(request, localStart, limit, answer);
      }
    }
    return Errors.NONE;
  }

  @Override
  public Errors onData(LogRead.Data data, ReadAnswer answer) {
    answer.slice = data.slice();
    answer.more = data.more();
    return Errors.NONE;
  }

  @Override
  public Errors onEmpty(LogRead.Empty empty, ReadAnswer answer) {
    answer.more = empty.more();
    return Errors.NONE;
  }

  @Override
  public Errors onRefused(LogRead.Refused refused, ReadAnswer answer) {
    return refused.error();
  }

  @Override
  public Errors onFailed(LogRead.Failed failed, ReadAnswer answer) {
    return onFailure(failed.cause(), answer);
  }

  private Errors onFailure(IOException cause, ReadAnswer answer) {
    if (cause instanceof DiskMonitor.NotCachedException cold) {
      cold.load(partition::afterDiskCall);
      answer.release();
      answer.more = false;
      answer.remoteWaitMs = COLD_WAIT_MS;
      return Errors.NONE;
    }
    replica.effects().failDisk(cause);
    return Errors.KAFKA_STORAGE_ERROR;
  }

  PartitionQuery query(
      int currentLeaderEpoch, boolean leaderOnly, PartitionQuery.Question question) {
    PartitionQuery answer = new PartitionQuery();
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      answer.error = replica.checkEpoch(currentLeaderEpoch, true);
      if (!leaderOnly && answer.error == Errors.NOT_LEADER_OR_FOLLOWER && replica.isUsable()) {
        answer.error = Errors.NONE;
      }
      if (answer.error == Errors.NONE) {
        LeaderReplica leader = replica.leader();
        answer.leaderEpoch = replica.state().leaderEpoch();
        answer.highWatermark = replica.highWatermark();
        answer.lastStableOffset = replica.stableOffset();
        answer.leaderEpochStart = leader == null ? -1 : leader.epochStart();
        try {
          question.ask(replica.log(), answer);
        } catch (DamagedBatchException e) {
          // The disk is sound, and so are the other logs on it.
          answer.error = Errors.CORRUPT_MESSAGE;
        } catch (CorruptIndexException | IncompleteSegmentException e) {
          // A worker makes the index anew. Clients take this error for a reason to ask again.
          answer.error = Errors.KAFKA_STORAGE_ERROR;
        } catch (IOException e) {
          effects.failDisk(e);
          answer.error = Errors.KAFKA_STORAGE_ERROR;
        }
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
    return answer;
  }

  List<ReplicaView> replicasHolding(long offset) {
    synchronized (replica) {
      LeaderReplica leader = replica.leader();
      if (leader == null) {
        return List.of();
      }
      List<ReplicaView> views = new ArrayList<>();
      views.add(new ReplicaView(replica.brokerId(), replica.log().logEndOffset(), 0));
      long now = replica.host().nanos();
      for (FollowerProgress follower : leader.followers()) {
        if (replica.state().isInSync(follower.brokerId())
            && follower.logEndOffset() >= offset
            && follower.logStartOffset() <= offset) {
          views.add(
              new ReplicaView(
                  follower.brokerId(),
                  follower.logEndOffset(),
                  follower.nanosSinceCaughtUp(now) / 1_000_000));
        }
      }
      return views;
    }
  }
}
