package io.millrace.cli.reference;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.export.jmx.BeanRegistry;
import io.millrace.management.metrics.MetricDetails;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;

/// Renders the MBeans of a node, and those in `queried-mbeans.txt` that it lacks.
final class JmxReference {
  private static final Map<String, String> SOURCES =
      Map.of("S", "Strimzi", "D", "Datadog", "K", "Kafka's manual", "-", "none");

  /// The entries `TYPE NAME` and `TYPE @ATTRIBUTE`, as in the list.
  private final SortedSet<String> present = new TreeSet<>();

  JmxReference(MetricSource node) throws JMException {
    add(node);
    add(JmxReference::writeAFollowerAndQuotas);
  }

  /// An idle single node has neither.
  private static void writeAFollowerAndQuotas(MetricSink out) {
    var id = new TopicPartition("topic", 0);
    ((MetricDetails) out)
        .onReplica(
            new PartitionStatus(
                id,
                false,
                2,
                false,
                2,
                2,
                1,
                false,
                false,
                0,
                0,
                0,
                0,
                0,
                -1,
                1,
                0,
                -1,
                TrafficTotals.NONE,
                Map.of(),
                0));
    Map.of(
            "byte_rate", "Produce Fetch",
            "request_time", "Request",
            "tokens", "ControllerMutation",
            "throttle_time", "Produce Fetch Request ControllerMutation")
        .forEach((name, resources) -> {
          out.family("kafka_server_quota_" + name, MetricSink.Kind.GAUGE, "");
          Stream.of(resources.split(" ")).forEach(it -> out.sample(0, "resource", it));
        });
  }

  private void add(MetricSource metrics) throws JMException {
    MBeanServer server = MBeanServerFactory.newMBeanServer();
    new BeanRegistry(server, 1_000, () -> {}, 0)
        .update(metrics, new BeanRegistry.Identity(1, true, "id", "version", 0), 1, 0);
    for (ObjectName bean : server.queryNames(new ObjectName("kafka.*:*"), null)) {
      String[] parts = bean.toString().split(",name=");
      String type = bean.getDomain() + ":type=" + bean.getKeyProperty("type");
      if (parts.length > 1) {
        present.add(type + " " + parts[1]);
        present.add(type + " " + bean.getKeyProperty("name"));
      } else {
        for (MBeanAttributeInfo attribute : server.getMBeanInfo(bean).getAttributes()) {
          present.add(type + " @" + attribute.getName());
        }
      }
    }
  }

  /// @param metrics the reference of `/metrics`, which must have each nearest metric
  String markdown(String metrics) throws IOException {
    return "\n## Present\n\n| type | names and attributes |\n|---|---|\n"
        + presentRows()
        + "\n## Absent\n\n| type | names and attributes | queried by | reason | nearest metric |\n"
        + "|---|---|---|---|---|\n"
        + absentRows(metrics);
  }

  private String presentRows() {
    SortedMap<String, String> rows = new TreeMap<>();
    for (String entry : present) {
      String[] parts = entry.split(" ", 2);
      if (!entry.contains(",")) {
        rows.merge(parts[0], code(parts[1]), (first, second) -> first + ", " + second);
      }
    }
    return rows.entrySet().stream()
        .map(row -> "| " + code(row.getKey()) + " | " + row.getValue() + " |\n")
        .collect(joining());
  }

  private String absentRows(String metrics) throws IOException {
    StringBuilder rows = new StringBuilder();
    String type = "";
    for (String line : Files.readAllLines(Path.of("src/test/resources/queried-mbeans.txt"))) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      if (!line.contains(" ")) {
        type = line;
        continue;
      }
      String[] columns = line.split(" \\| ");
      List<String> words = List.of(columns[0].split(" "));
      List<String> names = words.subList(1, words.size());
      for (String name : names) {
        assertThat(exists(type + " " + name)).as(type + " " + name).isEqualTo(columns.length == 1);
      }
      if (columns.length > 1) {
        assertThat(metrics.contains(code(columns[1]))).as(columns[1]).isTrue();
        rows.append(
            "| %s | %s | %s | %s | %s |\n"
                .formatted(
                    code(type),
                    names.stream().map(JmxReference::code).collect(joining(", ")),
                    Stream.of(words.getFirst().split("")).map(SOURCES::get).collect(joining(", ")),
                    columns[2],
                    code(columns[1])));
      }
    }
    return rows.toString();
  }

  private boolean exists(String entry) {
    String regex = Pattern.quote(entry).replace("*", "\\E.*\\Q");
    return present.stream().anyMatch(Pattern.compile(regex).asMatchPredicate());
  }

  private static String code(String name) {
    return "`" + name.replace("@", "") + "`";
  }
}
