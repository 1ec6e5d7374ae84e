package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The last in-sync replica returns first, with an outdated or incomplete log.
@OnlyMillrace
class RestoredReplicaTest {

  private static final Path ROOT = Suite.scratchDirectory("restored-replica");
  private static final Path DATA = ROOT.resolve("data-1");

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          ROOT.resolve("cluster"),
          "log.dirs=" + ROOT.resolve("data-{id}"),
          "metadata.log.dir=" + ROOT.resolve("metadata-{id}"),
          "log.journal.bytes=1048576",
          "log.segment.bytes=1048576",
          "min.insync.replicas=1",
          PreferredLeaders.DISABLED);

  @Test
  void aSnapshotWithAMissingSegmentGetsAllRecordsBack() throws IOException {
    Path snapshot = ROOT.resolve("snapshot");
    try (Clients clients = new Clients(CLUSTER.bootstrap())) {
      clients.create(new NewTopic("orders", Map.of(0, List.of(1, 2))));
      CLUSTER.awaitMetadata();
      write(clients, 0, 400);
      copyData(snapshot);
      write(clients, 400, 1_000);
    }
    CLUSTER.kill(2);
    Await.untilTrue("the ISR shrinks", () -> CLUSTER.partition("orders").path("isr").size() == 1);
    CLUSTER.kill(1);
    Suite.delete(DATA);
    Files.move(snapshot, DATA);
    Files.delete(DATA.resolve("orders-0/00000000000000000000.log"));

    CLUSTER.restart(1);
    Await.untilAsserted(
        "the wait is reported",
        () -> assertThat(CLUSTER.run("health", "--json").out()).contains("leader_unconfirmed"));
    assertThat(CLUSTER.run("health").out()).contains("1 cannot be read");
    assertThat(CLUSTER.run("partition", "elect", "--unclean", "orders:0").out())
        .contains("unclean.leader.election.enable=true");
    CLUSTER.restart(2);

    Await.untilTrue("the ISR is whole", () -> CLUSTER.partition("orders").path("isr").size() == 2);
    try (Clients clients = new Clients(CLUSTER.bootstrap())) {
      assertThat(clients.readAll("orders"))
          .extracting(record -> Integer.parseInt(record.key()))
          .containsExactlyElementsOf(IntStream.range(0, 1_000).boxed().toList());
    }
  }

  private static void write(Clients clients, int from, int to) {
    try (Producer<String, String> producer = clients.producer("acks", "all")) {
      IntStream.range(from, to)
          .mapToObj(i -> producer.send(new ProducerRecord<>("orders", "" + i, "v".repeat(4_000))))
          .toList()
          .forEach(Clients::get);
    }
  }

  private static void copyData(Path target) throws IOException {
    try (Stream<Path> files = Suite.walk(DATA)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = target.resolve(DATA.relativize(file));
        Files.createDirectories(copy.getParent());
        try {
          Files.copy(file, copy);
        } catch (NoSuchFileException _) {
          // The running node has removed a temporary file.
        }
      }
    }
  }
}
