package io.millrace.replication.fetcher;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.peer.PeerConnection;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the partitions of a [ReplicaFetcher]'s responses: appends records, truncates diverged
/// logs, and backs off after errors. Belongs to the fetcher's loop.
final class PartitionResponses {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionResponses.class);

  /// Nothing is committed until a new leader has its metadata, so the first retries are quick.
  private static final long EARLY_RETRY_NANOS = 3_000_000L;

  private static final int MAX_EARLY_RETRIES = 4;

  private static final int MAX_SKIP_ATTEMPTS = 8;

  /// More records than this in one response are taken for a backlog. Joining frames would discard
  /// the responses in flight.
  private static final int BACKLOG_BYTES = FetchWindow.MIN_REQUEST_BYTES / 2;

  private final FetcherHost host;
  private final EventLoop loop;
  private final ReplicaFetcher fetcher;
  private final LeaderConnection connection;
  private final FetchPipeline pipeline;
  private final DiskWaits diskWaits;
  private final SlowDiskAppends slowAppends;
  final RebuildPacer pacer = new RebuildPacer();

  PartitionResponses(
      FetcherHost host, EventLoop loop, ReplicaFetcher fetcher, LeaderConnection connection) {
    this.host = host;
    this.loop = loop;
    this.fetcher = fetcher;
    this.connection = connection;
    this.pipeline = connection.pipeline();
    this.diskWaits = new DiskWaits(fetcher::delay);
    this.slowAppends = new SlowDiskAppends(host, loop);
  }

  void process(FollowedPartition followed, FetchedPartition fetched, ByteBuffer response) {
    boolean outOfRange =
        fetched.error == Errors.OFFSET_OUT_OF_RANGE
            || fetched.error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE;
    if (followed.continued && (outOfRange || fetched.divergingEpoch >= 0)) {
      // It may refer to an earlier acknowledgement. Only a response about the log end may truncate.
      fetcher.restart(followed);
    } else if (outOfRange) {
      Errors error = fetched.error;
      askLeader(followed, offsets -> offsets.findCut(error));
    } else if (fetched.error != Errors.NONE) {
      handleError(followed, fetched.error);
    } else if (fetched.divergingEpoch >= 0) {
      var leaderEnd = new EpochEnd(fetched.divergingEpoch, fetched.divergingEndOffset);
      truncate(
          followed,
          new CutPoint.Diverged(followed.fetchOffset, followed.lastFetchedEpoch, leaderEnd));
    } else if (maySkipRemoteRecords(followed, fetched)) {
      followed.skipAttempts++;
      askLeader(
          followed,
          offsets ->
              offsets.skipRemoteRecords(() -> {
                followed.skipAttempts = MAX_SKIP_ATTEMPTS;
                fetcher.resume(followed);
                fetcher.maybeFetch(true);
              }));
    } else {
      append(followed, fetched, response);
    }
  }

  /// An empty replica copies only what the object store lacks. If the store does not respond after
  /// a few attempts, it copies the leader's local records instead.
  private static boolean maySkipRemoteRecords(
      FollowedPartition followed, FetchedPartition fetched) {
    return !followed.inSync
        && !followed.continued
        && fetched.recordsLength > 0
        && followed.fetchOffset == followed.logStartOffset
        && followed.skipAttempts < MAX_SKIP_ATTEMPTS
        && followed.partition.remoteLog() instanceof RemoteLog remote
        && remote.skipsRemoteRecords();
  }

  /// All partitions of a response have been processed.
  void afterResponse(Collection<FollowedPartition> fetching) {
    diskWaits.onResponseRead(fetching);
    long pauseNanos = pacer.onResponseRead();
    if (pauseNanos > 0 && !connection.isBackingOff()) {
      connection.backOff(pauseNanos);
    }
  }

  private void handleError(FollowedPartition followed, Errors error) {
    LOG.debug("{}: the leader returned {}", followed.partition, error);
    if (mayLackMetadata(error) && ++followed.earlyFetches <= MAX_EARLY_RETRIES) {
      fetcher.delay(followed, EARLY_RETRY_NANOS);
    } else {
      fetcher.backOff(followed);
    }
  }

  /// After FENCED_LEADER_EPOCH it is this broker that lacks metadata, and a retry would not help.
  private static boolean mayLackMetadata(Errors error) {
    return error == Errors.NOT_LEADER_OR_FOLLOWER
        || error == Errors.UNKNOWN_LEADER_EPOCH
        || error == Errors.UNKNOWN_TOPIC_ID
        || error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }

  private void askLeader(FollowedPartition followed, Consumer<LeaderOffsets> inquiry) {
    PeerConnection leader = connection.peer();
    fetcher.delay(followed);
    if (leader != null) {
      inquiry.accept(
          new LeaderOffsets(
              host,
              loop,
              leader,
              followed,
              point -> truncate(followed, point),
              () -> {
                if (fetcher.isCurrent(followed)) {
                  fetcher.backOff(followed);
                }
              }));
    }
  }

  private void truncate(FollowedPartition followed, CutPoint point) {
    fetcher.delay(followed);
    host.world()
        .workers()
        .execute(() -> {
          followed.partition.rewrites().cut(followed.leaderEpoch, point);
          loop.execute(() -> {
            fetcher.resume(followed);
            fetcher.maybeFetch(true);
          });
        });
  }

  private void append(FollowedPartition followed, FetchedPartition fetched, ByteBuffer response) {
    long offset = fetched.readOffset >= 0 ? fetched.readOffset : followed.fetchOffset;
    if (fetched.recordsLength > 0
        && followed.partition.disk().isSlow()
        && slowAppends.canCopy(fetched.recordsLength)) {
      appendOnWorker(followed, offset, fetched, response);
      return;
    }
    boolean paced = followed.yields && fetched.recordsLength > BACKLOG_BYTES;
    long startNanos = paced ? host.world().clock().nanos() : 0;
    FetchedOutcome outcome =
        followed.partition.following().onFetched(followed.leaderEpoch, offset, fetched, response);
    if (paced && outcome == FetchedOutcome.TAKEN && followed.leaderHighWatermark >= 0) {
      pacer.onAppended(
          host.world().clock().nanos() - startNanos,
          fetched.logEndOffset - offset,
          Math.max(0, fetched.highWatermark - followed.leaderHighWatermark));
    }
    if (fetched.recordsLength > 0) {
      followed.leaderHighWatermark = fetched.highWatermark;
    }
    handleOutcome(followed, offset, outcome, fetched, response);
    if (followed.inSession) {
      followed.mayJoinFrames = fetched.recordsLength <= BACKLOG_BYTES;
      fetcher.maybeJoinFrames(followed, pipeline.receivedNanos());
    }
  }

  private void appendOnWorker(
      FollowedPartition followed, long offset, FetchedPartition fetched, ByteBuffer response) {
    SlowDiskAppends.Completion completion =
        (outcome, copy, records) -> {
          if (fetcher.isCurrent(followed)) {
            fetcher.resume(followed);
            handleOutcome(followed, offset, outcome, copy, records);
            fetcher.maybeFetch(true);
          }
        };
    if (slowAppends.submit(followed, offset, fetched, response, completion)) {
      fetcher.delay(followed);
    } else {
      fetcher.backOff(followed);
    }
  }

  /// Every outcome but `TAKEN` takes the partition out of the session.
  private void handleOutcome(
      FollowedPartition followed,
      long offset,
      FetchedOutcome outcome,
      FetchedPartition fetched,
      ByteBuffer response) {
    fetcher.setFailed(followed, outcome == FetchedOutcome.REFUSED);
    switch (outcome) {
      case TAKEN -> onAppended(followed, fetched);
      case STALE -> fetcher.restart(followed);
      case SPANS_START -> truncate(followed, CutPoint.Within.firstOf(offset, fetched, response));
      case COPY_AGAIN ->
          truncate(followed, new CutPoint.LeaderEndsBelow(offset, fetched.logStartOffset));
      case REFILLS -> truncate(followed, CutPoint.Refill.of(offset, fetched, response));
      case UNLIKE -> truncate(followed, new CutPoint.Unlike(offset));
      case REFUSED -> fetcher.backOff(followed);
      case FAILED -> fetcher.remove(followed);
    }
  }

  private void onAppended(FollowedPartition followed, FetchedPartition fetched) {
    followed.failures = 0;
    followed.earlyFetches = 0;
    followed.caughtUp = fetched.logEndOffset >= fetched.highWatermark;
    followed.throttle.record(fetched.recordsLength);
    if (fetched.recordsLength > 0 || fetched.logStartOffset > followed.logStartOffset) {
      fetcher.onProgress(followed);
    }
    if (fetched.recordsLength == 0) {
      return;
    }
    if (fetched.readOffset >= 0) {
      followed.continued = true;
      if (fetched.logEndOffset != fetched.nextOffset) {
        fetcher.restart(followed);
      } else if (!(followed.throttle.applies() && followed.isCatchingUp())) {
        pipeline.window().onRecords(pipeline.receivedNanos());
      }
    }
    diskWaits.onAppended(followed, fetched.appendWaitNanos);
  }
}
