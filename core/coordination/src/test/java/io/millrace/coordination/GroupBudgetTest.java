package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.budget.BudgetUsage;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupBudgetTest {
  private static final int LIMIT = 400_000;
  private static final Errors REFUSED = Errors.COORDINATOR_LOAD_IN_PROGRESS;

  private final TestCluster cluster =
      new TestCluster().with("offsets.retention.minutes", 10).start();
  private final GroupClient leaking = new GroupClient(cluster, "leaking-1");
  private final GroupClient checkout = new GroupClient(cluster, "checkout");
  private int created;

  private enum State {
    OFFSETS,
    CLASSIC_GROUPS,
    CLASSIC_MEMBERS,
    CONSUMER_GROUPS,
    CONSUMER_MEMBERS,
    SHARE_GROUPS,
    STREAMS_GROUPS
  }

  GroupBudgetTest() {
    cluster.node.budgets().limitHeap(LIMIT);
  }

  private BudgetUsage usage() {
    return cluster.node.budgets().usage().getFirst();
  }

  private Errors create(State state) {
    String group = state.name().endsWith("MEMBERS") ? "one" : "made-up-" + created;
    String member = GroupClient.memberId(++created);
    var service = cluster.host().service();
    return Errors.forCode(
        switch (state) {
          case OFFSETS -> leaking.now(leaking.commit(group, 0, 1)).code();
          case CLASSIC_GROUPS, CLASSIC_MEMBERS -> leaking.now(leaking.join(group, "")).errorCode();
          case CONSUMER_GROUPS, CONSUMER_MEMBERS ->
              leaking.now(leaking.consumerHeartbeat(group, member, 0, List.of())).errorCode();
          case SHARE_GROUPS -> {
            var join =
                new ShareGroupHeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId(member)
                    .setSubscribedTopicNames(List.of("orders"));
            yield leaking
                .now(
                    service.shareGroupHeartbeat(
                        leaking.context(ApiKeys.SHARE_GROUP_HEARTBEAT), join))
                .errorCode();
          }
          case STREAMS_GROUPS -> {
            var input =
                new StreamsGroupHeartbeatRequestData.Subtopology()
                    .setSubtopologyId("0")
                    .setSourceTopics(List.of("orders"));
            var join =
                new StreamsGroupHeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId(member)
                    .setProcessId(member)
                    .setRebalanceTimeoutMs(5_000)
                    .setActiveTasks(List.of())
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(List.of())
                    .setTopology(
                        new StreamsGroupHeartbeatRequestData.Topology()
                            .setSubtopologies(List.of(input)));
            yield leaking
                .now(
                    service.streamsGroupHeartbeat(
                        leaking.context(ApiKeys.STREAMS_GROUP_HEARTBEAT), join))
                .data()
                .errorCode();
          }
        });
  }

  private void fill(State state) {
    for (Errors error = create(state); error != REFUSED; error = create(state)) {
      assertThat(error).isIn(Errors.NONE, Errors.MEMBER_ID_REQUIRED);
      assertThat(created).isLessThan(1_000);
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheApplicationThatFillsTheBudgetIsRefusedUntilItsStateExpires(State state) {
    fill(state);
    assertThat(usage().used()).isBetween(LIMIT * 9L / 10, (long) LIMIT);
    assertThat(usage().largest().getFirst().name()).contains("leaking-*");
    String member = checkout.joinAlone("checkout");
    assertThat(checkout.now(checkout.commit("checkout", member, 1, 0, 7))).isEqualTo(Errors.NONE);

    cluster.advance(1_900_000);
    assertThat(create(State.OFFSETS)).isEqualTo(Errors.NONE);
    // Share groups lose only their members.
    if (state != State.SHARE_GROUPS) {
      assertThat(usage().used()).as("the last group alone").isLessThan(1_200);
    }
  }

  @Test
  void existingGroupsOfTheRefusedApplicationContinue() {
    fill(State.OFFSETS);
    String member = leaking.joinAlone("made-up-0");
    assertThat(leaking.now(leaking.commit("made-up-0", member, 1, 5, 7))).isEqualTo(Errors.NONE);
    assertThat(leaking.committed("made-up-0")).containsEntry(0, 1L).containsEntry(5, 7L);
  }

  @ParameterizedTest
  @EnumSource(names = {"OFFSETS", "CONSUMER_GROUPS"})
  void restartsKeepTheSizeAndTheOwner(State state) {
    fill(state);
    cluster.settle();
    long used = usage().used();
    cluster.stop();
    assertThat(usage().used()).isZero();
    cluster.start().advance(100);
    assertThat(usage().used()).isEqualTo(used);
    fill(state);
    assertThat(usage().used()).isLessThan(used + LIMIT / 64);
    assertThat(checkout.now(checkout.commit("checkout", 0, 1))).isEqualTo(Errors.NONE);
  }

  private ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
    return leaking.now(
        cluster
            .host()
            .service()
            .consumerGroupHeartbeat(leaking.context(ApiKeys.CONSUMER_GROUP_HEARTBEAT), request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"subscription", "assignment", "pattern"})
  void aMemberCannotOutgrowTheBudgetAndCanStillCommitAndLeave(String growing) {
    String member = GroupClient.memberId(1);
    int epoch = leaking.now(leaking.consumerHeartbeat("one", member, 0, List.of())).memberEpoch();
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId("one")
            .setMemberId(member)
            .setMemberEpoch(epoch);
    List<String> names = IntStream.range(0, 400).mapToObj(it -> "t".repeat(240) + it).toList();
    switch (growing) {
      case "subscription" -> request.setSubscribedTopicNames(names);
      case "assignment" -> {
        cluster.addTopic("wide", new Uuid(8, 0), 6_000);
        request.setSubscribedTopicNames(List.of("wide"));
      }
      default -> {
        names.forEach(name -> cluster.addTopic(name, new Uuid(8, ++created), 1));
        request.setSubscribedTopicRegex("t.*");
      }
    }
    for (int i = 0; i < 12; i++) {
      cluster.advance(5_000);
      request.setMemberEpoch(Math.max(request.memberEpoch(), heartbeat(request).memberEpoch()));
    }

    assertThat(usage().refusals()).isGreaterThan(1);
    assertThat(usage().used()).isLessThan(LIMIT / 10);
    assertThat(leaking.now(leaking.commit("one", member, request.memberEpoch(), 0, 7)))
        .isEqualTo(Errors.NONE);
    assertThat(heartbeat(request.setMemberEpoch(-1)).errorCode()).isZero();
  }

  @Test
  void aClassicAssignmentBeyondTheBudgetIsRefused() {
    String member = leaking.joinAlone("one");
    int generation = leaking.now(leaking.join("one", member)).generationId();
    assertThat(leaking.sync("one", member, generation, Map.of(member, new byte[LIMIT])))
        .isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    assertThat(leaking.sync("one", member, generation, Map.of(member, new byte[LIMIT / 2])))
        .isEqualTo(Errors.NONE);
    assertThat(usage().used()).isBetween(LIMIT / 2L, LIMIT / 2L + 5_000);
  }

  @Test
  void aFollowedShardHasItsSpaceReserved() {
    cluster.moveOffsetsPartition(1, false);
    cluster.settle();
    assertThat(usage().limit()).isEqualTo(LIMIT / 2);
    cluster.moveOffsetsPartition(1, true);
    cluster.advance(100);
    assertThat(usage().limit()).isEqualTo(LIMIT);
  }

  @Test
  void aFailedAppendChargesNothing() {
    checkout.now(checkout.commit("checkout", 0, 1));
    long used = usage().used();
    for (int attempt = 0; attempt < 2; attempt++) {
      cluster.logOf("checkout").failNextAppend(Errors.NOT_ENOUGH_REPLICAS);
      assertThat(checkout.now(checkout.commit("checkout", 1, 1))).isNotEqualTo(Errors.NONE);
    }
    cluster.advance(2_000);
    assertThat(usage().used()).isEqualTo(used);
  }

  @ParameterizedTest
  @EnumSource
  void pendingOffsetsAreChargedUntilTheirTransactionEnds(TransactionResult result) {
    checkout.now(checkout.commit("checkout", 0, 1));
    long used = usage().used();
    var service = cluster.host().service();
    var offset = new TxnOffsetCommitRequestPartition().setCommittedMetadata("at 20");
    var topic = new TxnOffsetCommitRequestTopic().setName("orders").setPartitions(List.of(offset));
    var request =
        new TxnOffsetCommitRequestData()
            .setGroupId("checkout")
            .setProducerId(5)
            .setTopics(List.of(topic));
    checkout.now(
        service.commitTransactionalOffsets(
            checkout.context(ApiKeys.TXN_OFFSET_COMMIT), request, BufferSupplier.NO_CACHING));
    assertThat(usage().used()).isGreaterThan(used + 100);

    var shard =
        new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, service.partitionFor("checkout"));
    checkout.now(service.completeTransaction(shard, 5, (short) 1, 0, result, (short) 2));
    assertThat(usage().used()).isEqualTo(used + (result == TransactionResult.COMMIT ? 1 : 0));
  }
}
