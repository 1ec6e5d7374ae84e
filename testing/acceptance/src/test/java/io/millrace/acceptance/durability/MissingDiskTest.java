package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A single node with two log directories gets `--cluster-id` at every start, as in a container.
@OnlyMillrace
class MissingDiskTest {

  @Test
  void aPartitionWaitsForItsDiskUntilTheOperatorGivesItUp() throws IOException {
    try (NodeProcess node =
        NodeProcess.single(2).startedWith("--cluster-id", Uuid.randomUuid().toString())) {
      node.serve();
      String topic = node.clients().topic("orders", 2);
      produceTenToEachPartition(node, topic);
      Path disk = node.logDirs().getLast();
      Path unmounted = disk.resolveSibling("unmounted");
      int partition = Files.exists(disk.resolve(topic + "-0")) ? 0 : 1;
      node.kill();

      Files.move(disk, unmounted);
      node.serve();
      Program.Ended health = node.run(List.of("health"));
      assertThat(health.exitCode()).isEqualTo(1);
      assertThat(health.out()).contains(disk + " on broker 1: " + topic + "-" + partition);
      String later = node.clients().topic("later", 2);
      produceTenToEachPartition(node, later);
      node.stop();

      Suite.delete(disk);
      Files.move(unmounted, disk);
      node.serve();
      assertThat(node.clients().readAll(topic)).hasSize(20);
      assertThat(node.clients().readAll(later)).as("avoided the bare mount point").hasSize(20);
      node.stop();

      Suite.delete(disk);
      node.serve();
      node.succeed("partition elect --unclean " + topic);
      produceTenToEachPartition(node, topic);
      assertThat(node.clients().readAll(topic)).hasSize(30);
      node.run(List.of("health")).expectSuccess();
    }
  }

  private static void produceTenToEachPartition(NodeProcess node, String topic) {
    node.clients().produceSingly(20, i -> new ProducerRecord<>(topic, i % 2, null, "record " + i));
  }
}
