package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Subscriptions and queues of real clients after a failover.
@OnlyMillrace
class AfterFailoverTest {
  private static final Duration POLL = Duration.ofMillis(100);

  @AutoClose private static final NodeProcess EAST = Linking.node();
  @AutoClose private static final NodeProcess WEST = Linking.node();

  @BeforeAll
  static void failOver() {
    Linking.startPair(EAST, WEST);
    EAST.run("topic create pay-card pay-own.diverged -p 1").expectSuccess();
    EAST.run(
            "config set group jobs share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.jobs errors.deadletterqueue.copy.record.enable=true")
        .expectSuccess();
    Topics.write(EAST.clients(), "pay-card", "kept", 1);
    Linking.mirror(WEST, "pay-card");
    Topics.awaitEqual(EAST.clients(), WEST.clients(), "pay-card");
    WEST.awaitOutput("config describe group jobs", "dlq.jobs");
    Linking.execute(WEST, "pause pay-card");
    WEST.awaitOutput("health", "is paused");
    Topics.write(EAST.clients(), "pay-card", "saved", 1);
    Linking.execute(WEST, "failover pay-card");
    WEST.awaitOutput("link report pay-card", "is complete");
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aJavaPatternSkipsTheSideTopic(String protocol) {
    try (var consumer = EAST.clients().consumer("group.id", protocol, "group.protocol", protocol)) {
      if (protocol.equals("classic")) {
        consumer.subscribe(Pattern.compile("pay-.*"));
      } else {
        consumer.subscribe(new SubscriptionPattern("pay-.*"));
      }
      Await.until("a record", () -> consumer.poll(POLL), records -> !records.isEmpty());
      assertThat(consumer.assignment())
          .map(TopicPartition::topic)
          .containsOnly("pay-card", "pay-own.diverged");
    }
  }

  @Test
  void librdkafkaReadsTheSideTopicOnlyByName() {
    assertThat(kcat("pattern", "^pay-.*")).containsExactly("kept-0");
    assertThat(kcat("name", "pay-card.diverged")).containsExactly("saved-0");
    assertThat(EAST.run("topic list").out()).contains("pay-card.diverged");
  }

  private static List<String> kcat(String group, String subscription) {
    return Program.ofSystem(
            "kcat",
            "kcat",
            "-b",
            EAST.bootstrap(),
            "-e",
            "-X",
            "auto.offset.reset=earliest",
            "-G",
            group,
            subscription)
        .run()
        .expectSuccess()
        .out()
        .lines()
        .toList();
  }

  @Test
  void aRejectedJobGetsItsDeadLetter() {
    try (var worker =
        WEST.clients().shareConsumer("jobs", "share.acknowledgement.mode", "explicit")) {
      worker.subscribe(List.of("pay-card"));
      Await.until("a job", () -> worker.poll(POLL), jobs -> !jobs.isEmpty())
          .forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
      worker.commitSync();
    }
    Await.until(
        "the letter", () -> Topics.values(WEST.clients(), "dlq.jobs"), List.of("kept-0")::equals);
  }
}
