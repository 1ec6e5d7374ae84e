package io.millrace.acceptance.durability;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Two of four brokers die in turn under load, with `balancer.mode=repair`. The operator only runs
/// the commands that `health` prints.
@OnlyMillrace
class SelfRepairTest {
  private static final int PARTITIONS = 4;

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("repair"),
          "balancer.mode=repair",
          // All nodes share one disk, however full it is.
          "balancer.disk.full.percent=100");

  @Test
  void writesContinueAndNothingIsLost() {
    String topic = Suite.unique("repaired");
    try (Clients clients = new Clients(CLUSTER.bootstrap());
        NodeProcess fourth = CLUSTER.addBroker(4).awaitReady()) {
      Map<Integer, List<Integer>> assignment = new TreeMap<>();
      for (int i = 0; i < PARTITIONS; i++) {
        assignment.put(i, List.of(i % 4 + 1, (i + 1) % 4 + 1, (i + 2) % 4 + 1));
      }
      clients.create(new NewTopic(topic, assignment).configs(Map.of("min.insync.replicas", "2")));
      try (CheckedLoad records =
          new CheckedLoad(clients, topic, PARTITIONS, Duration.ofMillis(20))) {
        awaitWrites(records);
        CLUSTER.kill(3);
        runRemedy("repair_scheduled", "balancer.mode=off");
        CLUSTER.millrace("config", "set", "broker", "default", "balancer.repair.after.ms=1000");
        // Its only target is the dead broker, so it cannot end.
        var stuck = Optional.of(new NewPartitionReassignment(List.of(3)));
        Clients.get(
            clients
                .admin()
                .alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), stuck))
                .all());
        runRemedy("repair_blocked", "balancer.mode=repair");
        runRemedy("repair_blocked", "partition cancel");
        awaitProblem("broker_away", "broker remove 3");
        CLUSTER.millrace("config", "set", "broker", "default", "balancer.repair.after.ms=900000");

        fourth.kill();
        awaitProblem("broker_away", "broker drain 4");
        awaitWrites(records);

        CLUSTER.restart(3);
        runRemedy("broker_away", "broker drain 4");
        runRemedy("broker_away", "broker remove 4");
        Await.until(
            "broker 3 deletes its moved replicas", SelfRepairTest::strayFolders, List::isEmpty);
        records.finish();
        records.checkAllOnceAndInOrder();
      }
    }
  }

  private static void awaitWrites(CheckedLoad records) {
    long before = records.acknowledgedCount();
    Await.untilTrue("writes are acknowledged", () -> records.acknowledgedCount() > before + 100);
  }

  private static void runRemedy(String kind, String part) {
    String remedy = awaitProblem(kind, part);
    CLUSTER.millrace(remedy.split(": millrace ", 2)[1].split(" ", -1));
  }

  /// @return the remedy, which contains `part`
  private static String awaitProblem(String kind, String part) {
    return Await.until(
            kind + " with " + part,
            () ->
                new ObjectMapper()
                    .readTree(CLUSTER.run("health", "--json").out())
                    .path("problems")
                    .valueStream()
                    .filter(it -> it.path("kind").asText().equals(kind))
                    .map(it -> it.path("remedy").asText())
                    .filter(it -> it.contains(part))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static List<Path> strayFolders() throws IOException {
    try (Stream<Path> files = Suite.walk(CLUSTER.directory())) {
      return files.filter(it -> it.toString().endsWith("-stray")).toList();
    }
  }
}
