package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/// Runs the commands of the trash's runbooks in `docs/operate/recovery.md`.
@OnlyMillrace
class TrashRunbookTest {
  @Test
  void aDeletionAndAMistypedRetentionAreUndone() throws IOException {
    try (var store = new SharedStore()) {
      var member =
          store.start(
              LocalCluster::new, "trash.retention.ms=86400000", "auto.create.topics.enable=false");
      LocalCluster cluster = member.cluster();
      Clients clients = member.clients();
      var topic = new TieredTopic(clients, 3);
      topic.transact();
      topic.write();
      store.awaitListed(topic);
      get(
          clients
              .admin()
              .alterConsumerGroupOffsets(
                  "billing", Map.of(topic.partition, new OffsetAndMetadata(7, "note")))
              .all());
      List<Path> objects = store.objects("segments/.*");

      member.deleteTopic(topic.name);
      cluster.awaitMetadata();
      Await.untilTrue("the store marks the deletion", () -> !store.objects(".*trashed").isEmpty());
      follow("A topic was deleted", cluster, topic.name);

      topic.assertReadable();
      assertThat(store.objects("segments/.*")).containsAll(objects);
      assertThat(clients.committed("billing"))
          .containsEntry(topic.partition, new OffsetAndMetadata(7, "note"));
      topic.write();
      store.awaitListed(topic);

      cluster.millrace("config", "set", "topic", topic.name, "retention.ms=7");
      Await.untilTrue(
          "the topic is empty",
          () -> topic.offset(OffsetSpec.earliest()) == topic.offset(OffsetSpec.latest()));
      follow("A retention setting was mistyped", cluster, topic.name);

      assertThat(clients.readAll(topic.name + "-restored", "isolation.level", "read_committed"))
          .map(it -> it.offset() + "\t" + it.key())
          .isEqualTo(TieredTopic.lines(topic.committed));
    }
  }

  private static void follow(String heading, LocalCluster cluster, String topic)
      throws IOException {
    String page = Files.readString(Suite.basedir().resolve("../../docs/operate/recovery.md"));
    String commands = page.substring(page.indexOf("## " + heading)).split("```")[1];
    for (String command : commands.strip().lines().toList()) {
      cluster.millrace(command.replace("orders", topic).substring("millrace ".length()).split(" "));
      cluster.awaitMetadata();
    }
  }

  @Test
  void kafkaOpensADirectoryWithATrashAndLeavesItIntact() {
    try (var node =
        NodeProcess.single(1).with("auto.create.topics.enable", "false").formattedByKafka()) {
      node.serve(Software.MILLRACE);
      String topic = node.clients().topic("deleted", 1);
      try (var producer = node.clients().producer()) {
        get(producer.send(new ProducerRecord<>(topic, "kept")));
      }
      get(node.clients().admin().deleteTopics(List.of(topic)).all());
      node.stop();

      node.serve(Software.KAFKA).stop();

      node.serve(Software.MILLRACE);
      Commands.run(List.of("trash", "restore", topic, "--execute", "-b", node.bootstrap()))
          .expectSuccess();
      assertThat(node.clients().readAll(topic)).map(ConsumerRecord::value).containsExactly("kept");
    }
  }
}
