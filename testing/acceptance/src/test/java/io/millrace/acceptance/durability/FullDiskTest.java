package io.millrace.acceptance.durability;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.SmallDisk;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Test;

/// A real file system with no room left: writers are told to try again, readers read on, and with
/// room there is again, writing goes on by itself. What was acknowledged is there, also after a
/// kill. (Kafka takes the log directory offline, and with its last one the broker ends.)
@OnlyMillrace
class FullDiskTest {

  private static final int PARTITIONS = 3;
  private static final Duration PAUSE = Duration.ofMillis(2);

  @Test
  void writersWaitAndReadersReadWhileItLasts() throws IOException {
    try (SmallDisk disk = SmallDisk.ofMebibytes(48);
        NodeProcess node = NodeProcess.single(1).on(disk)) {
      node.serve();
      Clients clients = node.clients();
      String topic = clients.topic("kept", PARTITIONS);
      String other = clients.topic("in-the-way", 1, Map.of("segment.bytes", "4194304"));
      try (CheckedLoad records = new CheckedLoad(clients, topic, PARTITIONS, PAUSE)) {
        Await.untilTrue("records flow", () -> records.acknowledgedCount() > 300);
        int stored = fill(clients, other);

        records.checkAcknowledged();
        assertThat(clients.readAll(other)).hasSize(stored);
        assertThat(node.output()).contains("full");
        theCommandTellsWhy(node, other);

        get(clients.admin().deleteTopics(List.of(other)).all());
        long before = records.acknowledgedCount();
        Await.untilTrue("records flow again", () -> records.acknowledgedCount() > before + 300);
        node.kill();
        node.serve();
        records.finish();
        records.checkAllOnceAndInOrder();
      }
      node.stop();
    }
  }

  @Test
  void aKilledNodeStartsFromItsReserveWhenNoByteIsFree() {
    try (SmallDisk disk = SmallDisk.ofMebibytes(48);
        NodeProcess node = NodeProcess.single(1).on(disk)) {
      String ballast = disk.directory().resolve("ballast").toString();
      String reserve = disk.directory().resolve("data/.millrace_reserve").toString();
      node.serve();
      String topic = node.clients().topic("kept", 1);
      try (Producer<String, String> producer = node.clients().producer("acks", "all")) {
        get(producer.send(new ProducerRecord<>(topic, "kept")));
      }
      Await.untilTrue(
          "the last of the reserve's 4 MiB is written",
          () -> run(disk, "cmp", "-s", "-n", "4M", reserve, "/dev/zero") == 0);
      node.kill();
      run(disk, "dd", "if=/dev/zero", "bs=1k", "of=" + ballast);

      node.start();
      Await.untilTrue("the node names the full disk", () -> node.output().contains("is full"));
      node.awaitBrokers(1);
      assertThat(node.clients().readAll(topic)).hasSize(1);
      get(node.clients().admin().deleteTopics(List.of(topic)).all());
      run(disk, "rm", ballast);

      node.kill();
      run(disk, "rm", "-f", reserve);
      run(disk, "dd", "if=/dev/zero", "bs=1k", "of=" + ballast);
      String errors = node.startInVain().err();
      assertThat(errors).contains("no space left on the device", "Free some megabytes there");
      assertThat(errors).as("one line, no stack trace").doesNotContain("\tat ");
    }
  }

  private static int run(SmallDisk disk, String program, String... arguments) {
    return disk.inside(Program.ofSystem(program, "coreutils", arguments)).run().exitCode();
  }

  /// `produce` gives the broker's own reason, not a timeout's.
  private static void theCommandTellsWhy(NodeProcess node, String topic) throws IOException {
    Path lines =
        Files.writeString(Files.createTempFile(Suite.scratch(), "lines", ""), "x".repeat(99_999));
    Program.Ended refused =
        node.run(List.of("produce", topic, "-f", lines.toString(), "--timeout", "3"));
    Files.delete(lines);
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("KAFKA_STORAGE_ERROR").doesNotContain("is the node running");
  }

  /// Writes until not even a small record has room, and returns how many were acknowledged.
  private static int fill(Clients clients, String topic) {
    int stored = 0;
    try (Producer<String, String> producer =
        clients.producer("enable.idempotence", false, "retries", 0, "linger.ms", 0)) {
      for (int size = 256 << 10; size > 0; size /= 16) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, "x".repeat(size));
        Throwable refusal = null;
        while (refusal == null) {
          try {
            producer.send(record).get();
            stored++;
          } catch (ExecutionException e) {
            refusal = e.getCause();
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        }
        assertThat(refusal).isInstanceOf(RetriableException.class);
      }
    }
    return stored;
  }
}
