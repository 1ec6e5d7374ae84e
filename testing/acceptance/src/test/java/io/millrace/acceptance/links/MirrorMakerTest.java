package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.ManualPage;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's MirrorMaker 2 copies from Apache Kafka to Millrace and from Millrace to Apache Kafka.
@OnlyMillrace
class MirrorMakerTest {
  /// MirrorMaker has at most ten offset syncs in flight, and translates further offsets inexactly.
  private static final int RECORDS = 8;

  /// Added to the manual's file, for single nodes and short waits.
  private static final String PROPERTIES =
      """
      sync.group.offsets.interval.seconds=1
      emit.checkpoints.interval.seconds=1
      offset.lag.max=0
      offset.flush.interval.ms=1000
      replication.factor=1
      checkpoints.topic.replication.factor=1
      heartbeats.topic.replication.factor=1
      offset-syncs.topic.replication.factor=1
      offset.storage.replication.factor=1
      status.storage.replication.factor=1
      config.storage.replication.factor=1
      offset.storage.partitions=1
      status.storage.partitions=1
      plugin.discovery=service_load
      """;

  @Test
  void copiesRecordsAndGroupOffsetsInBothDirections(@TempDir Path directory) throws IOException {
    try (var kafka = NodeProcess.single(1).formattedByKafka();
        var millrace = NodeProcess.single(1)) {
      kafka.start(Software.KAFKA);
      millrace.serve(Software.MILLRACE);
      kafka.awaitBrokers(1);
      String orders = fill(kafka.clients(), "orders");
      String payments = fill(millrace.clients(), "payments");
      Path file =
          Files.writeString(
              directory.resolve("mm2.properties"),
              new ManualPage("operate/regions.md")
                      .blocks("properties")
                      .getLast()
                      .replace("eu-broker:9092", kafka.bootstrap())
                      .replace("us-broker:9092", millrace.bootstrap())
                  + PROPERTIES);

      try (var mirrorMaker =
          Program.ofJava(
                  Suite.classPathOfTheReleaseBefore(),
                  "org.apache.kafka.connect.mirror.MirrorMaker",
                  file.toString())
              .start()) {
        try {
          awaitCopy(kafka.clients(), orders, millrace.clients(), "eu." + orders);
          awaitCopy(millrace.clients(), payments, kafka.clients(), "us." + payments);
        } catch (AssertionError e) {
          throw new AssertionError("MirrorMaker's output:\n" + mirrorMaker.err(), e);
        }
      }
    }
  }

  /// Creates a topic, and a group of the same name that has read all of it.
  private static String fill(Clients clients, String name) {
    String topic = clients.topic(name, 1);
    Topics.write(clients, topic, name, RECORDS);
    Topics.commit(clients, topic, topic, RECORDS);
    return topic;
  }

  private static void awaitCopy(Clients source, String topic, Clients target, String copy) {
    Await.until(
        "the group offset of " + copy,
        Duration.ofMinutes(3),
        () -> Topics.committed(target, topic),
        Map.of(new TopicPartition(copy, 0), (long) RECORDS)::equals);
    assertThat(Topics.values(target, copy))
        .hasSize(RECORDS)
        .isEqualTo(Topics.values(source, topic));
  }
}
