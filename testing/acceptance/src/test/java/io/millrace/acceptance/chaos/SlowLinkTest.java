package io.millrace.acceptance.chaos;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.DumpLog;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two brokers whose links to their controller take up to half a second each way: they learn of
/// every topic, and nobody is fenced, also where the controller is restarted meanwhile.
@Exclusive
@Tag("long")
class SlowLinkTest {
  private static final int CONTROLLER = 1;
  private static final List<Integer> BROKERS = List.of(2, 3);
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private final Path directory = Suite.scratchDirectory("slow-link");
  private final LinkProxies wires = new LinkProxies(directory, 3);
  private final List<ClusterNode> nodes = new ArrayList<>();
  private final Map<Integer, Admin> admins = new LinkedHashMap<>();

  @AfterEach
  void end() {
    admins.values().forEach(admin -> admin.close(Duration.ofSeconds(1)));
    nodes.forEach(ClusterNode::kill);
    wires.close();
  }

  @Test
  void aSlowLinkToTheControllerCostsSpeedOnly() {
    start();
    for (int delayMs : List.of(200, 400, 500)) {
      slow(delayMs);
      String before = "delayed-" + delayMs;
      create(before);
      awaitKnown(before);
      ClusterNode controller = nodes.getFirst();
      controller.stop();
      controller.start();
      String after = "restarted-" + delayMs;
      create(after);
      awaitKnown(after);
    }
    wires.heal();
    // The controller first: it would fence brokers that stop.
    nodes.getFirst().stop();
    assertThat(fencings()).as("brokers fenced, by the metadata log").isEmpty();
    Suite.delete(directory);
  }

  private void start() {
    String clusterId = Uuid.randomUuid().toString();
    String voter = CONTROLLER + "@" + controllerAddress() + ":" + Uuid.randomUuid();
    for (int id = 1; id <= 3; id++) {
      List<String> format =
          id == CONTROLLER
              ? List.of("--cluster-id", clusterId, "--initial-controllers", voter)
              : List.of("--cluster-id", clusterId, "--no-initial-controllers");
      ClusterNode node = new ClusterNode(id, directory, wires, format);
      node.write(settings(id));
      nodes.add(node);
      node.start();
    }
    for (int id : BROKERS) {
      String address = wires.advertisedHost(id, Plane.CLIENT) + ":" + wires.port(Plane.CLIENT);
      admins.put(id, Admin.create(Map.of("bootstrap.servers", address)));
    }
    admins.forEach((id, admin) ->
        Await.until(
            "both brokers are known to " + id,
            PATIENCE,
            () -> get(admin.describeCluster().nodes()).size(),
            seen -> seen == BROKERS.size()));
  }

  private String controllerAddress() {
    return wires.advertisedHost(CONTROLLER, Plane.CONTROLLER) + ":" + wires.port(Plane.CONTROLLER);
  }

  private Map<String, String> settings(int id) {
    boolean controls = id == CONTROLLER;
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("process.roles", controls ? "controller" : "broker");
    settings.put("node.id", Integer.toString(id));
    List<Plane> planes = controls ? List.of(Plane.CONTROLLER) : List.of(Plane.BROKER, Plane.CLIENT);
    settings.put("listeners", listeners(planes, wires.boundHost(id)));
    List<String> advertised = new ArrayList<>();
    planes.forEach(
        plane -> advertised.add(listeners(List.of(plane), wires.advertisedHost(id, plane))));
    settings.put("advertised.listeners", String.join(",", advertised));
    settings.put(
        "listener.security.protocol.map",
        "INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT");
    if (!controls) {
      settings.put("inter.broker.listener.name", Plane.BROKER.listener());
    }
    settings.put("controller.listener.names", Plane.CONTROLLER.listener());
    settings.put("controller.quorum.bootstrap.servers", controllerAddress());
    settings.put("log.dirs", directory.resolve("node-" + id).toString());
    return settings;
  }

  private String listeners(List<Plane> planes, String host) {
    return String.join(
        ",",
        planes.stream()
            .map(plane -> plane.listener() + "://" + host + ":" + wires.port(plane))
            .toList());
  }

  private void slow(int delayMs) {
    BROKERS.forEach(id -> {
      wires.delay(id, CONTROLLER, delayMs);
      wires.delay(CONTROLLER, id, delayMs);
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
            DumpLog.files(directory.resolve("node-" + CONTROLLER), ".log"),
            "--cluster-metadata-decoder")
        .lines()
        .filter(line -> line.contains("BROKER_REGISTRATION_CHANGE_RECORD"))
        .filter(line -> line.contains("\"fenced\":1"))
        .toList();
  }
}
