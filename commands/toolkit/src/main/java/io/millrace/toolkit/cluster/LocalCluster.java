package io.millrace.toolkit.cluster;

import io.millrace.toolkit.Console;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// A local cluster for programs: what `millrace cluster` does, without its words. Every method
/// returns when its effect is there. Nodes end with the program.
public final class LocalCluster {
  private static final int TIMEOUT_SECONDS = 60;

  private final Console console;
  private final Path directory;

  private LocalCluster(Console console, Path directory) {
    this.console = console;
    this.directory = directory;
  }

  /// Starts a new cluster of `nodes` in an empty or new directory.
  ///
  /// @param settings `key=value` for every node
  public static LocalCluster start(
      Console console, Path directory, int nodes, List<String> settings) {
    ClusterPlan.requireEmpty(directory);
    ClusterState cluster = ClusterPlan.fresh(directory, Ports.free(nodes));
    for (ClusterNode node : cluster.nodes()) {
      ClusterPlan.write(
          cluster.propertiesFile(node), ClusterPlan.properties(cluster, node, settings));
    }
    cluster.save();
    new Startup(console, TIMEOUT_SECONDS, List.of()).runNew(cluster);
    ClusterState.update(directory, ClusterState::founded);
    return new LocalCluster(console, directory);
  }

  /// The cluster that was started in this directory.
  public static LocalCluster in(Console console, Path directory) {
    return new LocalCluster(console, directory);
  }

  public String bootstrap() {
    return ClusterState.load(directory).bootstrap();
  }

  /// Ends a node by SIGKILL.
  public void kill(int id) throws InterruptedException {
    node(id).process().kill();
  }

  /// Freezes a node by SIGSTOP.
  public void pause(int id) {
    node(id).process().signal("STOP");
  }

  /// Lets a frozen node go on.
  public void resume(int id) {
    node(id).process().signal("CONT");
  }

  /// Starts a node again and waits until it answers; one that still runs is ended cleanly first.
  public void restart(int id) throws InterruptedException {
    Shutdown.run(console, List.of(node(id)), TIMEOUT_SECONDS);
    new Startup(console, TIMEOUT_SECONDS, List.of())
        .run(ClusterState.load(directory), List.of(node(id)));
  }

  /// What each node that answers has counted since it started.
  public List<NodeFigures> figures() {
    return ClusterState.load(directory).nodes().stream()
        .map(NodeFigures::of)
        .filter(Objects::nonNull)
        .toList();
  }

  /// Ends all nodes cleanly and deletes what the cluster made.
  public void stopAndWipe() throws InterruptedException {
    ClusterState cluster = ClusterState.load(directory);
    Shutdown.run(console, cluster.nodes(), TIMEOUT_SECONDS);
    Shutdown.wipe(cluster);
  }

  /// Ends all nodes cleanly; data and output stay.
  public void stop() throws InterruptedException {
    Shutdown.run(console, ClusterState.load(directory).nodes(), TIMEOUT_SECONDS);
  }

  private ClusterNode node(int id) {
    return ClusterState.load(directory).node(id);
  }
}
