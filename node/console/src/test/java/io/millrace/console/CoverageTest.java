package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.console.records.HandWrittenCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The calls say "none", "all" and "well" only where that is known.
class CoverageTest {

  private ConsoleNode console;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    console = new ConsoleNode(dir);
  }

  @AfterEach
  void stop() {
    console.close();
  }

  @Test
  void aStoppedGroupIsReportedOnceWhileRecordsArriveAndIdleOnesAreNot() throws Exception {
    for (String topic : List.of("old", "orders")) {
      console.createTopic(topic, 1);
    }
    console.send(
        List.of(
            new ProducerRecord<>(
                "old", 0, System.currentTimeMillis() - 60_000, null, new byte[1])));
    for (int i = 0; i < 12; i++) {
      commit("idle-" + i, "old");
    }
    commit("stopped", "orders");
    commit("millrace-send-back.orders", "orders");

    ConsoleNode.await(() -> {
      console.send(List.of(new ProducerRecord<>("orders", new byte[1])));
      return console.get("overview").get("troubles").toString().contains("records arrive");
    });
    JsonNode overview = console.get("overview");
    assertThat(overview.at("/verdict/level").asText()).isEqualTo("warn");
    assertThat(overview.get("troubles").findValuesAsText("what"))
        .filteredOn(it -> it.contains("group"))
        .containsExactly("stopped: The group has no members while records arrive.");
    assertThat(overview.at("/groups/0/id").asText()).isEqualTo("stopped");
    assertThat(overview.at("/groupsCoverage/reason").asText()).isEqualTo("Showing 10 of 13.");
    JsonNode group = console.get("group", "id", "stopped");
    assertThat(group.get("behind")).isEqualTo(group.at("/partitions/0/behind"));
  }

  @Test
  void aProblemThatTheBrokerReportsIsTheReasonOfItsGroupAndIsListedOnce() throws Exception {
    console.createTopic("orders", 1);
    long nearRetentionMs =
        System.currentTimeMillis() - Duration.ofDays(7).minusMinutes(30).toMillis();
    console.send(List.of(new ProducerRecord<>("orders", 0, nearRetentionMs, null, new byte[1])));
    commit("billing", "orders");

    ConsoleNode.await(() -> console.get("overview").at("/groups/0/remedy").isTextual());
    JsonNode overview = console.get("overview");
    assertThat(
            overview
                .get("troubles")
                .valueStream()
                .filter(it -> it.path("link").asText().equals("/groups?g=billing"))
                .map(it -> it.get("what").asText()))
        .containsExactly(overview.at("/groups/0/reason").asText() + ".");
  }

  private void commit(String group, String topic) throws Exception {
    console
        .admin
        .alterConsumerGroupOffsets(
            group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
        .all()
        .get();
  }

  @Test
  void aListSaysWhyItIsEmpty() throws Exception {
    console.createTopic("orders", 1);
    assertThat(console.get("access").at("/quotasCoverage/state").asText()).isEqualTo("complete");
    assertThat(console.get("topics").at("/coverage/state").asText()).isEqualTo("complete");
    assertThat(console.get("topics", "q", "x-y").at("/coverage/state").asText())
        .isEqualTo("filtered");
    assertThat(console.get("find", "q", "retention.ms").at("/hits/0/name").asText())
        .isEqualTo("retention.ms of orders");

    console.visitor = ConsoleNode.visitor(it -> it != AclOperation.DESCRIBE_CONFIGS);
    assertThat(console.get("access").at("/quotasCoverage/state").asText()).isEqualTo("forbidden");
    console.visitor = ConsoleNode.visitor(_ -> false);
    assertThat(console.get("groups").at("/coverage/reason").asText())
        .contains("Your ACLs may hide groups.");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBusyKeyAppearsWithoutAHotPartitionAndItsQueryFindsIt(int partitions) throws Exception {
    console.createTopic("orders", partitions);
    byte[] busy = {0, (byte) 0xff, ' '};
    console.send(
        IntStream.range(0, 100)
            .mapToObj(i ->
                new ProducerRecord<>(
                    "orders", i % 10 < 4 ? busy : new byte[] {(byte) i}, new byte[10]))
            .toList());

    JsonNode keys = console.get("topic/keys", "name", "orders");
    assertThat(keys.at("/keys/0/query").asText()).isEqualTo("key:0x00ff20");
    assertThat(keys.at("/coverage/state").asText()).isEqualTo("complete");
    assertThat(console.call("messages", "topic", "orders", "q", "key:0x00ff20").lines)
        .filteredOn(it -> it.has("record"))
        .hasSize(40);
  }

  @Test
  void aTailCountsWhatItSkipsFollowsAddedPartitionsAndResumes() throws Exception {
    console.createTopic("orders", 1);
    console.send(List.of(new ProducerRecord<>("orders", new byte[1])));
    List<JsonNode> first = tail(null, lines -> lines.size() == 2, () -> null);
    assertThat(first.getFirst().has("following")).isTrue();
    console.send(Collections.nCopies(700, new ProducerRecord<>("orders", new byte[1])));

    List<JsonNode> lines =
        tail(
            first.get(1).get("position").asText(),
            all -> all.stream().anyMatch(it -> it.at("/record/partition").asInt() == 1),
            () -> {
              console
                  .admin
                  .createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                  .all()
                  .get();
              console.send(List.of(new ProducerRecord<>("orders", 1, null, new byte[1])));
              return null;
            });
    assertThat(
            lines.stream().mapToInt(it -> it.has("record") ? 1 : it.path("skipped").asInt()).sum())
        .isEqualTo(701);
    assertThat(lines).anyMatch(it -> it.has("skipped"));
  }

  private List<JsonNode> tail(
      String cursor, Predicate<List<JsonNode>> enough, Callable<?> meanwhile) throws Exception {
    var call =
        HandWrittenCall.by(console.visitor, "topic", "orders", "follow", "1", "cursor", cursor);
    Thread tail =
        Thread.ofVirtual()
            .start(
                new FutureTask<>(() -> call.answeredBy(console.routes.handler(true, "messages"))));
    try {
      ConsoleNode.await(() -> !call.lines.isEmpty());
      meanwhile.call();
      ConsoleNode.await(() -> enough.test(call.lines));
    } finally {
      tail.interrupt();
      tail.join();
    }
    return call.lines;
  }
}
