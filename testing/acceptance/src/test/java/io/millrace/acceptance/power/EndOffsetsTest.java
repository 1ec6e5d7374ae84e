package io.millrace.acceptance.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.CutsPower;
import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/// After a start, many logs wait for their first sync. No reader may meanwhile be told an end below
/// an acknowledged record.
@CutsPower
@OnlyMillrace
class EndOffsetsTest {
  private static final String TOPIC = "wide";
  private static final int PARTITIONS = 900;

  @Test
  void theFirstReadersAfterAKillAndACutSeeAllRecords() throws IOException {
    try (var cluster = new MachineCluster(FileSystem.EXT4)) {
      NodeProcess node = cluster.withSlow("sync", Duration.ofMillis(2)).node(1);
      node.start().awaitReady();
      cluster.clients().create(new NewTopic(TOPIC, PARTITIONS, (short) 1));
      writeThreeRounds(cluster);
      node.kill();
      node.start().awaitReady();
      writeThreeRounds(cluster);

      cluster.cutPower();

      node.start().awaitReady();
      // kcat takes each end from a fetch response, and the Java consumer from ListOffsets.
      Program read = Program.ofSystem("kcat", "kcat", "-Ceq", "-b", node.bootstrap(), "-t", TOPIC);
      try (var kcat = read.start()) {
        var ends = Workload.endOffsets(cluster.clients(), TOPIC, "read_uncommitted");
        assertThat(ends.size()).isEqualTo(PARTITIONS);
        assertThat(Set.copyOf(ends.values())).as("the end offsets").containsExactly(6L);
        assertThat(kcat.awaitEnd(Duration.ofMinutes(2)).expectSuccess().lines().size())
            .as("the records that kcat has read")
            .isEqualTo(6 * PARTITIONS);
      }
    }
  }

  private static void writeThreeRounds(MachineCluster cluster) {
    for (int round = 0; round < 3; round++) {
      cluster.clients().produce(PARTITIONS, i -> new ProducerRecord<>(TOPIC, i, null, "x"));
    }
  }
}
