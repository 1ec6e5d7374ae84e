package io.millrace.coordination.replay;

import io.millrace.coordination.log.CoordinatorLog;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader.LoadSummary;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One shard coming up from its log.
///
/// ```
///  worker | read, scan 1 | read, scan 2 |               | read, scan 3 | ...
///  loop   |              | replay 1, in steps           | replay 2     | ...
/// ```
///
/// Reading blocks and a scan takes long, so both happen on a worker, one window ahead of the
/// replay. The replay changes the shard, so it happens on the shard's loop, in steps short enough
/// that the other shards of that loop go on; the shard answers COORDINATOR_LOAD_IN_PROGRESS
/// meanwhile. Fields belong to the shard's loop, but where said.
///
/// Rules, as Kafka's loader has them:
/// 1. The shard's written and committed offsets follow the replay every 16,384 offsets: a snapshot
///    costs, and so does having none.
/// 2. When the partition is not led here any more, the load fails with NOT_LEADER_OR_FOLLOWER.
///
/// And where it differs from Kafka's:
///
/// 3. What cannot be read may be corrupt, and repaired in a moment, or once the replica is back
///    that has it: it is read again until it can be. After half a minute others may load between.
///    (Kafka's load fails at once, and the shard is served again when the partition has another
///    leader.)
/// 4. It ends once all that was read is committed. A shard shows what lies below the high
///    watermark, and a new leader may know an old one, or none: groups would be told that they have
///    committed nothing, and producers that nobody knows them. So the replay need not ask what is
///    committed. (Kafka's load does not wait.)
/// 5. A later load of the shard ends this one without an answer ([ReplayLoader]).
/// 6. A log whose start moves past the replay is followed there, and an empty log that does not
///    begin at zero leaves the shard at its end, so that the first write is not taken for a gap.
/// 7. The replica may lead later than the metadata says. The load waits for that, since nobody
///    would ask for another.
/// 8. Groups of the newer protocols are replayed last, in their final state ([DeferredGroups]).
/// 9. It waits while the shard would exhaust the heap ([LoadAdmission]).
final class LogReplay {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

  private static final long COMMIT_INTERVAL_OFFSETS = 16_384;
  private static final long RETRY_NANOS = 250_000_000L;
  private static final int RETRIES_BEFORE_REST = 120;
  private static final int RETRIES_PER_REPLACEMENT = 20;
  private static final long REST_NANOS = 5_000_000_000L;
  private static final long LEADER_NANOS = 20_000_000L;

  private final ReplayLoader loader;
  private final TopicPartition shard;
  private final CoordinatorPlayback<CoordinatorRecord> playback;
  private final DeferredGroups groups;
  private final EventLoop loop;
  private final CompletableFuture<LoadSummary> future = new CompletableFuture<>();
  private final long queuedAtMs;

  /// One is being filled by a worker (there is one at a time) while the other one is replayed.
  private LogWindow reading;

  private LogWindow replaying;

  private long startedAtMs;

  /// What is being replayed, and what follows it, once it is there.
  private @Nullable WindowReplay current;

  private @Nullable ScannedWindow ahead;

  /// There is nothing behind what a worker has handed over.
  private boolean allRead;

  private boolean ended;

  /// Where a load goes on that has rested; -1 at the log's start.
  private long resumeAt = -1;

  /// It has let others load, and has no turn.
  private boolean resting;

  /// Raised when a replay fails, which invalidates the window that is being read ahead.
  private int attempt;

  /// Where a failed replay continues.
  private long replayedBelow;

  /// The offset that could not be read; -1 once the replay has passed it.
  private long blockedAt = -1;

  private int retries;
  private long logEndOffset;

  /// How far the shard knows to be.
  private long reached;

  private long records;
  private long bytes;

  LogReplay(
      ReplayLoader loader, TopicPartition shard, CoordinatorPlayback<CoordinatorRecord> playback) {
    this.loader = loader;
    this.shard = shard;
    this.playback = playback;
    this.groups = new DeferredGroups(playback);
    this.loop = loader.loopOf(shard);
    this.reading = new LogWindow(loader.readBytes());
    this.replaying = new LogWindow(loader.readBytes());
    this.queuedAtMs = loader.time().milliseconds();
    this.startedAtMs = queuedAtMs;
  }

  TopicPartition shard() {
    return shard;
  }

  /// Completes on the shard's loop, unless the load is abandoned.
  CompletableFuture<LoadSummary> future() {
    return future;
  }

  /// Ends without an answer. To be called on the shard's loop.
  void abandon() {
    if (resting || loader.withdraw(this)) {
      ended = true;
    } else if (!ended) {
      end();
    }
  }

  /// It has its turn, at first and after each rest.
  void start() {
    loop.execute(() -> {
      if (ended) {
        return;
      }
      CoordinatorLog log = loader.leading(shard);
      if (log == null && resumeAt < 0 && loader.isElected(shard)) {
        restFor(LEADER_NANOS);
      } else if (log == null) {
        fail(notLeading());
      } else if (resumeAt >= 0) {
        readFrom(resumeAt);
      } else if (!loader.fitsHeap(shard)) {
        restFor(RETRY_NANOS);
      } else {
        startedAtMs = loader.time().milliseconds();
        readFrom(log.logStartOffset());
      }
    });
  }

  // ---- on a worker ----

  private void readFrom(long offset) {
    LogWindow into = reading;
    int started = attempt;
    loader
        .workers()
        .execute(() -> {
          Found found = find(offset, into);
          loop.execute(() -> {
            if (started == attempt) {
              onFound(found);
            }
          });
        });
  }

  private Found find(long offset, LogWindow into) {
    if (loader.isClosed()) {
      return new Found.Nothing(
          new CoordinatorNotAvailableException("The coordinator is shutting down."));
    }
    CoordinatorLog log = loader.leading(shard);
    if (log == null) {
      return new Found.Nothing(notLeading());
    }
    try {
      if (!into.fill(log, offset)) {
        return new Found.End(into.nextOffset());
      }
      try {
        return new Found.Window(
            ScannedWindow.of(shard, into.bytes(), into.nextOffset(), log::skips));
      } catch (CorruptRecordException e) {
        long corrupt = ScannedWindow.firstCorrupt(into.bytes(), offset);
        log.suspect(corrupt);
        return new Found.Unreadable(offset, corrupt, e);
      } catch (UnreadableRecordException e) {
        return new Found.Unreadable(offset, e.batchOffset, e);
      }
    } catch (IOException e) {
      log.suspect(into.nextOffset());
      return new Found.Unreadable(
          offset, into.nextOffset(), new KafkaStorageException("Cannot read " + shard, e));
    } catch (KafkaStorageException | CorruptRecordException e) {
      return new Found.Unreadable(offset, into.nextOffset(), e);
    } catch (RuntimeException e) {
      return new Found.Nothing(e);
    }
  }

  /// What a worker brings back.
  private sealed interface Found {
    record Window(ScannedWindow window) implements Found {}

    record End(long offset) implements Found {}

    record Unreadable(long windowOffset, long batchOffset, RuntimeException reason)
        implements Found {}

    record Nothing(RuntimeException reason) implements Found {}
  }

  // ---- on the shard's loop ----

  private void onFound(Found found) {
    if (ended) {
      return;
    }
    switch (found) {
      case Found.Window(var window) -> {
        if (current == null) {
          begin(window);
        } else {
          ahead = window;
        }
      }
      case Found.End(var offset) -> {
        allRead = true;
        logEndOffset = offset;
        if (current == null) {
          finish();
        }
      }
      case Found.Unreadable(var offset, var batchOffset, var reason) ->
          onUnreadable(offset, batchOffset, reason);
      case Found.Nothing(var reason) -> fail(reason);
    }
  }

  private void onUnreadable(long offset, long batchOffset, RuntimeException reason) {
    if (reason instanceof UnreadableRecordException
        && retries % RETRIES_PER_REPLACEMENT == 0
        && loader.leading(shard) instanceof CoordinatorLog log) {
      loader.workers().execute(() -> log.replace(batchOffset));
    }
    setBlockedAt(batchOffset);
    retry(offset, reason);
  }

  private void setBlockedAt(long offset) {
    blockedAt = offset;
    if (loader.leading(shard) instanceof CoordinatorLog log) {
      log.blockedAt(offset);
    }
  }

  /// Discards what was read ahead, and continues at the failed record.
  private void onReplayFailed(UnreadableRecordException failure) {
    attempt++;
    current = null;
    ahead = null;
    allRead = false;
    // A worker may still be filling the old window.
    reading = new LogWindow(loader.readBytes());
    replayedBelow = failure.recordOffset;
    onUnreadable(failure.batchOffset, failure.batchOffset, failure);
  }

  private void retry(long offset, RuntimeException reason) {
    int started = attempt;
    if (++retries > RETRIES_BEFORE_REST && current == null) {
      rest(offset, reason);
    } else {
      loop.schedule(
          RETRY_NANOS,
          () -> {
            if (!ended && started == attempt) {
              readFrom(offset);
            }
          });
    }
  }

  /// Lets others load, and gives the memory back, before it reads there again.
  private void rest(long offset, RuntimeException reason) {
    if (resumeAt != offset) {
      LOG.error(
          "{} cannot be read from offset {}; its groups are unavailable until it is repaired",
          shard,
          blockedAt,
          reason);
    }
    resumeAt = offset;
    restFor(REST_NANOS);
  }

  private void restFor(long nanos) {
    letOthersLoad();
    loop.schedule(
        nanos,
        () -> {
          resting = false;
          if (!ended) {
            loader.onRested(this);
          }
        });
  }

  private void letOthersLoad() {
    resting = true;
    reading = new LogWindow(loader.readBytes());
    replaying = new LogWindow(loader.readBytes());
    loader.onRest();
  }

  private void begin(ScannedWindow window) {
    current =
        new WindowReplay(
            shard, window, replayedBelow, loader.deserializer(), playback, groups, this::onBatch);
    LogWindow free = replaying;
    replaying = reading;
    reading = free;
    readFrom(window.nextOffset());
    loop.execute(this::step);
  }

  private void step() {
    WindowReplay replay = current;
    if (ended || replay == null) {
      return;
    }
    if (loader.leading(shard) == null) {
      fail(notLeading());
      return;
    }
    boolean through;
    try {
      through = replay.step();
    } catch (UnreadableRecordException e) {
      onReplayFailed(e);
      return;
    }
    if (through) {
      onReplayed(replay);
    } else {
      loop.execute(this::step);
    }
  }

  private void onBatch(long nextOffset) {
    if (blockedAt >= 0 && nextOffset > blockedAt) {
      retries = 0;
      setBlockedAt(-1);
    }
    if (nextOffset - reached >= COMMIT_INTERVAL_OFFSETS) {
      // The snapshot at the log end offset must include the deferred groups.
      advanceTo(nextOffset - 1);
    }
  }

  private void onReplayed(WindowReplay replay) {
    records += replay.records();
    bytes += replay.window().sizeInBytes();
    ScannedWindow next = ahead;
    current = null;
    ahead = null;
    if (next != null) {
      begin(next);
    } else if (allRead) {
      finish();
    }
  }

  private void advanceTo(long nextOffset) {
    if (nextOffset > reached) {
      playback.updateLastWrittenOffset(nextOffset);
      playback.updateLastCommittedOffset(nextOffset);
      reached = nextOffset;
    }
  }

  /// The whole log has been read.
  private void finish() {
    if (ended) {
      return;
    }
    setBlockedAt(-1);
    CoordinatorLog log = loader.leading(shard);
    if (log == null) {
      fail(notLeading());
    } else if (!groups.step()) {
      loop.execute(this::finish);
    } else if (log.highWatermark() >= logEndOffset) {
      succeed();
    } else {
      awaitCommit(log);
    }
  }

  /// Others may load meanwhile: with too few replicas in sync, this takes as long as that.
  private void awaitCommit(CoordinatorLog log) {
    letOthersLoad();
    log.awaitCommit(logEndOffset, () -> loop.execute(this::onCommitOrLoss));
  }

  private void onCommitOrLoss() {
    if (ended) {
      return;
    }
    CoordinatorLog log = loader.leading(shard);
    if (log != null && log.highWatermark() >= logEndOffset) {
      succeed();
    } else {
      fail(notLeading());
    }
  }

  private void succeed() {
    advanceTo(logEndOffset);
    end();
    LoadSummary summary =
        new LoadSummary(
            startedAtMs, loader.time().milliseconds(), startedAtMs - queuedAtMs, records, bytes);
    loader.answer(shard, () -> future.complete(summary));
  }

  private void fail(RuntimeException reason) {
    end();
    loader.answer(shard, () -> future.completeExceptionally(reason));
  }

  private void end() {
    ended = true;
    current = null;
    ahead = null;
    loader.onEnd(this, !resting);
  }

  private RuntimeException notLeading() {
    return new NotLeaderOrFollowerException(
        "Stopped loading " + shard + " because this node does not lead it.");
  }
}
