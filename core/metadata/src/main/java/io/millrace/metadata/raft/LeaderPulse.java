package io.millrace.metadata.raft;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.RaftUtil;
import org.jspecify.annotations.Nullable;

/// Answers followers while the leader waits for its disk.
///
/// The raft client syncs what it appends before it does anything else, and a disk that is busy with
/// the records of a loaded broker takes seconds for that now and then. Meanwhile the client answers
/// nobody, and to its followers that is what a dead leader looks like: they would elect another,
/// over and over on busy machines. So a Fetch that has waited for long while the leader is in the
/// midst of a sync is answered from another loop, with what a leader says that has nothing new.
///
/// That is safe, because it is an answer that the leader could have sent before it began to sync:
/// it commits nothing, and who has gone on to another epoch passes it over. A sync that lasts
/// longer than [#MOST_SILENCES] fetch timeouts is no busy disk but a broken one: then the others
/// elect. So they do after [#MAX_BACKLOG_NANOS] of slow syncs without a pause, because every
/// request to the controller times out meanwhile.
///
/// The client answers such a Fetch, too, when it comes to it; nobody hears that.
final class LeaderPulse {

  private static final int MOST_SILENCES = 3;
  private static final long AGAIN_NANOS = 50_000_000L;
  private static final long MAX_BACKLOG_NANOS = 30_000_000_000L;

  /// What the leader waits for.
  ///
  /// @param epoch in which this node leads
  /// @param backlogSinceNanos the start of the slow syncs that directly precede this one
  private record Sync(int epoch, long sinceNanos, long backlogSinceNanos) {}

  private final EventLoop raft;
  private final EventLoop timers;
  private final Clock clock;
  private final int nodeId;
  private final Endpoints endpoints;
  private final long patienceNanos;
  private final long longestNanos;
  private volatile @Nullable Sync sync;

  /// The last finished sync, if it was slow. Loop `raft`.
  private @Nullable Sync lastSlow;

  private long lastEndNanos;

  /// @param raft the client's loop
  /// @param timers a loop that waits for no sync
  /// @param endpoints of this node's controller listeners
  LeaderPulse(
      EventLoop raft,
      EventLoop timers,
      Clock clock,
      int nodeId,
      Endpoints endpoints,
      QuorumTimings timings) {
    this.raft = raft;
    this.timers = timers;
    this.clock = clock;
    this.nodeId = nodeId;
    this.endpoints = endpoints;
    // Later than the client parks a Fetch, earlier than the follower gives it up.
    int parkedMs = timings.fetchMaxWaitMs();
    this.patienceNanos = (parkedMs + (timings.requestTimeoutMs() - parkedMs) / 3) * 1_000_000L;
    this.longestNanos = MOST_SILENCES * timings.config().fetchTimeoutMs() * 1_000_000L;
  }

  /// This node leads in that epoch and begins to sync what it has appended. Loop `raft`.
  void onSync(int epoch) {
    long now = clock.nanos();
    Sync previous = sync == null && now - lastEndNanos < patienceNanos ? lastSlow : sync;
    Sync begun =
        new Sync(
            epoch,
            now,
            previous != null && previous.epoch() == epoch ? previous.backlogSinceNanos() : now);
    sync = begun;
    raft.execute(() -> {
      if (begun.equals(sync)) {
        sync = null;
        lastEndNanos = clock.nanos();
        lastSlow = lastEndNanos - now >= patienceNanos ? begun : null;
      }
    });
  }

  /// Watches over a request until it is answered. Any thread.
  ///
  /// @param answer called once, on the loop `timers`
  /// @return takes the client's answer, on any thread
  Consumer<ApiMessage> watch(
      ListenerName listener, short version, FetchRequestData request, Consumer<ApiMessage> answer) {
    Fetch fetch = new Fetch(listener, version, request, answer);
    onTimers(fetch::begin);
    return response -> onTimers(() -> fetch.answer(response));
  }

  private void onTimers(Runnable step) {
    if (timers.inLoop()) {
      step.run();
    } else {
      timers.execute(step);
    }
  }

  /// Owned by the loop `timers`.
  private final class Fetch {

    private final ListenerName listener;
    private final short version;
    private final FetchRequestData request;
    private final Consumer<ApiMessage> onAnswer;
    private long sinceNanos;
    private boolean answered;
    private @Nullable Timer timer;

    private Fetch(
        ListenerName listener,
        short version,
        FetchRequestData request,
        Consumer<ApiMessage> onAnswer) {
      this.listener = listener;
      this.version = version;
      this.request = request;
      this.onAnswer = onAnswer;
    }

    private void begin() {
      sinceNanos = clock.nanos();
      timer = timers.schedule(patienceNanos, this::look);
    }

    private void answer(ApiMessage response) {
      if (!answered) {
        answered = true;
        if (timer != null) {
          timer.cancel();
        }
        onAnswer.accept(response);
      }
    }

    private void look() {
      long now = clock.nanos();
      Sync under = sync;
      // In the virtual world, a sync after a hanging write begins in the future.
      if (under != null
          && follows(under.epoch())
          && now >= under.sinceNanos()
          && now - under.sinceNanos() < longestNanos
          && under.sinceNanos() - under.backlogSinceNanos() < MAX_BACKLOG_NANOS) {
        answer(nothingNew(under.epoch()));
      } else if (now - sinceNanos < longestNanos) {
        timer = timers.schedule(AGAIN_NANOS, this::look);
      }
    }

    /// Whoever does not know this leader yet waits for what the client says.
    private boolean follows(int epoch) {
      return request.topics().size() == 1
          && request.topics().getFirst().partitions().size() == 1
          && request.topics().getFirst().partitions().getFirst().currentLeaderEpoch() == epoch;
    }

    private ApiMessage nothingNew(int epoch) {
      return RaftUtil.singletonFetchResponse(
          listener,
          version,
          MetadataLog.PARTITION,
          Uuid.METADATA_TOPIC_ID,
          Errors.NONE,
          nodeId,
          endpoints,
          partition -> {
            partition.setRecords(MemoryRecords.EMPTY).setHighWatermark(-1).setLogStartOffset(-1);
            partition.currentLeader().setLeaderId(nodeId).setLeaderEpoch(epoch);
          });
    }
  }
}
