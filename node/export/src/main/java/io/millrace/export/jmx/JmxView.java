package io.millrace.export.jmx;

import io.millrace.admin.report.SettingWarning;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.NodeView;
import io.millrace.spi.FeatureInstance;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes a node's metrics as MBeans if JMX is used, and otherwise does nothing.
///
/// One thread collects the metrics: when a client reads old values, and periodically, so that rates
/// advance and MBeans appear. The pauses grow with the cost of a collection.
public final class JmxView implements FeatureInstance {
  private static final Logger LOG = LoggerFactory.getLogger(JmxView.class);

  /// An MBean takes about 1 KiB, so this is an eighth of the heap.
  private static final int MAX_TOPIC_BEANS = (int) (Runtime.getRuntime().maxMemory() >> 13);

  private final boolean used;
  private final List<SettingWarning> exposures;
  private final long startNanos = System.nanoTime();
  private final long startTimeMs = System.currentTimeMillis();
  private volatile @Nullable Thread thread;

  public JmxView(JmxOptions options) {
    used = options.isUsed();
    exposures = options.exposures();
  }

  @Override
  public List<SettingWarning> settingWarnings() {
    return exposures;
  }

  /// Call after the node has started.
  ///
  /// @param version of Kafka's libraries
  public void publish(NodeView node, Supplier<String> version) {
    exposures.forEach(it -> LOG.warn("{}; {}", it.text(), it.remedy()));
    if (used) {
      thread = Thread.ofPlatform().name("jmx").daemon().start(() -> run(node, version.get()));
    }
  }

  private void run(NodeView node, String version) {
    Freshness freshness = new Freshness();
    BeanRegistry registry =
        new BeanRegistry(
            ManagementFactory.getPlatformMBeanServer(),
            MAX_TOPIC_BEANS,
            freshness::beforeRead,
            startNanos);
    CollectionCost previous = CollectionCost.NONE;
    try {
      while (true) {
        long begun = System.nanoTime();
        long busyNanos = update(registry, node, version);
        var cost = new CollectionCost(System.nanoTime() - begun, busyNanos);
        freshness.awaitDemand(cost.freshNanos(previous), cost.periodNanos(previous));
        previous = cost;
      }
    } catch (InterruptedException _) {
      registry.clear();
    }
  }

  /// @return how long it took after the node had responded
  private long update(BeanRegistry registry, NodeView node, String version)
      throws InterruptedException {
    try {
      MetricSource metrics = node.metrics().get();
      var identity =
          new BeanRegistry.Identity(
              node.config().nodeId(),
              node.config().roles().broker(),
              node.clusterId(),
              version,
              startTimeMs);
      long nanos = System.nanoTime();
      registry.update(metrics, identity, nanos, System.currentTimeMillis());
      return System.nanoTime() - nanos;
    } catch (ExecutionException | RuntimeException | OutOfMemoryError e) {
      LOG.error("Cannot update the MBeans", e);
      return 0;
    }
  }

  @Override
  public void close() {
    if (thread instanceof Thread running) {
      running.interrupt();
    }
  }
}
