package io.millrace.config;

import io.millrace.admin.report.SettingWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.metrics.JmxReporter;

/// Names the tools that get no data because a node does not run Kafka's metric reporters.
public final class MetricReporters {
  private static final List<String> KEYS = List.of("metric.reporters", "kafka.metrics.reporters");

  /// @param fragment part of the name of its reporter class
  private record Tool(String fragment, String name, String replacement) {}

  private static final List<Tool> TOOLS =
      List.of(
          new Tool("CruiseControl", "Cruise Control", "`millrace partition balance`"),
          new Tool("ConfluentMetricsReporter", "Confluent Control Center", "the console"),
          new Tool("io.strimzi.", "Strimzi's metrics endpoint", "metrics.listener"),
          new Tool("", "its destination", "metrics.listener, export.otlp.url or JMX"));

  private MetricReporters() {}

  /// One warning per configured reporter, except for Kafka's JMX reporter, whose MBeans exist.
  public static List<SettingWarning> warnings(Map<String, ?> properties) {
    List<SettingWarning> warnings = new ArrayList<>();
    for (String key : KEYS) {
      for (String reporter : Objects.toString(properties.get(key), "").split("[,\\s]+")) {
        if (!reporter.isEmpty() && !reporter.equals(JmxReporter.class.getName())) {
          warnings.add(warning(key, reporter));
        }
      }
    }
    return warnings;
  }

  private static SettingWarning warning(String key, String reporter) {
    Tool tool =
        TOOLS.stream().filter(it -> reporter.contains(it.fragment)).findFirst().orElseThrow();
    return new SettingWarning(
        false,
        "%s in %s is not run, so %s gets no metrics from this node"
            .formatted(reporter, key, tool.name),
        "use %s instead, and remove the reporter: see docs/start/migrate-from-kafka.md#monitoring"
            .formatted(tool.replacement));
  }
}
