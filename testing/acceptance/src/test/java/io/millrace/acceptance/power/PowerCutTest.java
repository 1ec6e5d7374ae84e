package io.millrace.acceptance.power;

import static io.millrace.acceptance.harness.LoopDisk.FileSystem.EXT4;
import static io.millrace.acceptance.harness.LoopDisk.FileSystem.XFS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.CutsPower;
import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// All nodes lose power under load, just after a removal that the trash must be able to undo.
@CutsPower
@OnlyMillrace
class PowerCutTest {
  private static final String DELETED = "drafts";
  private static final TopicPartition TRIMMED = new TopicPartition("letters", 0);
  private static final String GROUP = "reports";
  private static final List<String> VALUES =
      IntStream.range(0, 20).mapToObj(Integer::toString).toList();

  @Test
  void threeNodesLoseNothing() {
    cutTwice(EXT4, XFS, EXT4);
  }

  /// No other replica can make up for a loss.
  @ParameterizedTest
  @EnumSource
  void aSingleNodeLosesNothing(FileSystem type) {
    cutTwice(type);
  }

  /// The first node's log is behind when the others fail.
  @ParameterizedTest
  @EnumSource
  void nodesThatFailInTurnLoseNothing(FileSystem type) {
    try (var cluster = new MachineCluster(type, type, type)) {
      cluster.start().awaitHealthy();
      try (var workload = new Workload(cluster)) {
        workload.saturate();
        cluster.cutPower(List.of(cluster.node(1)));
        workload.saturate();
        cluster.cutPower(List.of(cluster.node(2), cluster.node(3)));
        cluster.start().awaitHealthy();
        workload.check();
      }
    }
  }

  private static void cutTwice(FileSystem... fileSystems) {
    try (var cluster = new MachineCluster(fileSystems)) {
      cluster.start().awaitHealthy();
      try (var workload = new Workload(cluster)) {
        cutAfterADeletion(cluster, workload);
        cutAfterATrimAndAGroupsDeletion(cluster, workload);
      }
    }
  }

  /// The applications keep running, and retry their requests.
  private static void cutAfterADeletion(MachineCluster cluster, Workload workload) {
    Clients clients = cluster.clients();
    fill(clients, DELETED);
    workload.saturate();
    Clients.get(clients.admin().deleteTopics(List.of(DELETED)).all());

    cluster.cutPower();

    cluster.start().awaitHealthy();
    workload.check();
    cluster.succeed("trash restore " + DELETED + " --execute");
    assertFilled(clients, DELETED);
  }

  /// The applications lose power too, so the consumers depend on what they have committed.
  private static void cutAfterATrimAndAGroupsDeletion(MachineCluster cluster, Workload workload) {
    Clients clients = cluster.clients();
    fill(clients, TRIMMED.topic());
    clients.commit(GROUP, TRIMMED, 15);
    workload.saturate();
    clients.trim(TRIMMED, 10);
    Clients.get(clients.admin().deleteConsumerGroups(List.of(GROUP)).all());

    cluster.cutPower();

    cluster.start();
    workload.abort();
    cluster.awaitHealthy();
    workload.check();
    assertThat(clients.offset(TRIMMED, OffsetSpec.earliest())).isEqualTo(10);
    assertThat(clients.committed(GROUP)).isEmpty();
    cluster.succeed("trash restore " + GROUP + " --group --execute");
    assertThat(Clients.at(clients.committed(GROUP), TRIMMED).offset()).isEqualTo(15);
    cluster.succeed("trash restore " + TRIMMED.topic() + " --as untrimmed --execute");
    assertFilled(clients, "untrimmed");
  }

  private static void fill(Clients clients, String topic) {
    clients.create(new NewTopic(topic, 1, (short) -1));
    clients.produce(VALUES.size(), i -> new ProducerRecord<>(topic, VALUES.get(i)));
  }

  private static void assertFilled(Clients clients, String topic) {
    assertThat(clients.readAll(topic)).map(ConsumerRecord::value).isEqualTo(VALUES);
  }
}
