package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Three regions of real processes. The region with the leaders fails in each way under
/// transactional load.
@OnlyMillrace
@Exclusive
class RegionsTest {
  private static final int EU = 1;
  private static final int AP = 3;

  private final Path directory = Suite.scratchDirectory("regions");

  @AfterEach
  void stopCluster() {
    Millrace.command("cluster", "stop", "--dir", directory.toString(), "--wipe").run();
    Suite.delete(directory);
  }

  @Test
  void transactionsSurviveRegionFailuresWithoutClientRestarts() throws Exception {
    String started =
        cluster(
            "start --regions eu,us,ap --delay 20ms --json --set preferred.leader.region=eu --set leader.return.delay.ms=0 --set transaction.state.log.num.partitions=1");
    String bootstrap = new ObjectMapper().readTree(started).path("bootstrap").asText();
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", bootstrap, "request.timeout.ms", 2_000))) {
      createTopic(admin);
      try (var load = new PaymentLoad(bootstrap, "ap")) {
        load.awaitProgress("at the start");
        awaitLeadersInEu(admin);
        Await.until(
            "the consumer reads in its region", load::readReplicas, List.of(AP, AP, AP)::equals);
        assertThat(
                Millrace.command("health", "--regions", "--wait=60", "-b", bootstrap)
                    .run()
                    .expectSuccess()
                    .out())
            .contains("can lose a region: ap yes, eu yes, us yes");

        int metricsPort = new ObjectMapper().readTree(started).at("/nodes/2/metrics_port").asInt();
        Await.untilAsserted("the round trip is measured", () -> assertRoundTripMetric(metricsPort));

        survive(admin, load, "kill --region eu", "restart --region eu");
        survive(admin, load, "pause --region eu", "resume --region eu");
        transactionsContinueWhenTheLeadersLoseTheController(admin, load);
        // The leaders keep the active controller, so they must shrink the ISR themselves.
        survive(admin, load, "cut --between eu," + (controller(admin) == AP ? "us" : "ap"), "heal");
        load.stopAndVerify();
      }
    }
  }

  /// The clients still reach the isolated broker.
  private void transactionsContinueWhenTheLeadersLoseTheController(Admin admin, PaymentLoad load) {
    survive(admin, load, "cut --region eu", "heal --region eu");
    survive(admin, load, "cut --between eu," + (controller(admin) == AP ? "ap" : "us"), "heal");
  }

  /// After a request timeout, the client's retry finds the topic of its first attempt.
  private static void createTopic(Admin admin) {
    var topic = new NewTopic(PaymentLoad.TOPIC, PaymentLoad.PARTITIONS, (short) 3);
    Await.untilAsserted(
        "the topic exists",
        () -> {
          if (!admin.listTopics().names().get().contains(topic.name())) {
            admin.createTopics(List.of(topic)).all().get();
          }
        });
  }

  /// The request fails during an election.
  private static int controller(Admin admin) {
    return Await.until(
        "the quorum has a leader",
        () -> admin.describeMetadataQuorum().quorumInfo().get().leaderId(),
        id -> id > 0);
  }

  /// The proxy's delay is a lower bound on any machine. The upper bound checks only the unit.
  private static void assertRoundTripMetric(int port) throws IOException {
    String series = "millrace_broker_round_trip_seconds{broker=\"" + EU + "\"} ";
    try (var in = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines())
          .filteredOn(line -> line.startsWith(series))
          .map(line -> Double.parseDouble(line.substring(series.length())))
          .singleElement()
          .satisfies(seconds -> assertThat(seconds).isBetween(0.035, 30.0));
    }
  }

  private void survive(Admin admin, PaymentLoad load, String fault, String repair) {
    cluster(fault);
    load.awaitProgress("after " + fault);
    cluster(repair);
    load.awaitProgress("after " + repair);
    awaitLeadersInEu(admin);
  }

  private static void awaitLeadersInEu(Admin admin) {
    Await.until(
        "all replicas are in sync, with leaders in eu",
        () ->
            admin
                .describeTopics(List.of(PaymentLoad.TOPIC, "__transaction_state"))
                .allTopicNames()
                .get()
                .values()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList(),
        all ->
            all.stream()
                .allMatch(
                    it -> it.isr().size() == 3 && it.leader() != null && it.leader().id() == EU));
  }

  private String cluster(String arguments) {
    List<String> words = new ArrayList<>(List.of(("cluster " + arguments).split(" ")));
    words.addAll(List.of("--dir", directory.toString()));
    return Millrace.command(words.toArray(String[]::new)).run().expectSuccess().out();
  }
}
