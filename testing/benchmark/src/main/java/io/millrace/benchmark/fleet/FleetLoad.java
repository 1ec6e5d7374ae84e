package io.millrace.benchmark.fleet;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Verdict;
import java.time.Duration;
import java.util.Map;
import java.util.function.DoublePredicate;

/// The generator of `millrace load`, connected to a cluster under test.
public final class FleetLoad implements SteadyLoad {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final LoadRun generator;
  private int reportedSeconds;
  private boolean hasEnded;

  private FleetLoad(LoadRun generator) {
    this.generator = generator;
  }

  /// Waits for the nodes, creates a topic and connects all clients.
  public static FleetLoad connect(BrokerCluster cluster, LoadShape shape, String name) {
    Map<String, Object> settings = cluster.clientSettings();
    // Each timeout closes a connection, and so costs a starting node another TLS handshake.
    settings.put("request.timeout.ms", 5_000);
    try (var topology = new Topology(settings, name)) {
      topology.awaitNodes(cluster.size());
    }
    var generator = new LoadRun(cluster.clientSettings(), shape, name + "-", TIMEOUT);
    try {
      generator.createTopic(cluster.size(), Map.of());
      generator.connect(LoadRun.defaultThreads());
    } catch (RuntimeException e) {
      generator.stop();
      throw e;
    }
    return new FleetLoad(generator);
  }

  LoadRun generator() {
    return generator;
  }

  @Override
  public String topic() {
    return generator.topic();
  }

  @Override
  public String runUntil(double rate, DoublePredicate isLast) {
    reportedSeconds = -1;
    hasEnded = false;
    generator.run(rate, MAX_SECONDS, () -> report(isLast));
    return check();
  }

  private boolean report(DoublePredicate isLast) {
    double[] p99Ms = generator.timeline().latency().values();
    if (reportedSeconds < 0) {
      // The current second may have begun before this step.
      reportedSeconds = p99Ms.length + 1;
    }
    while (!hasEnded && reportedSeconds < p99Ms.length) {
      hasEnded = isLast.test(p99Ms[reportedSeconds++]);
    }
    return hasEnded;
  }

  /// Fails unless every acknowledged record was read once, in order.
  String check() {
    Verdict verdict = generator.verdict();
    if (!verdict.passed()) {
      throw new LoadException(verdict.description());
    }
    return verdict.description();
  }

  @Override
  public void close() {
    try {
      generator.close();
    } catch (CommandFailure e) {
      throw new LoadException(e.message(), e);
    }
  }
}
