package io.millrace.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Evaluates the unchanged rules in Prometheus' virtual time, over the series in `alerts.txt`. Each
/// scenario and setup has clusters of its own.
@OnlyMillrace
class AlertRulesTest {
  private static final String HEALTHY = "none";
  private static final String TEMPORARY = "ends";

  private static final Map<String, String> CONFLUENT_NAMES =
      Map.of(
          "uncleanleaderelections_total", "uncleanleaderelectionspersec",
          "avgidle_percent", "avgidlepercent_oneminuterate");

  private record Scenario(String alert, String title, List<String> series) {}

  @Test
  void eachAlertFiresOnceOnItsFaultAndNoneOtherwise(@TempDir Path directory) throws IOException {
    String rules = Prometheus.shipped("alerts.yml");
    List<Scenario> scenarios = scenarios();
    assertThat(scenarios)
        .extracting(Scenario::alert)
        .containsAll(
            Pattern.compile("alert: (\\w+)")
                .matcher(rules)
                .results()
                .map(it -> it.group(1))
                .toList());

    List<Object> input = new ArrayList<>();
    List<Object> checks = new ArrayList<>();
    for (Scenario scenario : scenarios) {
      Alerts.SETUPS.forEach((setup, jobs) -> {
        String prefix = scenario.title.replaceAll("\\W+", "-") + "/" + setup + "/";
        boolean probed = scenario.title.contains("probe");
        (probed ? List.of("millrace-probe") : jobs)
            .forEach(job -> scenario.series.forEach(line -> input.add(series(line, job, prefix))));
        checks.add(check(scenario.alert, "strimzi_io_cluster=~'" + prefix + ".'"));
      });
    }
    var tests =
        List.of(Map.of("interval", "1m", "input_series", input, "promql_expr_test", checks));
    Files.writeString(directory.resolve("alerts.yml"), rules);
    Path file = directory.resolve("tests.json");
    new ObjectMapper()
        .writeValue(file.toFile(), Map.of("rule_files", List.of("alerts.yml"), "tests", tests));
    Program.ofSystem("promtool", "prometheus", "test", "rules", file.toString())
        .run()
        .expectSuccess();
  }

  private static List<Scenario> scenarios() throws IOException {
    List<Scenario> scenarios = new ArrayList<>();
    for (String line : Board.lines("alerts.txt")) {
      if (line.startsWith("  ")) {
        scenarios.getLast().series.add(line.strip());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        scenarios.add(new Scenario(line.substring(0, line.indexOf(':')), line, new ArrayList<>()));
      }
    }
    return scenarios;
  }

  private static Map<String, Object> check(String alert, String clusters) {
    if (alert.equals(TEMPORARY)) {
      String all = "ALERTS{" + clusters + "}";
      String query = all + " or absent(count_over_time(" + all + "[1h]))";
      return Map.of("expr", query, "eval_time", "70m", "exp_samples", List.of());
    }
    return alert.equals(HEALTHY)
        ? check("count_over_time(ALERTS{" + clusters + "}[1h])", List.of())
        : check(
            "count by (alertname) (ALERTS{alertstate='firing'," + clusters + "})",
            List.of(Map.of("labels", "{alertname='" + alert + "'}", "value", 1)));
  }

  private static Map<String, Object> check(String query, List<Object> expected) {
    return Map.of("expr", query, "eval_time", "40m", "exp_samples", expected);
  }

  private static Map<String, String> series(String line, String job, String clusterPrefix) {
    String[] columns = line.split(" ", 3);
    String name = columns[0];
    if (!job.equals("kafka")) {
      for (var renamed : CONFLUENT_NAMES.entrySet()) {
        name = name.replace(renamed.getKey(), renamed.getValue());
      }
    }
    String[] node = columns[1].split("/");
    return Map.of(
        "series",
        "%sjob='%s',strimzi_io_cluster='%s',instance='%s'}"
            .formatted(
                name.endsWith("}") ? name.replace("}", ",") : name + "{",
                job,
                clusterPrefix + node[0],
                node[1]),
        "values",
        columns[2]);
  }
}
