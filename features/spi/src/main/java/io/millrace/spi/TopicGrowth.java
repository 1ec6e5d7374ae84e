package io.millrace.spi;

import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.group.InitialOffsets.Growth;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.Capability;
import io.millrace.peer.Leaders;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares groups for added partitions. By default, a consumer starts at the end of a partition
/// without a committed offset, and so skips the records from before it has discovered it.
///
/// **Invariant:** before an added partition exists, each group that commits its topic has a
/// committed offset 0 for it, unless its coordinator cannot store that in time. Committing
/// afterwards races with consumers, and a crash loses that step. It is therefore only the fallback,
/// which is no worse than Kafka. Thread-safe.
public final class TopicGrowth {
  public static final String ENABLE = "group.initialize.added.partitions.enable";

  private static final Logger LOG = LoggerFactory.getLogger(TopicGrowth.class);

  /// Enough for an ordinary move of a coordinator.
  private static final int COORDINATOR_WAIT_MS = 2_000;

  /// A returning coordinator must get the offsets before its consumers have rejoined.
  private static final int COORDINATOR_RETRY_MS = 50;

  private static final int WRITE_RETRY_MS = 500;

  /// @param partitions the future count
  public record Target(String topic, int partitions) {}

  private final boolean enabled;
  private final QuorumNode quorum;
  private final EventLoop loop;
  private final InitialOffsetCalls calls;

  /// The runs whose partitions are added without waiting for them. Confined to the loop.
  private final List<Run> deferred = new ArrayList<>();

  private volatile boolean closed;

  public TopicGrowth(
      boolean enabled,
      int nodeId,
      QuorumNode quorum,
      Peers peers,
      GroupCoordinatorHost groups,
      EventLoop loop) {
    this.enabled = enabled;
    this.quorum = quorum;
    this.loop = loop;
    this.calls = new InitialOffsetCalls(nodeId, quorum, peers, groups.initialOffsets(), loop);
  }

  public void register(OperationRegistry registry) {
    calls.register(registry);
  }

  /// False if the setting is off, or with a warning if a node lacks support.
  public boolean checkEnabled() {
    if (!enabled) {
      return false;
    }
    Optional<String> refusal = quorum.refusal(Capability.INITIAL_OFFSETS);
    refusal.ifPresent(
        reason -> LOG.warn("Groups may skip records of added partitions. {}", reason));
    return refusal.isEmpty();
  }

  /// Completes when the partitions may be added, and never fails.
  ///
  /// @param asCopies for a link: an ordinary commit at a mirror would end the copying of its group
  public CompletableFuture<Void> prepare(List<Target> targets, boolean asCopies) {
    var run = new Run(asCopies);
    MetadataImage image = quorum.image();
    for (Target target : targets) {
      int from =
          image.topics().getTopic(target.topic) instanceof TopicImage topic
              ? topic.partitions().size()
              : Integer.MAX_VALUE;
      run.add(new Growth(target.topic, from, target.partitions));
    }
    run.pending.addAll(Leaders.coordinators(image).keySet());
    return Deadlines.run(loop, COORDINATOR_WAIT_MS, run::start)
        .handleAsync(
            (_, _) -> {
              if (!run.pending.isEmpty()) {
                defer(run);
              }
              return null;
            },
            loop);
  }

  /// Runs that wait for the same shards are merged, so an outage accumulates no retries.
  private void defer(Run run) {
    LOG.warn(
        "Adding partitions to {} although partitions {} of {} are unavailable. Their groups get offset 0 when they return, but may skip records of the added partitions. Groups known to be affected: {}",
        run.growths.keySet(),
        run.pending,
        Topic.GROUP_METADATA_TOPIC_NAME,
        run.waitingGroups.values());
    var merged = new Run(run.asCopies);
    merged.pending.addAll(run.pending);
    deferred.add(run);
    for (Run other : deferred) {
      if (other.asCopies == run.asCopies && other.pending.equals(run.pending)) {
        other.growths.values().forEach(merged::add);
        other.done.cancel(false);
      }
    }
    deferred.removeIf(other -> other.done.isDone());
    deferred.add(merged);
    merged.retry();
  }

  /// Retries on the loop until no shard is pending.
  private final class Run {
    final CompletableFuture<Void> done = new CompletableFuture<>();
    final Map<String, Growth> growths = new TreeMap<>();
    final Set<Integer> pending = new TreeSet<>();

    /// A group that reads one of the topics, for each pending shard that is known to have one.
    final Map<Integer, String> waitingGroups = new TreeMap<>();

    final boolean asCopies;

    Run(boolean asCopies) {
      this.asCopies = asCopies;
    }

    void add(Growth growth) {
      growths.merge(growth.topic(), growth, Growth::merge);
    }

    CompletableFuture<Void> start() {
      attempt();
      return done;
    }

    void retry() {
      int delayMs = waitingGroups.isEmpty() ? COORDINATOR_RETRY_MS : WRITE_RETRY_MS;
      loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), this::attempt);
    }

    private void attempt() {
      if (done.isDone() || closed) {
        return;
      }
      Map<Integer, List<Integer>> byLeader = new TreeMap<>();
      Leaders.coordinators(quorum.image())
          .forEach((shard, leader) -> {
            if (leader != Leaders.NONE && pending.contains(shard)) {
              byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(shard);
            }
          });
      var responses =
          byLeader.entrySet().stream()
              .map(it -> calls.commit(it.getKey(), it.getValue(), growths.values(), asCopies))
              .map(call -> call.thenAccept(this::onProgress));
      var _ =
          CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
              .whenComplete((_, _) -> {
                if (pending.isEmpty()) {
                  done.complete(null);
                } else {
                  retry();
                }
              });
    }

    private void onProgress(InitialOffsetCalls.Progress progress) {
      progress.committed().forEach(pending::remove);
      progress.waiting().forEach(it -> waitingGroups.put(it.shard(), it.group()));
      waitingGroups.keySet().retainAll(pending);
    }
  }

  public void close() {
    closed = true;
    calls.close();
  }
}
