package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// Follows "Missing keys" in `docs/operate/tiered-storage.md`.
@OnlyMillrace
class MissingKeysTest {
  private static final Map<String, String> SETTINGS =
      Map.of(
          "remote.storage.enable",
          "true",
          "cleanup.policy",
          "compact",
          "min.cleanable.dirty.ratio",
          "0",
          "local.retention.ms",
          "500");

  private Clients clients;
  private String topic;

  @Test
  void aKeyThatARestoreLeavesWithoutAValueReturnsFromTheTrash() throws IOException {
    try (var store = new SharedStore()) {
      Path data = store.folder.resolveSibling("data");
      Path snapshot = data.resolveSibling("snapshot");
      var member =
          store.start(
              "log.dirs=" + data, "trash.retention.ms=86400000", "log.cleaner.backoff.ms=200");
      LocalCluster cluster = member.cluster();
      clients = member.clients();
      topic = clients.topic("accounts", 1, SETTINGS);
      writeAndOffload("a=old", "b=old");
      cluster.kill(1);
      for (Path file : SharedStore.find(data, ".*")) {
        Files.copy(file, snapshot.resolve(data.relativize(file)));
      }
      List<Path> replaced = store.objects("segments/.*");
      cluster.restart(1);
      writeAndOffload("b=interim", "b=new");
      Await.untilTrue(
          "compaction",
          () ->
              replaced.stream().noneMatch(Files::exists) && store.objects(".*\\.log").size() == 1);

      cluster.kill(1);
      Suite.delete(data);
      Files.move(snapshot, data);
      cluster.restart(1);
      Await.until(
          "the report",
          () -> cluster.run("health", "--json").out(),
          out -> out.contains("keys_missing"));
      assertThat(read(topic)).containsExactly("a=old");

      cluster.millrace("trash", "restore", topic, "--as", "undone", "--execute");
      writeAndOffload(read("undone").getLast());

      assertThat(read(topic)).containsExactly("a=old", "b=new");
      cluster.millrace("health");
      // The first segment still has the undone offset 3, which `tier restore` must not wait for.
      assertThat(
              Commands.run(List.of("tier", "verify", topic, "--store", store.url))
                  .expectSuccess()
                  .out())
          .contains("offsets 0..2 ");
    }
  }

  private void writeAndOffload(String... records) {
    try (var producer = clients.producer()) {
      for (String record : records) {
        get(producer.send(new ProducerRecord<>(topic, record.split("=")[0], record)));
      }
    }
    Await.untilTrue(
        "an empty disk", () -> offset(OffsetSpec.earliestLocal()) == offset(OffsetSpec.latest()));
  }

  private long offset(OffsetSpec which) {
    var partition = new TopicPartition(topic, 0);
    return clients.offset(partition, which);
  }

  private List<String> read(String name) {
    return clients.readAll(name, "isolation.level", "read_committed").stream()
        .map(ConsumerRecord::value)
        .toList();
  }
}
