package com.yammer.metrics.reporting;

import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import com.yammer.metrics.core.MetricsRegistryListener;

/// Reports nothing to JMX, in the place of Yammer's class of this name. The command's jar is the
/// first of the class path.
///
/// Kafka's controller names its metrics through `KafkaYammerMetrics`, whose initializer starts a
/// reporter. Yammer's would bring up the JVM's platform beans, a tenth of a start (decision 10). If
/// JMX is used, `io.millrace.export.jmx` publishes a node's metrics.
public class JmxReporter extends AbstractReporter implements MetricsRegistryListener {

  public JmxReporter(MetricsRegistry registry) {
    super(registry);
  }

  /// Yammer's `Metrics` calls this when a plug-in first uses it.
  public static void startDefault(MetricsRegistry registry) {}

  /// Yammer's `Metrics` calls this from its shutdown hook.
  public static void shutdownDefault() {}

  public void start() {}

  @Override
  public void shutdown() {}

  @Override
  public void onMetricAdded(MetricName name, Metric metric) {}

  @Override
  public void onMetricRemoved(MetricName name) {}
}
