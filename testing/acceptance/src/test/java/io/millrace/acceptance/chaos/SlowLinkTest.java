package io.millrace.acceptance.chaos;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.DumpLog;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Software;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Two brokers whose links to their controller take up to half a second each way: they learn of
/// every topic, and nobody is fenced, also where the controller is restarted meanwhile.
@Exclusive
class SlowLinkTest {
  private static final int CONTROLLER = 1;
  private static final List<Integer> BROKERS = List.of(2, 3);
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private final ProxiedCluster cluster =
      new ProxiedCluster(new Topology(3, 1, true, false), Software.MILLRACE);
  private final Map<Integer, Admin> admins = new LinkedHashMap<>();

  @AfterEach
  void end() {
    admins.values().forEach(admin -> admin.close(Duration.ofSeconds(1)));
    cluster.close();
  }

  @Test
  void aSlowLinkToTheControllerCostsSpeedOnly() {
    start();
    for (int delayMs : List.of(200, 400, 500)) {
      slow(delayMs);
      String before = "delayed-" + delayMs;
      create(before);
      awaitKnown(before);
      cluster.stop(List.of(CONTROLLER));
      cluster.start(CONTROLLER);
      String after = "restarted-" + delayMs;
      create(after);
      awaitKnown(after);
    }
    cluster.network().heal();
    // The controller first: it would fence brokers that stop.
    cluster.stop(List.of(CONTROLLER));
    assertThat(fencings()).as("brokers fenced, by the metadata log").isEmpty();
  }

  private void start() {
    cluster.start(CONTROLLER);
    BROKERS.forEach(cluster::start);
    for (int id : BROKERS) {
      cluster.awaitServing(id);
      admins.put(id, Admin.create(Map.of("bootstrap.servers", cluster.directAddress(id))));
    }
    admins.forEach((id, admin) ->
        Await.until(
            "both brokers are known to " + id,
            PATIENCE,
            () -> get(admin.describeCluster().nodes()).size(),
            seen -> seen == BROKERS.size()));
  }

  private void slow(int delayMs) {
    BROKERS.forEach(id -> {
      cluster.network().delay(id, CONTROLLER, delayMs);
      cluster.network().delay(CONTROLLER, id, delayMs);
    });
  }

  private void create(String topic) {
    Admin admin = Objects.requireNonNull(admins.get(BROKERS.getFirst()));
    Await.until(
        topic + " is made",
        PATIENCE,
        () -> {
          Set<String> names = get(admin.listTopics().names());
          if (!names.contains(topic)) {
            get(admin.createTopics(List.of(new NewTopic(topic, 4, (short) 2))).all());
          }
          return names;
        },
        names -> names.contains(topic));
  }

  private void awaitKnown(String topic) {
    admins.forEach((id, admin) ->
        Await.until(
            "broker " + id + " knows " + topic,
            PATIENCE,
            () -> get(admin.describeTopics(Set.of(topic)).allTopicNames()).get(topic),
            seen -> seen.partitions().stream().allMatch(each -> each.isr().size() == 2)));
  }

  /// Changes by which a broker that had been unfenced was fenced.
  private List<String> fencings() {
    return DumpLog.dump(
            DumpLog.files(cluster.node(CONTROLLER).directory(), ".log"),
            "--cluster-metadata-decoder")
        .lines()
        .filter(line -> line.contains("BROKER_REGISTRATION_CHANGE_RECORD"))
        .filter(line -> line.contains("\"fenced\":1"))
        .toList();
  }
}
