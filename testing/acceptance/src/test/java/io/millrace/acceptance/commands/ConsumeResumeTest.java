package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// However `consume --group` ends, the next run skips no record.
class ConsumeResumeTest {

  private static final List<String> VALUES =
      IntStream.range(0, 300).mapToObj(i -> "v" + i).toList();

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("group.initial.rebalance.delay.ms", "0")
          .with("group.consumer.min.heartbeat.interval.ms", "200")
          .with("group.consumer.heartbeat.interval.ms", "200");

  private final String topic = broker.clients().topic("resume", 3);

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void afterALimit(String protocol) {
    produce();
    List<String> read =
        new ArrayList<>(consume("--from-beginning -n 4 --group-protocol " + protocol));
    read.addAll(consume("-e --group-protocol " + protocol));
    assertThat(read).containsExactlyInAnyOrderElementsOf(VALUES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void afterJoiningAGroupThatHasMembers(String protocol) {
    produce();
    String other = broker.clients().topic("other", 1);
    try (Program.Running member =
        Millrace.command(
                "consume",
                other,
                "-g",
                topic,
                "--group-protocol",
                protocol,
                "-b",
                broker.bootstrap())
            .start()) {
      Await.untilTrue("the member has joined", () -> !broker.clients().committed(topic).isEmpty());
      assertThat(consume("--from-beginning -n 4 --group-protocol " + protocol)).hasSize(4);
      member.terminate().awaitEnd(Duration.ofSeconds(60));
    }
    assertThat(consume("-e")).hasSize(296);
  }

  @Test
  void afterARunFromTheEndThatReadNothing() {
    produce();
    assertThat(consume("-e")).isEmpty();
    produce();
    assertThat(consume("-e")).containsExactlyInAnyOrderElementsOf(VALUES);
  }

  @Test
  void afterRetentionHasPassedTheCommittedOffset() {
    consume("-e");
    produce();
    broker.clients().trim(new TopicPartition(topic, 0), 10);
    assertThat(consume("-e")).hasSize(290);
  }

  @Test
  void afterAPartitionWasAdded() {
    consume("-e");
    Clients.get(
        broker
            .clients()
            .admin()
            .createPartitions(Map.of(topic, NewPartitions.increaseTo(4)))
            .all());
    try (var producer = broker.clients().producer()) {
      Clients.get(producer.send(new ProducerRecord<>(topic, 3, null, "added")));
    }
    assertThat(consume("-e")).containsExactly("added");
  }

  @Test
  void afterAClosedPipe() {
    produce();
    assertThat(piped("--from-beginning -e", "head -4")).hasSize(4);
    assertThat(piped("-e", "cat")).containsExactlyInAnyOrderElementsOf(VALUES);
    assertThat(consume("-e")).isEmpty();
  }

  @Test
  void afterASignal() {
    try (Producer<String, String> producer = broker.clients().producer()) {
      producer.send(new ProducerRecord<>(topic, 0, null, "first"));
    }
    try (Program.Running running = Millrace.command(words("--from-beginning")).start()) {
      Await.untilTrue("the record is printed", () -> running.out().contains("first"));
      running.terminate().awaitEnd(Duration.ofSeconds(60));
    }
    produce();
    assertThat(consume("-e")).containsExactlyInAnyOrderElementsOf(VALUES);
  }

  @Test
  void waitingForNewRecordsIsNoTimeOut() {
    consume("-e"); // Loads the classes, which would count against the short time-out.
    Program.Ended ended =
        Commands.run(
            List.of(
                "consume",
                topic,
                "-n",
                "1",
                "--timeout",
                "3",
                "--idle-timeout",
                "5",
                "-b",
                broker.bootstrap()));
    assertThat(ended.err()).contains("only 0 of 1 records arrived");
  }

  private void produce() {
    broker
        .clients()
        .produce(VALUES.size(), i -> new ProducerRecord<>(topic, i % 3, null, VALUES.get(i)));
  }

  private String[] words(String options) {
    return "consume %1$s -g %1$s -b %2$s %3$s"
        .formatted(topic, broker.bootstrap(), options)
        .split(" ");
  }

  private List<String> consume(String options) {
    return Commands.run(List.of(words(options))).expectSuccess().lines();
  }

  private List<String> piped(String options, String reader) {
    return Millrace.command(words(options))
        .behind(List.of("sh", "-c", "\"$0\" \"$@\" | " + reader))
        .run()
        .lines();
  }
}
