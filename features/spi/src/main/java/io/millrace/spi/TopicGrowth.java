package io.millrace.spi;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.group.InitialOffsets;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.peer.Leaders;
import io.millrace.metadata.peer.Peers;
import io.millrace.runtime.Backoff;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.BrokerFanOut;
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
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares groups for added partitions. By default, a consumer starts at the end of a partition
/// without a committed offset, and so skips the records from before it has discovered it.
///
/// **Invariant:** before an added partition exists, each group that was reading its topic has a
/// committed offset 0 for it. Committing afterwards would race with consumers, and a crash could
/// lose that step. Thread-safe.
public final class TopicGrowth {
  public static final String ENABLE = "group.initialize.added.partitions.enable";

  private static final Logger LOG = LoggerFactory.getLogger(TopicGrowth.class);
  private static final int CALL_TIMEOUT_MS = 3_000;
  private static final Backoff BACKOFF = new Backoff(20, 500);

  /// @param partitions the future count
  public record Target(String topic, int partitions) {}

  record Commit(List<Target> targets, boolean asCopies, List<Integer> shards) {}

  /// Returns the shards that have committed.
  private static final Operation<Commit, List<Integer>> COMMIT =
      Operation.internal("groups/initial-offsets", Commit.class, new TypeReference<>() {});

  private final boolean enabled;
  private final QuorumNode quorum;
  private final GroupCoordinatorHost groups;
  private final EventLoop loop;
  private final BrokerFanOut brokers;

  public TopicGrowth(
      boolean enabled,
      int nodeId,
      QuorumNode quorum,
      Peers peers,
      GroupCoordinatorHost groups,
      EventLoop loop) {
    this.enabled = enabled;
    this.quorum = quorum;
    this.groups = groups;
    this.loop = loop;
    this.brokers = new BrokerFanOut(nodeId, quorum::image, peers, loop, CALL_TIMEOUT_MS);
  }

  public void register(OperationRegistry registry) {
    registry.read(COMMIT, (_, request) -> commitHere(request));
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

  /// Completes when every partition of the offsets topic has committed the initial offsets.
  ///
  /// @param asCopies for a link: an ordinary commit at a mirror would end the copying of its group
  public CompletableFuture<Void> prepare(List<Target> targets, boolean asCopies, int timeoutMs) {
    var run = new Run(targets, asCopies);
    return Deadlines.run(loop, timeoutMs, run::start)
        .exceptionally(failure -> {
          run.done.cancel(false);
          throw new CoordinatorNotAvailableException(
              "No partitions were added, because groups could skip their first records: the coordinators for partitions %s of %s are unavailable."
                  .formatted(run.pending, Topic.GROUP_METADATA_TOPIC_NAME),
              failure);
        });
  }

  /// Retries on the loop until no shard is pending.
  private final class Run {
    final CompletableFuture<Void> done = new CompletableFuture<>();
    final Set<Integer> pending = new TreeSet<>();
    private final List<Target> targets;
    private final boolean asCopies;

    Run(List<Target> targets, boolean asCopies) {
      this.targets = targets;
      this.asCopies = asCopies;
    }

    CompletableFuture<Void> start() {
      pending.addAll(Leaders.coordinators(quorum.image()).keySet());
      attempt(0);
      return done;
    }

    private void attempt(int retries) {
      Map<Integer, List<Integer>> byLeader = new TreeMap<>();
      Leaders.coordinators(quorum.image())
          .forEach((shard, leader) -> {
            if (leader != Leaders.NONE && pending.contains(shard)) {
              byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(shard);
            }
          });
      var calls =
          byLeader.entrySet().stream()
              .map(it -> call(it.getKey(), new Commit(targets, asCopies, it.getValue())))
              .map(call -> call.thenAccept(pending::removeAll));
      var _ =
          CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
              .whenComplete((_, _) -> {
                if (pending.isEmpty()) {
                  done.complete(null);
                } else if (!done.isDone()) {
                  loop.schedule(BACKOFF.delayNanos(retries), () -> attempt(retries + 1));
                }
              });
    }
  }

  private CompletableFuture<List<Integer>> call(int broker, Commit request) {
    return Deadlines.run(
        loop,
        CALL_TIMEOUT_MS,
        () -> brokers.isSelf(broker) ? commitHere(request) : brokers.call(broker, COMMIT, request));
  }

  private CompletableFuture<List<Integer>> commitHere(Commit request) {
    InitialOffsets offsets =
        groups.initialOffsets(
            request.targets.stream()
                .collect(Collectors.toMap(Target::topic, Target::partitions, Math::max)),
            request.asCopies);
    Set<Integer> committed = new ConcurrentSkipListSet<>();
    return CompletableFuture.allOf(
            request.shards.stream()
                .distinct()
                .filter(Leaders.coordinators(quorum.image())::containsKey)
                .map(shard -> offsets.commit(shard).thenRun(() -> committed.add(shard)))
                .toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> List.copyOf(committed));
  }

  public void close() {
    brokers.close();
  }
}
