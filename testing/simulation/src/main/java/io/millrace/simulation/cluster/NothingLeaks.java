package io.millrace.simulation.cluster;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.virtual.Holdings;
import io.millrace.virtual.Holdings.HeldFile;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// At rest nothing leaks. Judged when all clients are gone, and twice, as what grows while nothing
/// happens is a leak, too:
///
/// - no connection to a client is left, and hardly more to another node than its fetchers, raft and
///   the reports need. Some more are no leak: a machine without power leaves the ends of its
///   connections behind;
/// - no produce waits, and at a partition only followers' fetches;
/// - no slice of a file is held, and no file is open twice, or was deleted;
/// - timers do not become more.
public final class NothingLeaks {

  /// Between two nodes, without those of fetchers. Raft, heartbeats, clock checks, coordinators,
  /// the tier catalog and each kind of management request keep their own in each direction.
  private static final int MAX_OTHER_CONNECTIONS = 38;

  /// In both directions, for partitions that are synced or not, and in sync or catching up.
  private static final int CONNECTIONS_PER_FETCHER = 8;

  private static final int MOST_WATCHERS_A_FOLLOWER = 3;

  /// One more or less is due at any moment.
  private static final int EVENTS_AT_ANY_MOMENT = 16;

  private final List<SimulatedNode> nodes;
  private final Map<String, Holdings> before = new LinkedHashMap<>();

  private NothingLeaks(List<SimulatedNode> nodes) {
    this.nodes = nodes;
    nodes.forEach(node -> before.put(node.name(), node.machine().holdings()));
  }

  /// Remembers what the nodes hold, a while after the last client has gone.
  public static NothingLeaks since(List<SimulatedNode> nodes) {
    return new NothingLeaks(nodes);
  }

  /// Compares, a while later.
  public void check() {
    for (SimulatedNode node : nodes) {
      Holdings now = node.machine().holdings();
      checkConnections(node, now);
      checkFiles(node, now);
      checkGrowth(node, before.getOrDefault(node.name(), now), now);
      NodeAssembly assembly = node.assembly();
      if (assembly != null) {
        assembly.hosted().partitions().forEach(partition -> checkWaiting(node, partition));
      }
    }
  }

  /// Whether [#check] would pass now.
  public boolean holds() {
    try {
      check();
      return true;
    } catch (InvariantBroken _) {
      return false;
    }
  }

  private void checkConnections(SimulatedNode node, Holdings now) {
    int fetchers = nodes.stream().mapToInt(SimulatedNode::replicaFetchers).max().orElseThrow();
    int limit = MAX_OTHER_CONNECTIONS + CONNECTIONS_PER_FETCHER * fetchers;
    now.connections()
        .forEach((peer, count) -> {
          if (peer.equals(SimulatedCluster.CLIENTS) || count > limit) {
            throw leak(node, count + " connections with " + peer);
          }
        });
  }

  private static void checkFiles(SimulatedNode node, Holdings now) {
    Set<Path> open = new HashSet<>();
    for (HeldFile file : now.files()) {
      if (file.references() > 1 || !file.exists() || !open.add(file.path())) {
        throw leak(node, file.toString());
      }
    }
  }

  /// Whether the timers would pass [#check] now.
  public boolean timersHold() {
    return nodes.stream()
        .noneMatch(node ->
            before.get(node.name()) instanceof Holdings earlier
                && hasMoreTimers(earlier, node.machine().holdings()));
  }

  private static boolean hasMoreTimers(Holdings before, Holdings now) {
    return now.events() > before.events() + EVENTS_AT_ANY_MOMENT;
  }

  private static void checkGrowth(SimulatedNode node, Holdings before, Holdings now) {
    if (hasMoreTimers(before, now)) {
      throw leak(node, before.events() + " timers have become " + now.events());
    }
  }

  private static void checkWaiting(SimulatedNode node, Partition partition) {
    if (partition.waitingForAck() > 0) {
      throw leak(node, partition.waitingForAck() + " produce requests wait at " + partition);
    }
    int most = MOST_WATCHERS_A_FOLLOWER * partition.status().replicas();
    if (partition.watchers().waitingRequests() > most) {
      throw leak(node, partition.watchers().waitingRequests() + " watch " + partition);
    }
  }

  private static InvariantBroken leak(SimulatedNode node, String what) {
    return new InvariantBroken(NothingLeaks.class, node.name() + ": " + what);
  }
}
