package io.millrace.test;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A cluster on free loopback ports, with its data in a temporary directory. Thread-safe.
///
/// With `@RegisterExtension`, a static field gives one cluster per test class and an instance field
/// one per test. Without it, the cluster starts on first use and ends with [#close] or this JVM.
///
/// Nodes are separate processes, so they share neither classes nor a Java version with the
/// application.
public final class MillraceCluster
    implements BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AutoCloseable {

  private final int nodes;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, Integer> topics = new LinkedHashMap<>();
  private @Nullable RunningCluster running;

  /// The outermost JUnit context that uses the cluster; the cluster ends with it.
  private @Nullable ExtensionContext owner;

  private MillraceCluster(int nodes) {
    this.nodes = nodes;
    settings.put("group.initial.rebalance.delay.ms", "0");
    // The data is deleted at the end, and a killed node loses none.
    settings.put("write.caching", "true");
    settings.put("offsets.topic.num.partitions", "3");
    settings.put("transaction.state.log.num.partitions", "3");
  }

  /// Nodes have the ids 1 to `nodes`. From three nodes on, topics have three replicas.
  public static MillraceCluster ofNodes(int nodes) {
    if (nodes < 1) {
      throw new IllegalArgumentException("a cluster needs at least one node, not " + nodes);
    }
    return new MillraceCluster(nodes);
  }

  /// Sets a broker property on every node.
  public synchronized MillraceCluster withSetting(String key, String value) {
    requireNotStarted();
    settings.put(key, value);
    return this;
  }

  /// Creates this topic when the cluster starts.
  public synchronized MillraceCluster withTopic(String name, int partitions) {
    requireNotStarted();
    topics.put(name, partitions);
    return this;
  }

  /// The value for `bootstrap.servers`. Restarting a node does not change it.
  public String bootstrapServers() {
    return started().bootstrapServers();
  }

  /// Kills a node with SIGKILL. Its data is kept.
  public void kill(int node) {
    started().control("kill", node);
  }

  /// Stops a node with a controlled shutdown.
  public void stop(int node) {
    started().control("stop", node);
  }

  /// Stops a node if it is running, starts it, and waits until it serves clients.
  public void restart(int node) {
    started().control("restart", node);
  }

  /// Starts every node that is not running. Unlike [#restart], this works without a quorum.
  public void start() {
    started().start(List.of());
  }

  /// Ends all nodes and deletes their data.
  @Override
  public synchronized void close() {
    RunningCluster cluster = running;
    running = null;
    if (cluster != null) {
      cluster.close();
    }
  }

  private synchronized RunningCluster started() {
    if (running == null) {
      List<String> options = new ArrayList<>(List.of("--nodes=" + nodes));
      settings.forEach((key, value) -> options.add("--set=" + key + "=" + value));
      RunningCluster cluster = new RunningCluster(Distribution.launcher());
      try {
        cluster.start(options);
        topics.forEach(cluster::createTopic);
      } catch (RuntimeException e) {
        cluster.close();
        throw e;
      }
      running = cluster;
    }
    return running;
  }

  private void requireNotStarted() {
    if (running != null) {
      throw new IllegalStateException("the cluster has already started");
    }
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    if (owner == null) {
      owner = context;
    }
    started();
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (context.equals(owner)) {
      owner = null;
      close();
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    beforeAll(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    afterAll(context);
  }
}
