package io.millrace.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A probe of three nodes, and the unchanged service alerts in a real Prometheus. A pending alert
/// counts; [AlertRulesTest] checks when it fires. Each test adds a fault.
@OnlyMillrace
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServiceAlertsTest {
  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("service").resolve("nodes"),
          "offsets.topic.num.partitions=3",
          PreferredLeaders.NO_DELAY);

  @AutoClose private static Program.Running probe;
  @AutoClose private static Prometheus prometheus;

  @BeforeAll
  static void start() throws IOException {
    String listener = "127.0.0.1:" + FreePorts.chooseOne();
    // Other tests share this machine, and can delay any process for over a second.
    probe =
        Millrace.command(
                "probe", "-b", CLUSTER.bootstrap(), "--listener", listener, "--max-delay", "3s")
            .start();
    String configuration =
        Prometheus.shipped("prometheus.yml")
            .replaceFirst("(?s)  - job_name: kafka.*(?=  - job_name: millrace-probe)", "")
            .replace("127.0.0.1:9405", listener)
            .replace("_interval: 15s", "_interval: 1s");
    prometheus = Prometheus.start(configuration, Prometheus.shipped("alerts.yml"));
  }

  @Test
  @Order(1)
  void everyBrokerIsCheckedAndEveryPanelHasData() throws IOException {
    await("count(millrace_probe_checks_total{broker!='-1'} > millrace_probe_failures_total) == 9");
    new ObjectMapper()
        .readTree(Prometheus.shipped("grafana/service.json"))
        .findValuesAsText("expr")
        .forEach(ServiceAlertsTest::await);
    await("absent(ALERTS)");
  }

  @Test
  @Order(2)
  void aRollingRestartPagesNobody() throws IOException {
    for (int node = 1; node <= 3; node++) {
      CLUSTER.millrace("health", "--safe-to-stop", "" + node, "--wait", "60");
      control("restart", node);
    }
    await(
        "count(irate(millrace_probe_checks_total{operation='produce'}[10s]) > 0) == 3 and on () millrace_probe_uncovered_brokers == 0");

    assertThat(
            prometheus.query("count_over_time(ALERTS{alertstate='firing'}[1h]) or ALERTS{slo!=''}"))
        .isEmpty();
  }

  @Test
  @Order(3)
  void aFrozenBrokerShows() {
    control("pause", 2);
    try {
      await("increase(millrace_probe_failures_total{broker='2'}[10s]) > 0");
      await("millrace:burn_rate{slo='availability',window='5m'} > 14.4");
    } finally {
      control("resume", 2);
    }
  }

  @Test
  @Order(4)
  void anUnreachableAdvertisedAddressPages() throws IOException {
    Path file = CLUSTER.directory().resolve("node-3.properties");
    String closedPort = "advertised.listeners=PLAINTEXT://127.0.0.1:" + FreePorts.chooseOne();
    Files.writeString(file, "\n" + closedPort + "\n", StandardOpenOption.APPEND);
    control("restart", 3);
    Await.until(
        "broker 3 leads, and its checks fail",
        () -> {
          CLUSTER.run("partition", "elect", "--timeout", "3");
          return prometheus.query("increase(millrace_probe_failures_total{broker='3'}[10s]) > 20");
        },
        result -> !result.isEmpty());

    await("ALERTS{alertname='KafkaErrorBudgetBurnsFast',slo='availability'}");
    await("millrace_probe_missing_records_total == 0");
  }

  @Test
  @Order(5)
  void aDeadProbePages() {
    probe.terminate();

    await("ALERTS{alertname='KafkaProbeDown'}");
  }

  private static void control(String action, int node) {
    Commands.run(
            List.of(
                "cluster", action, "--dir", CLUSTER.directory().toString(), "--node", "" + node))
        .expectSuccess();
  }

  private static void await(String query) {
    Await.until(
        query,
        Duration.ofMinutes(2),
        Duration.ofMillis(250),
        () -> prometheus.query(query),
        result -> !result.isEmpty());
  }
}
