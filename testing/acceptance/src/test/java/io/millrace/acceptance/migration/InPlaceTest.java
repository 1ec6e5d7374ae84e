package io.millrace.acceptance.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.DumpLog;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import java.nio.file.Files;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node's directories go from Apache Kafka to Millrace, back to Kafka and to Millrace again, each
/// time stopped cleanly or killed: what the next one serves is what the last one did, and a
/// producer that was there all the time goes on with its sequence.
@OnlyMillrace
class InPlaceTest {

  private static final String MANIFEST = "segments-0/09223372036854775807.segments.cleaned";

  /// How each of them ends.
  enum Ending {
    CLEAN(NodeProcess::stop),
    KILLED(NodeProcess::kill);

    private final Consumer<NodeProcess> how;

    Ending(Consumer<NodeProcess> how) {
      this.how = how;
    }
  }

  @ParameterizedTest
  @CsvSource({"PINNED,KILLED", "V4_3,CLEAN"})
  void eachVersionAlsoSurvivesTheOtherEnding(Software.Kafka kafka, Ending ending) {
    thereAndBack(kafka, ending);
  }

  @ParameterizedTest
  @CsvSource({"PINNED,CLEAN", "V4_3,KILLED"})
  void thereAndBack(Software.Kafka kafka, Ending ending) {
    try (NodeProcess node = NodeProcess.single(2).formattedBy(kafka).serve(kafka)) {
      Clients clients = node.clients();
      Filling filling = new Filling(clients);
      filling.topics();
      filling.transactions();
      if (ending == Ending.CLEAN) {
        filling.trimmed();
      }
      filling.group("classic-members", "classic", "codec-zstd");
      filling.group("consumer-members", "consumer", "codec-gzip");
      filling.one("standing");
      try (Producer<String, String> producer = clients.producer("delivery.timeout.ms", 120_000)) {
        Filling.send(producer, "standing", 0, 10);
        int sent = 10;
        for (Software next : List.of(Software.MILLRACE, kafka, Software.MILLRACE)) {
          SortedMap<String, List<String>> before = Contents.of(clients);
          ending.how.accept(node);
          node.serve(next);
          Contents.same(next.toString(), Contents.of(clients), before);
          assertThat(node.logDirs().stream().anyMatch(it -> Files.exists(it.resolve(MANIFEST))))
              .as("Kafka deletes the manifest, which it would not keep current")
              .isEqualTo(next != kafka);

          filling.one("made-" + sent);
          filling.group("classic-members", "classic", "codec-zstd");
          filling.group("new-members-" + sent, "consumer", "codec-lz4");
          Filling.send(producer, "standing", sent, sent + 10);
          sent += 10;
        }
      }
      node.stop();
      DumpLog.readsEverythingIn(node.logDirs());
    }
  }

  @Test
  void kafkaOpensADirectoryWithATrashAndLeavesItIntact() {
    try (var node =
        NodeProcess.single(1).with("auto.create.topics.enable", "false").formattedByKafka()) {
      node.serve(Software.MILLRACE);
      String topic = node.clients().topic("deleted", 1);
      node.clients().produce(1, _ -> new ProducerRecord<>(topic, "kept"));
      Clients.get(node.clients().admin().deleteTopics(List.of(topic)).all());
      node.stop();

      node.serve(Software.KAFKA).stop();

      node.serve(Software.MILLRACE);
      node.succeed("trash restore " + topic + " --execute");
      assertThat(node.clients().readAll(topic)).map(ConsumerRecord::value).containsExactly("kept");
    }
  }
}
