package io.millrace.cli.reference;

import static java.util.Map.entry;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.reference.Sections.Section;
import io.millrace.management.metrics.BorrowedMetrics;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Renders the metric families that a node writes.
final class MetricsReference extends MetricSink {
  private static final List<Section> SECTIONS =
      List.of(
          new Section("Cluster links", "millrace_link", "operate/links.md#monitoring"),
          new Section("Queues", "millrace_share", "use/queues.md#operating"),
          new Section(
              "Tiered storage",
              "millrace_tier|.*topicmetrics_(build)?remote",
              "operate/tiered-storage.md#failures"),
          new Section(
              "Consumer groups",
              ".*_consumer|kafka_coordinator",
              "operate/monitoring.md#consumer-lag"),
          new Section(
              "Transactions",
              "kafka_server_transaction",
              "internals/architecture.md#request-paths"),
          new Section("Trash", "millrace_(trash|replica_saved)", "operate/trash.md#disk-space"),
          new Section(
              "Disks and background work",
              "kafka_log_log(manager|cleaner)|millrace_(log|disk|journal|scrub|compaction|flush|retention|producer)",
              "operate/resources.md#background-work"),
          new Section(
              "Replication",
              "kafka_(server_replica|cluster)|millrace_(follower|broker|unreachable)",
              "internals/architecture.md#high-watermark-and-isr"),
          new Section(
              "Topics and partitions",
              "kafka_(topic|log|server_brokertopic)|millrace_partition",
              "operate/monitoring.md#metrics"),
          new Section(
              "Controller and metadata",
              "kafka_(controller|server_raft|server_broker_|server_metadata)|millrace_(quorum|cluster)",
              "operate/configuration.md#several-nodes"),
          new Section("Client state", "millrace_budget", "limits.md#client-state"),
          new Section("Quotas", "kafka_server_quota", "secure/quotas.md"),
          new Section("Certificates", "millrace_certificate", "secure/certificates.md#expiry"),
          new Section("Audit log", "millrace_audit", "secure/audit.md"),
          new Section("Export", "millrace_(export|client_telemetry)", "operate/export.md"),
          new Section(
              "Process",
              "jvm|process|millrace_thread|kafka_(broker|server_kafkaserver)",
              "operate/resources.md"),
          new Section("Requests and connections", "", "operate/monitoring.md#metrics"));

  /// The labels of families that lack samples on an idle single node. The first match applies.
  private static final List<Map.Entry<String, String>> LABELS =
      List.of(
          entry("millrace_budget_owner_used", "budget owner"),
          entry("millrace_certificate_.*", "holder subject serial issuer"),
          entry("millrace_link_state", "link state"),
          entry("millrace_link_.*", "link"),
          entry("millrace_share_limit_reached", "limit"),
          entry("millrace_share_(?!sessions).*", "group topic partition"),
          entry("millrace_consumergroup_warning", "consumergroup topic kind"),
          entry(".*_blocking_producer", "consumergroup topic partition"),
          entry("kafka_consumergroup_members|millrace_consumergroup_.*", "consumergroup"),
          entry("kafka_consumer.*", "consumergroup topic partition"),
          entry("kafka_topic_partitions|.*_brokertopicmetrics_(?!.*conversions).*", "topic"),
          entry("kafka_(topic|log_log|cluster)_.*|millrace_partition_skew", "topic partition"),
          entry("millrace_(follower_max_lag|broker_round_trip_seconds)", "broker"),
          entry("millrace_log_directory_.*", "directory"),
          entry("kafka_server_quota_.*", "resource user clientId"),
          entry("millrace_request_errors_total", "request error"),
          entry("millrace_request_seconds", "request"));

  /// These depend on the operating system, so the page's introduction describes them.
  private static final String LINUX_ONLY = "process_resident_memory_bytes|.*_linux_disk_.*";

  private record Family(String name, MetricSink.Kind kind, String help, List<Labels> samples) {}

  private final List<Family> written = new ArrayList<>();

  MetricsReference() {
    super(Names.STRIMZI);
  }

  @Override
  protected void onFamily(String name, MetricSink.Kind kind, String help) {
    written.add(new Family(name, kind, help, new ArrayList<>()));
  }

  @Override
  protected void onSample(String name, Labels labels, double value) {
    written.getLast().samples().add(labels);
  }

  String markdown() {
    var page = new Sections(SECTIONS, "metric", "type", "labels", "description");
    SortedSet<String> fromKafka = new TreeSet<>();
    for (Family family : written) {
      if (family.help().equals(BorrowedMetrics.HELP)) {
        fromKafka.add("- " + Sections.code(family.name()) + "\n");
      } else if (!family.name().matches(LINUX_ONLY)) {
        page.add(
            family.name(),
            family.kind().name().toLowerCase(Locale.ROOT),
            labels(family).stream().map(Sections::code).collect(joining(", ")),
            family.help());
      }
    }
    return page.markdown()
        + "\n## Kafka's libraries\n\nThese have the same meaning as in Apache Kafka.\n\n"
        + String.join("", fromKafka);
  }

  private static Collection<String> labels(Family family) {
    Set<String> observed = new LinkedHashSet<>();
    for (Labels sample : family.samples()) {
      for (int i = 0; i < sample.size(); i++) {
        observed.add(sample.name(i));
      }
    }
    observed.removeAll(List.of("le", "quantile"));
    for (Map.Entry<String, String> rule : LABELS) {
      if (family.name().matches(rule.getKey())) {
        List<String> declared = List.of(rule.getValue().split(" "));
        assertThat(observed).as("the labels of " + family.name()).isSubsetOf(declared);
        return declared;
      }
    }
    assertThat(family.samples()).as("add %s to LABELS", family.name()).isNotEmpty();
    return observed;
  }
}
