package io.millrace.acceptance.monitoring;

import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.SmallDisk;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The alerts on a node's disks, limits, remote storage and links.
@OnlyMillrace
class NodeAlertsTest {
  private final int metricsPort = FreePorts.chooseOne();
  private final String metrics = "127.0.0.1:" + metricsPort;

  @Test
  void aDiskFillsUp() throws IOException {
    try (SmallDisk disk = SmallDisk.ofMebibytes(64);
        NodeProcess node = NodeProcess.single(1).on(disk).with("metrics.listener", metrics);
        Alerts alerts = new Alerts(List.of(metricsPort))) {
      String topic = node.serve().clients().topic("large", 1);
      alerts.awaitSilence();
      alerts.awaitCount("KafkaDiskFullSoon", 0);

      try (Producer<String, String> producer =
          node.clients().producer("buffer.memory", 128L << 20)) {
        for (int i = 0; i < 140; i++) {
          producer.send(new ProducerRecord<>(topic, "x".repeat(500_000)));
        }
        alerts.await("KafkaDiskFull", "KafkaDiskFullSoon");
        producer.close(Duration.ZERO);
      }
    }
  }

  @Test
  void storageFailsAndALimitIsReached(@TempDir Path directory) throws IOException {
    Path store = directory.resolve("store");
    try (NodeProcess node =
            NodeProcess.single(2)
                .with("metrics.listener", metrics)
                .with("tier.store", store.toUri().toString())
                .with("remote.log.manager.task.interval.ms", "500")
                .with("log.scrub.interval.ms", "1000")
                .with("group.share.max.size", "1")
                .with("group.share.max.share.sessions", "1");
        Alerts alerts = new Alerts(List.of(metricsPort))) {
      Clients clients = node.serve().clients();
      String plain = clients.topic("plain", 2);
      String tiered =
          clients.topic(
              "tiered", 1, Map.of("remote.storage.enable", "true", "segment.bytes", "1048576"));
      produce(clients, plain, 0);
      produce(clients, plain, 1);
      alerts.awaitSilence();

      try (ShareConsumer<String, String> worker = clients.shareConsumer("workers")) {
        worker.subscribe(List.of(plain));
        Await.until(
            "a session",
            () -> {
              worker.poll(Duration.ofMillis(200));
              return Prometheus.scrape(metricsPort, "");
            },
            text -> text.contains("\nmillrace_share_sessions 1"));
        alerts.await("KafkaQueueLimitReached");
      }

      Files.move(store, directory.resolve("away"));
      Files.createFile(store);
      produce(clients, tiered, 0);
      alerts.await("KafkaRemoteStorageFails");

      Path second = node.logDirs().getLast();
      int partition = Files.exists(second.resolve(plain + "-0")) ? 0 : 1;
      corrupt(second.resolve(plain + "-" + partition).resolve("0".repeat(20) + ".log"));
      alerts.await("KafkaRecordsRotten");

      Files.move(second, second.resolveSibling(Suite.unique("unmounted")));
      Files.createFile(second);
      alerts.awaitCount("KafkaLogDirectoryLost", 1);
      alerts.awaitValue("min(kafka_log_logmanager_offlinelogdirectorycount)", 1);
    }
  }

  @Test
  void theSourceOfALinkIsKilledDuringASwitch() throws IOException {
    try (NodeProcess source = Linking.node();
        NodeProcess mirror = Linking.node();
        Alerts alerts = new Alerts(List.of(metricsPort))) {
      mirror.with("metrics.listener", metrics);
      Linking.startPair(source, mirror);
      String topic = source.clients().topic("mirrored", 1);
      produce(source.clients(), topic, 0);
      // With a prefix the source stays writable, so a promotion waits for its open transaction.
      Linking.execute(mirror, "create dr --remote peer --prefix eu. --topics " + topic);
      alerts.awaitValue("min(millrace_link_state{state='MIRRORING'})", 1);
      alerts.awaitSilence();

      try (Producer<String, String> producer =
          source.clients().producer("transactional.id", topic, "transaction.timeout.ms", 900_000)) {
        producer.initTransactions();
        producer.beginTransaction();
        get(producer.send(new ProducerRecord<>(topic, "open")));
        Commands.run(
            List.of(("link promote dr --execute --timeout 5 -b " + mirror.bootstrap()).split(" ")));
        alerts.await("KafkaLinkSwitchIncomplete");

        source.kill();
        producer.close(Duration.ZERO);
      }
      alerts.await("KafkaLinkLagging", "KafkaLinkFailing");
    }
  }

  /// More than a segment of 1 MiB.
  private static void produce(Clients clients, String topic, int partition) {
    clients.produceSingly(
        5, _ -> new ProducerRecord<>(topic, partition, null, "x".repeat(400_000)));
  }

  private static void corrupt(Path segment) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(1_000);
      file.write('y');
    }
  }
}
