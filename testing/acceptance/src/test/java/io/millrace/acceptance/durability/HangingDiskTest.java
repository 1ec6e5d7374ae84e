package io.millrace.acceptance.durability;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreloadLibrary;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Three nodes with one event loop and two disks each. Disk `a` also holds the metadata log.
@OnlyMillrace
@Exclusive
class HangingDiskTest {
  private static final Path HOME = Suite.scratchDirectory("hanging");
  private static final Path FAULT = HOME.resolve("fault");
  private static final String SHIM =
      "../benchmark/src/main/resources/io/millrace/benchmark/broker/faulty-disk.c";
  private static final LocalCluster CLUSTER =
      new LocalCluster(
          HOME.resolve("cluster"),
          "log.dirs=" + HOME + "/{id}a," + HOME + "/{id}b",
          "metadata.log.dir=" + HOME + "/{id}a",
          "log.retention.check.interval.ms=500");

  private static Clients clients;

  @BeforeAll
  static void start() throws IOException {
    String library = PreloadLibrary.compile(SHIM, HOME);
    CLUSTER.start(words ->
        Millrace.command(words.toArray(String[]::new))
            .with("LD_PRELOAD", library)
            .with("FAULTY_DISK", FAULT.toString())
            .with("MILLRACE_OPTS", "-XX:ActiveProcessorCount=2 -XX:TieredStopAtLevel=1")
            .run());
    clients = new Clients(CLUSTER.bootstrap());
  }

  @AfterEach
  void repair() throws IOException {
    Files.deleteIfExists(FAULT);
  }

  @AfterAll
  static void stop() {
    CLUSTER.stop();
    clients.close();
    Suite.delete(HOME);
  }

  @Test
  void writesHangOnTheMetadataDiskOfTheActiveController() throws IOException {
    survives(
        "write",
        get(clients.admin().describeMetadataQuorum().quorumInfo()).leaderId(),
        "a",
        Map.of());
  }

  @Test
  void syncsHang() throws IOException {
    survives("sync", 1, "b", Map.of("flush.messages", "1"));
  }

  @Test
  void everyCallHangs() throws IOException {
    survives("all", 2, "b", Map.of("segment.ms", "1", "message.timestamp.type", "LogAppendTime"));
  }

  @Test
  void retentionHangsInARenameUnderThePartitionsGuard() throws IOException {
    survives("rename", 3, "b", Map.of("retention.ms", "1"));
  }

  @Test
  void followersThatTheIsrNeedsContinueOnASlowDisk() throws IOException {
    String topic = topic(List.of(1, 2), Map.of("min.insync.replicas", "2"));
    try (var producer = clients.producer()) {
      write(producer, "before", topic);
      Files.writeString(FAULT, "write 10000 " + HOME.resolve("2b"));
      for (int i = 0; i < 30; i++) {
        write(producer, "during", topic);
      }
    }
    Path segment =
        Path.of(topic + "-" + partitionIn(HOME.resolve("2b"), topic), "0".repeat(20) + ".log");
    Path leader = HOME.resolve(Files.exists(HOME.resolve("1a").resolve(segment)) ? "1a" : "1b");
    assertThat(HOME.resolve("2b").resolve(segment))
        .isNotEmptyFile()
        .hasSameBinaryContentAs(leader.resolve(segment));
  }

  private void survives(String call, int broker, String disk, Map<String, String> settings)
      throws IOException {
    Path directory = HOME.resolve(broker + disk);
    int second = broker % 3 + 1;
    int third = second % 3 + 1;
    String led = topic(List.of(broker, second, third), settings);
    String followed = topic(List.of(second, third, broker), settings);
    String single = topic(List.of(broker), Map.of());
    try (var producer = clients.producer()) {
      write(producer, "before", led, followed, single);
      Files.writeString(FAULT, call + " 0 " + directory);

      write(producer, "first", led, followed);

      for (String topic : List.of(led, followed)) {
        Await.until(
            "the replica leaves the ISR",
            () -> state(topic, partitionIn(directory, topic)),
            it -> it.isr().size() == 2 && it.leader().id() != broker);
      }
      write(producer, "during", led, followed);
      get(
          producer.send(
              new ProducerRecord<>(single, 1 - partitionIn(directory, single), null, "healthy")));
      Program.Ended health =
          Commands.run(List.of("health", "--timeout", "60", "-b", clients.bootstrap()));
      assertThat(health.out() + health.err())
          .contains("the disk of " + directory + " on broker " + broker)
          .doesNotContain("advertised.listeners");
      assertThat(state(single, partitionIn(directory, single)).leader().id()).isEqualTo(broker);

      repair();
      Await.until(
          "the replica leads again",
          () -> state(led, partitionIn(directory, led)),
          it -> it.isr().size() == 3 && it.leader().id() == broker);
      write(producer, "after", led, followed, single);
    }
    if (!settings.containsKey("retention.ms")) {
      assertThat(clients.readAll(led))
          .extracting(ConsumerRecord::value)
          .containsExactly(
              "before", "first", "during", "after", "before", "first", "during", "after");
    }
  }

  /// Each broker puts one of its two partitions on each disk.
  private static String topic(List<Integer> replicas, Map<String, String> settings) {
    String name = Suite.unique("disk");
    clients.create(new NewTopic(name, Map.of(0, replicas, 1, replicas)).configs(settings));
    return name;
  }

  private static int partitionIn(Path directory, String topic) {
    return Files.exists(directory.resolve(topic + "-0")) ? 0 : 1;
  }

  private static TopicPartitionInfo state(String topic, int partition) {
    return clients.describe(topic).partitions().get(partition);
  }

  private static void write(Producer<String, String> producer, String value, String... topics) {
    for (String topic : topics) {
      for (int partition = 0; partition < 2; partition++) {
        get(producer.send(new ProducerRecord<>(topic, partition, null, value)));
      }
    }
  }
}
