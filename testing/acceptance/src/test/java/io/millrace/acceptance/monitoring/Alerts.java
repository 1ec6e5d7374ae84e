package io.millrace.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The shipped alerts in a Prometheus that scrapes the same nodes under every documented setup.
/// Each setup appears as a cluster of its own.
///
/// A pending alert counts, since its expression holds. [AlertRulesTest] checks when it fires.
final class Alerts implements AutoCloseable {

  /// The jobs of each setup.
  static final Map<String, List<String>> SETUPS =
      Map.of(
          "all", List.of("kafka", "kafka-broker", "kafka-controller"),
          "strimzi", List.of("kafka"),
          "confluent", List.of("kafka-broker", "kafka-controller"));

  /// Times within expressions that no test can wait for.
  private static final Map<String, String> SHORTENED =
      Map.of(
          "offset 30s", "offset 6s",
          "delivered_total[5m]", "delivered_total[15s]",
          "age_seconds > 300", "age_seconds > 3",
          "rpo_ms) > 60000", "rpo_ms) > 10000");

  private static final Pattern TARGETS =
      Pattern.compile(
          "(?s)(job_name: (\\S+).*?static_configs:\\n)( +- targets:[^\\n]+\\n(?: {8}[^\\n]+\\n)+)");

  private final Prometheus prometheus;
  private final int targets;

  Alerts(List<Integer> metricsPorts) throws IOException {
    String rules = Prometheus.shipped("alerts.yml");
    for (var change : SHORTENED.entrySet()) {
      assertThat(rules).contains(change.getKey());
      rules = rules.replace(change.getKey(), change.getValue());
    }
    // The interval is also the timeout, and a node waits for a dead peer for up to 2 s.
    String configuration =
        Prometheus.configured(metricsPorts)
            .replace("scrape_interval: 1s", "scrape_interval: 3s")
            .replace("evaluation_interval: 15s", "evaluation_interval: 1s");
    targets = metricsPorts.size() * SETUPS.values().stream().mapToInt(List::size).sum();
    prometheus =
        Prometheus.start(
            TARGETS
                .matcher(configuration)
                .replaceAll(job ->
                    Matcher.quoteReplacement(job.group(1) + perSetup(job.group(2), job.group(3)))),
            rules);
  }

  private static String perSetup(String job, String targets) {
    return SETUPS.keySet().stream()
        .filter(setup -> SETUPS.get(setup).contains(job))
        .map(setup -> targets.replace("my-cluster", setup))
        .collect(Collectors.joining());
  }

  /// Waits until every target has been scraped twice, and no alert has been active for 5 s.
  void awaitSilence() {
    awaitValue("count(sum_over_time(up[10s]) >= 2 and up == 1)", targets);
    // Tests share their volume, which may really be filling up.
    awaitValue(
        "count(count_over_time(ALERTS{alertname!='KafkaDiskFullSoon'}[5s])) or vector(0)", 0);
  }

  /// Waits until these alerts are active under every setup.
  void await(String... names) {
    awaitActive(List.of(names) + " are active", active -> active.containsAll(List.of(names)));
  }

  /// Waits until an alert has this many instances under every setup.
  void awaitCount(String name, int count) {
    awaitActive(
        count + " of " + name, active -> active.stream().filter(name::equals).count() == count);
  }

  private void awaitActive(String what, Predicate<List<String>> condition) {
    for (String setup : SETUPS.keySet()) {
      Await.until(
          setup + ": " + what,
          Duration.ofMinutes(2),
          Duration.ofMillis(250),
          () -> active(setup),
          condition);
    }
  }

  private List<String> active(String setup) throws IOException {
    List<String> names = new ArrayList<>();
    for (JsonNode alert : prometheus.query("ALERTS{strimzi_io_cluster='" + setup + "'}")) {
      names.add(alert.path("metric").path("alertname").asText());
    }
    return names;
  }

  void awaitValue(String query, int expected) {
    Await.until(
        query + " is " + expected,
        Duration.ofMinutes(2),
        Duration.ofMillis(250),
        () -> prometheus.query(query).path(0).path("value").path(1).asText(),
        Integer.toString(expected)::equals);
  }

  @Override
  public void close() {
    prometheus.close();
  }
}
