package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.client.ShareRequests.GROUP;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.simulation.client.BlockingClient;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Directed tests of share groups with `share.order=key`.
public final class OrderScenes {
  private static final String ORDER = "share.order=key";

  private OrderScenes() {}

  private static KeyOrderStatus status(QueueStage queue) {
    BlockingClient broker = queue::call;
    var report =
        broker.read(SharePartitionStatus.OPERATION, new SharePartitionStatus.Request(List.of()));
    return report.brokers().values().iterator().next().getFirst().order();
  }

  /// Fetches and accepts until nothing is delivered. Returns the number of records.
  private static int drain(QueueStage.Member member) {
    int accepted = 0;
    for (List<Long> held = member.fetch(1_000); !held.isEmpty(); held = member.fetch(1_000)) {
      member.acknowledge(ACCEPT, held.stream().mapToLong(Long::longValue).toArray());
      accepted += held.size();
    }
    return accepted;
  }

  public static void aWaitingFetchGetsTheSuccessorAtTheCommit() {
    QueueStage queue = new QueueStage(ORDER).produceKeys(List.of("a", "a"));
    var first = queue.member("first");
    assertThat(first.fetch(2)).containsExactly(0L);
    var waiting = queue.member("second").start(it -> it.setMaxWaitMs(20_000));
    queue.pass(1);
    long before = queue.nanos();
    first.acknowledge(ACCEPT, 0);
    assertThat(QueueStage.offsets(waiting.get())).containsExactly(1L);
    assertThat(queue.nanos() - before).isLessThan(SECOND);
  }

  /// A power failure could lose the acknowledgement, which would give the order 0, 1, 0.
  public static void aSuccessorWaitsUntilTheAcknowledgementIsOnDisk() {
    QueueStage queue = new QueueStage(ORDER).produceKeys(List.of("a", "a"));
    var first = queue.member("first");
    assertThat(first.fetch(1)).containsExactly(0L);
    var waiting = queue.member("second").start(it -> it.setMaxWaitMs(5_000));
    queue.stage.world.runFor(SECOND / 10);
    SimulatedNode node = queue.stage.cluster.nodes().getFirst();
    long writableNanos = queue.stage.world.nanos() + SECOND;
    node.machine().disk().faults().hang(Path.of("/"), writableNanos);
    var _ = first.start(it -> ShareRequests.acknowledge(it.setMaxRecords(0), 0, 0, ACCEPT));
    assertThat(QueueStage.offsets(waiting.get())).containsExactly(1L);
    assertThat(queue.stage.world.nanos()).isGreaterThanOrEqualTo(writableNanos);
  }

  public static void aHoldEndsWithoutAnyRequest() {
    QueueStage queue = new QueueStage(ORDER).produceKeys(List.of("a", "a"));
    var crashing = queue.member("crashing");
    crashing.fetch(1);
    long before = queue.nanos();
    crashing.crash();
    var other = queue.member("other");
    assertThat(other.fetch(1)).containsExactly(0L);
    other.acknowledge(ACCEPT, 0);
    assertThat(status(queue).heldKeys()).isOne();
    assertThat(QueueStage.offsets(other.start(it -> it.setMaxWaitMs(40_000)).get()))
        .containsExactly(1L);
    assertThat(queue.nanos() - before).isBetween(29 * SECOND, 31 * SECOND);
  }

  public static void aLockIsAssumedThroughTwoRestarts() {
    QueueStage queue = new QueueStage(ORDER).produceKeys(List.of("a", "a"));
    assertThat(queue.member("slow").fetch(1)).containsExactly(0L);
    queue.restart();
    var second = queue.member("second");
    assertThat(second.fetch(1)).containsExactly(0L);
    second.acknowledge(ACCEPT, 0);
    queue.restart();
    queue.produceKeys(List.of("b", "b"));
    var third = queue.member("third");
    assertThat(drain(third)).isEqualTo(2);
    queue.pass(30);
    assertThat(third.fetch(1)).containsExactly(1L);
  }

  public static void otherKeysPass120000RecordsBehindAStuckOne() {
    QueueStage queue = new QueueStage(ORDER, "share.retry.schedule=1h");
    var member = queue.member("a");
    queue.produceKeys(List.of("stuck"));
    member.fetch(1);
    member.acknowledge(RELEASE, 0);
    // Each waiting record lies between finished ones, which makes the largest state.
    for (int batch = 0; batch < 24; batch++) {
      queue.produceKeys(
          IntStream.range(0, 10_000).mapToObj(i -> i % 2 == 0 ? "key-" + i : "stuck").toList());
    }
    assertThat(drain(member)).isEqualTo(120_000);
    assertThat(status(queue))
        .isEqualTo(
            new KeyOrderStatus(
                120_000, 0, false, new KeyOrderStatus.Blocker("stuck", 0, "backoff", 1, 120_000)));

    queue.restart();
    member = queue.member("b");
    queue.produceKeys(List.of("late"));
    member.fetch(0);
    assertThat(QueueStage.offsets(member.start(it -> it.setMaxWaitMs(5_000)).get()))
        .containsExactly(240_001L);
    member.acknowledge(ACCEPT, 240_001);

    queue.produceKeys(Collections.nCopies(12_000, "stuck")).produceKeys(List.of("beyond"));
    assertThat(member.fetch(1)).isEmpty();
    assertThat(status(queue).limitReached()).isTrue();
    assertThat(queue.health()).contains("limit of waiting records").doesNotContain("\"stuck\"");
  }

  public static void workersDivideTheReadyKeys() {
    QueueStage queue = new QueueStage(ORDER);
    var first = queue.member("first");
    queue.produceKeys(IntStream.range(0, 200).mapToObj(i -> "key-" + i).toList());
    assertThat(first.fetch(500)).hasSize(1);
    first.acknowledge(ACCEPT, 0);
    drain(first);
    queue.member("second").fetch(1);
    queue.member("third").fetch(1);
    queue.produceKeys(IntStream.range(0, 90).mapToObj(i -> "key-" + i).toList());
    var response = first.start(it -> it.setShareAcquireMode((byte) 0)).get();
    assertThat(QueueStage.offsets(response)).hasSize(30);
  }

  public static void readingAheadKeepsTheDelay() {
    QueueStage queue = new QueueStage(ORDER, "share.delivery.delay.ms=5000");
    queue.produceKeys(List.of("a")).pass(5);
    queue.produceKeys(List.of("b"));
    var member = queue.member("a");
    assertThat(drain(member)).isOne();
    assertThat(QueueStage.offsets(member.start(it -> it.setMaxWaitMs(9_000).setMinBytes(2)).get()))
        .containsExactly(1L);
  }

  public static void theOrderStartsAndEndsInARunningGroup() {
    QueueStage queue = new QueueStage().produceKeys(List.of("a", "a", "a", "a"));
    var first = queue.member("first");
    var second = queue.member("second");
    assertThat(first.fetch(2)).containsExactly(0L, 1L);
    assertThat(queue.configureGroup(ORDER)).isEqualTo(Errors.NONE);
    queue.pass(1);
    first.acknowledge(RELEASE, 0);
    assertThat(second.fetch(9)).isEmpty();
    first.acknowledge(ACCEPT, 1);
    assertThat(second.fetch(9)).containsExactly(0L);
    queue.configureGroup("share.order=none");
    queue.pass(1);
    assertThat(first.fetch(9)).containsExactly(2L, 3L);
  }

  public static void everyMemberGetsEveryPartitionWhileTheGroupIsOrdered() {
    QueueStage queue = new QueueStage();
    var topic =
        new TopicSetUp(
            queue.stage.world.node(SimulatedCluster.CLIENTS),
            queue.stage.cluster.bootstrap(),
            "wide",
            6,
            1);
    topic.start();
    queue.stage.await("the topic", topic::isDone);
    Map<String, Integer> epochs = new HashMap<>();
    Map<String, Integer> partitions = new HashMap<>();
    for (String order : List.of("none", "key", "none")) {
      queue.configureGroup("share.order=" + order);
      for (int round = 0; round < 4; round++) {
        queue.pass(1);
        for (String member : List.of("a", "b", "c")) {
          var response =
              (ShareGroupHeartbeatResponseData)
                  queue.call(
                      new ShareGroupHeartbeatRequestData()
                          .setGroupId(GROUP)
                          .setMemberId(member)
                          .setMemberEpoch(epochs.getOrDefault(member, 0))
                          .setSubscribedTopicNames(List.of("wide")));
          assertThat(response.errorCode()).isZero();
          epochs.put(member, response.memberEpoch());
          if (response.assignment() != null) {
            partitions.put(
                member,
                response.assignment().topicPartitions().stream()
                    .mapToInt(it -> it.partitions().size())
                    .sum());
          }
        }
      }
      assertThat(partitions.values()).as(order).containsOnly(order.equals("key") ? 6 : 2);
    }
  }
}
