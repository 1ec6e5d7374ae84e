package io.millrace.cli.node;

import io.millrace.cli.logging.ProcessLoggers;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.ModuleKeys;
import io.millrace.config.NodeConfig;
import io.millrace.server.NodeStartException;
import io.millrace.server.NodeView;
import io.millrace.server.ThreadLabel;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.wire.BatchFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the JVM compile the produce, replication, fetch and commit paths while a broker waits for
/// its leaderships. It runs a fixed load on a [WarmUpCluster], in the steps that [WarmUpRule]
/// allows.
final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /// The cluster and its clients need about 40 MB.
  private static final long MIN_HEAP_BYTES = 400L << 20;

  /// Each round has a new topic, connections, producer ids and group.
  private static final int ROUNDS = 4;

  /// With all rounds, more requests than C2's threshold in `jvm.options`.
  private static final int STEPS_PER_ROUND = 20;

  private static final int RATE = 2_000;
  private static final Duration STEP = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final LoadShape SHAPE =
      new LoadShape(100, 16, 32, BatchFormat.single(500), 2, 200);

  private final NodeView node;
  private final WarmUpRule rule;
  private final IdleCores idleCores = new IdleCores();
  private final long startNanos = System.nanoTime();
  private int steps;

  private WarmUp(NodeView node) {
    this.node = node;
    this.rule = new WarmUpRule(node.config().nodeId());
  }

  /// Returns at once. Call it when the node is ready.
  static void start(NodeView node) {
    if (isPossible(node.config())) {
      Thread.ofPlatform().name("warm-up").daemon().start(new WarmUp(node)::run);
    }
  }

  /// A JVM that is limited to C1, as in many tests, calls itself an emulated client.
  private static boolean isPossible(NodeConfig config) {
    return config.roles().broker()
        && !System.getProperty("java.vm.info", "").contains("emulated-client")
        && Runtime.getRuntime().maxMemory() >= MIN_HEAP_BYTES;
  }

  private boolean isEnabled() {
    return new AbstractConfig(ModuleKeys.DEFINITIONS, node.config().properties(), false)
        .getBoolean(ModuleKeys.WARM_UP);
  }

  private void run() {
    try {
      if (awaitStep() && isEnabled()) {
        ThreadLabel.setForThisThread("warm-up");
        try (var _ = ProcessLoggers.ofThisProcess().muteThisThread();
            var cluster = new WarmUpCluster(node.config())) {
          while (!cluster.isComplete() && awaitStep()) {
            cluster.startBroker();
          }
          if (cluster.isComplete()) {
            load(cluster.clientConfig());
          }
        }
      }
      LOG.debug("The warm-up has ended after {} of {} steps", steps, ROUNDS * STEPS_PER_ROUND);
    } catch (IOException | InvalidConfiguration | NodeStartException | RuntimeException e) {
      if (isShuttingDown()) {
        return; // Its directory has been deleted.
      }
      LOG.warn(
          "The warm-up failed, so the first requests may be slow ({}=false disables it): {}",
          ModuleKeys.WARM_UP,
          e.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void load(Map<String, Object> clientConfig) throws InterruptedException {
    for (int round = 0; round < ROUNDS && awaitStep(); round++) {
      try (var load = new LoadRun(clientConfig, SHAPE, "warm-up-", TIMEOUT)) {
        load.createTopic(WarmUpCluster.BROKERS, Map.of());
        load.connect(1);
        for (int step = 0; step < STEPS_PER_ROUND && awaitStep(); step++) {
          load.run(RATE, STEP.toMillis() / 1e3);
          steps++;
        }
      }
    }
  }

  /// @return false if the warm-up is over
  private boolean awaitStep() throws InterruptedException {
    while (true) {
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      WarmUpRule.Decision decision = rule.decide(node.image(), elapsed, idleCores);
      if (decision != WarmUpRule.Decision.WAIT) {
        return decision == WarmUpRule.Decision.RUN;
      }
      Thread.sleep(STEP);
    }
  }

  /// The JVM reveals that only by refusing changes to its hooks.
  private static boolean isShuttingDown() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException _) {
      return true;
    }
  }
}
