package io.millrace.toolkit.reassign;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/// Carries out new replica lists: throttled if wanted, then the request, then the wait, then the
/// preferred leaders.
public final class Reassignment {
  private static final int POLL_MS = 300;
  private static final int REPORT_TIMEOUT_MS = 10_000;

  private final Admin admin;
  private final Consumer<String> progress;
  private final Consumer<String> warn;

  /// @param progress gets a line that says how far it is, now and then
  /// @param warn gets a line that the user must see
  public Reassignment(Admin admin, Consumer<String> progress, Consumer<String> warn) {
    this.warn = warn;
    this.admin = admin;
    this.progress = progress;
  }

  /// What an execution came to.
  ///
  /// @param pending partitions that still copy, where nobody wanted to wait
  /// @param outdated partitions whose replication factor is another one by now
  public record Outcome(int partitions, int pending, List<TopicPartition> outdated) {}

  /// Gives partitions their new replicas.
  ///
  /// @param current the replicas now
  /// @param target the replicas wanted
  /// @param throttle bytes per second and broker, or negative for no limit
  /// @param mayChangeFactor whether they may be more or fewer; else such partitions keep theirs
  public Outcome run(
      Map<TopicPartition, List<Integer>> current,
      Map<TopicPartition, List<Integer>> target,
      long throttle,
      boolean noWait,
      boolean mayChangeFactor) {
    if (target.isEmpty()) {
      return new Outcome(0, 0, List.of());
    }
    Throttle limit =
        throttle < 0 ? Throttle.NONE : Throttle.set(admin, throttle, current, target, warn);
    Map<TopicPartition, Optional<NewPartitionReassignment>> wanted = new LinkedHashMap<>();
    target.forEach((partition, replicas) ->
        wanted.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
    List<String> refused = new ArrayList<>();
    List<TopicPartition> outdated = submit(wanted, mayChangeFactor, refused);
    if (!refused.isEmpty() || !outdated.isEmpty()) {
      limit.withdraw().run();
    }
    failIfAny(refused, wanted.size());
    wanted.keySet().removeAll(outdated);
    if (noWait) {
      return new Outcome(wanted.size(), running(admin, wanted.keySet()).size(), outdated);
    }
    await(wanted.keySet());
    limit.finish().run();
    electPreferred(wanted.keySet());
    return new Outcome(wanted.size(), 0, outdated);
  }

  /// Cancels what runs of these partitions, and removes their throttles, also of completed moves.
  ///
  /// @return what was cancelled
  public static Set<TopicPartition> cancel(Admin admin, Collection<TopicPartition> partitions) {
    Map<TopicPartition, PartitionReassignment> running = running(admin, partitions);
    Map<TopicPartition, Optional<NewPartitionReassignment>> none = new LinkedHashMap<>();
    running.keySet().forEach(partition -> none.put(partition, Optional.empty()));
    List<String> refused = new ArrayList<>();
    if (!none.isEmpty()) {
      new Reassignment(admin, _ -> {}, _ -> {}).submit(none, true, refused);
    }
    KafkaThrottles.removeEnded(admin, partitions);
    failIfAny(refused, none.size());
    return running.keySet();
  }

  /// @param refused receives the messages of all other refusals
  /// @return what was refused for its replication factor
  private List<TopicPartition> submit(
      Map<TopicPartition, Optional<NewPartitionReassignment>> wanted,
      boolean mayChangeFactor,
      List<String> refused) {
    List<TopicPartition> outdated = new ArrayList<>();
    var options =
        new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(mayChangeFactor);
    admin
        .alterPartitionReassignments(wanted, options)
        .values()
        .forEach((partition, future) -> {
          try {
            Failures.await(partition.toString(), future);
          } catch (CommandFailure e) {
            if (e.getCause() instanceof InvalidReplicationFactorException) {
              outdated.add(partition);
            } else {
              refused.add(e.message());
            }
          }
        });
    return outdated;
  }

  private static void failIfAny(List<String> refused, int requested) {
    if (!refused.isEmpty()) {
      throw CommandFailure.failed(
          String.join("\n", refused),
          refused.size() < requested
              ? "the other partitions were accepted; see: millrace partition status"
              : "");
    }
  }

  private void await(Set<TopicPartition> partitions) {
    var management = new ManagementClient(admin, REPORT_TIMEOUT_MS);
    var paused =
        new PausedCopies(() -> management.read(MetadataStatus.OPERATION, new NoParameters()), warn);
    while (true) {
      Collection<PartitionReassignment> pending = running(admin, partitions).values();
      int left = pending.size();
      if (left == 0) {
        return;
      }
      progress.accept(
          "copying: " + (partitions.size() - left) + " of " + partitions.size() + " partitions");
      paused.poll(partitions);
      if (anyCanProceed(pending)) {
        pause();
      } else if (Deadline.current().remaining().filter(Duration::isNegative).isPresent()) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE,
            "timed out: " + left + " reassignments wait for a broker that is down",
            "they continue when it returns; see: millrace partition status");
      } else {
        sleep(POLL_MS, "the reassignment continues");
      }
    }
  }

  private boolean anyCanProceed(Collection<PartitionReassignment> pending) {
    List<Integer> alive =
        Failures.await("brokers", admin.describeCluster().nodes()).stream().map(Node::id).toList();
    return pending.stream()
        .anyMatch(each -> alive.containsAll(awaitedReplicas(each)) && hasSource(each, alive));
  }

  private static boolean hasSource(PartitionReassignment move, List<Integer> alive) {
    return move.replicas().stream()
        .anyMatch(id -> alive.contains(id) && !move.addingReplicas().contains(id));
  }

  /// The controller lowers a replication factor only once all remaining replicas are in sync.
  private static List<Integer> awaitedReplicas(PartitionReassignment move) {
    return move.removingReplicas().size() > move.addingReplicas().size()
        ? move.replicas().stream().filter(id -> !move.removingReplicas().contains(id)).toList()
        : move.addingReplicas();
  }

  /// Waits a moment for the cluster, which copies meanwhile.
  public static void pause() {
    pause(POLL_MS, "the reassignment continues");
  }

  /// @param leaves what an interruption leaves behind, in words
  public static void pause(long ms, String leaves) {
    Deadline.current().renew(); // The cluster has responded to the previous poll.
    try (var _ = Deadline.current().pause()) {
      sleep(ms, leaves);
    }
  }

  private static void sleep(long ms, String leaves) {
    try {
      TimeUnit.MILLISECONDS.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted", leaves, e);
    }
  }

  /// The reassignments that run, as the controller shows them.
  static Map<TopicPartition, PartitionReassignment> running(Admin admin) {
    return Failures.await("reassignments", admin.listPartitionReassignments().reassignments());
  }

  /// The same, of these partitions.
  static Map<TopicPartition, PartitionReassignment> running(
      Admin admin, Collection<TopicPartition> partitions) {
    Map<TopicPartition, PartitionReassignment> running = new LinkedHashMap<>(running(admin));
    running.keySet().retainAll(Set.copyOf(partitions));
    return running;
  }

  /// Makes the first replica the leader where it can be. What cannot be now (the replica is not in
  /// sync yet) the controller does by itself later.
  public void electPreferred(Set<TopicPartition> partitions) {
    if (partitions.isEmpty()) {
      return;
    }
    progress.accept("electing the preferred leaders");
    Failures.await("leaders", admin.electLeaders(ElectionType.PREFERRED, partitions).partitions());
  }
}
