package io.millrace.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.connection.ApiCaller;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.security.Rights;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A broker whose process may open so many files that it takes 20 replicas, and has 10.
class ReplicaAdmissionTest {

  private final TestCluster cluster = new TestCluster().withBroker(1, false);
  private final List<String> forwarded = new ArrayList<>();
  private int hosted = 10;
  private boolean mayAlter = true;

  private ApiTable table() {
    Forwarder admission =
        new ReplicaAdmission(
            (_, body) -> CompletableFuture.completedFuture(agree(body)),
            1,
            cluster.view,
            Rights.of((_, _, _) -> mayAlter),
            cluster.configs,
            () -> hosted,
            20L * ReplicaAdmission.REPLICA_BYTES);
    return ApiTable.builder()
        .serve(ApiKeys.CREATE_TOPICS, new ForwardingHandler(admission))
        .serve(ApiKeys.CREATE_PARTITIONS, new ForwardingHandler(admission))
        .build();
  }

  /// A controller that does whatever it is asked for.
  private ApiMessage agree(ApiMessage body) {
    if (body instanceof CreateTopicsRequestData topics) {
      CreateTopicsResponseData answer = new CreateTopicsResponseData();
      topics
          .topics()
          .forEach(topic -> {
            forwarded.add(topic.name());
            answer.topics().add(new CreatableTopicResult().setName(topic.name()));
          });
      return answer;
    }
    forwarded.add(body.toString());
    return new CreatePartitionsResponseData();
  }

  private static CreatableTopic topic(String name, int partitions, int replicas) {
    return new CreatableTopic()
        .setName(name)
        .setNumPartitions(partitions)
        .setReplicationFactor((short) replicas);
  }

  private CreateTopicsResponseData create(CreatableTopic... topics) {
    CreateTopicsRequestData body = new CreateTopicsRequestData().setTimeoutMs(1000);
    body.topics().addAll(List.of(topics));
    return ApiCaller.ofBroker()
        .ask(table(), ApiKeys.CREATE_TOPICS, 7, body, CreateTopicsResponseData.class);
  }

  @Test
  void takesWhatFitsAndRefusesTheRestByName() {
    CreateTopicsResponseData answer = create(topic("fits", 10, 1), topic("more", 1, 1));
    assertThat(forwarded).containsExactly("fits");
    assertThat(answer.topics().find("fits").errorCode()).isZero();
    assertThat(answer.topics().find("more").errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
    assertThat(answer.topics().find("more").errorMessage())
        .contains("21 replicas but its limit is 20")
        .contains("-Xmx");
  }

  @Test
  void countsARequestOnlyUntilItIsAnswered() {
    create(topic("a", 10, 1));
    assertThat(create(topic("b", 10, 1)).topics().find("b").errorCode()).isZero();
    assertThat(create(topic("c", 11, 1)).topics().find("c").errorCode()).isNotZero();
    assertThat(create(topic("d", 10, 1)).topics().find("d").errorCode()).isZero();
  }

  @Test
  void reckonsWithItsShareWhereOthersTakeSome() {
    cluster.withBroker(2, false).withBroker(3, false).withBroker(4, true);
    create(topic("spread", 30, 1), topic("too-many", 31, 1));
    assertThat(forwarded).containsExactly("spread");
    forwarded.clear();
    create(topic("three-times", 10, 3), topic("again", 1, 3));
    assertThat(forwarded).containsExactly("three-times");
  }

  @Test
  void countsWhatIsAssignedToIt() {
    CreatableTopic topic = topic("assigned", -1, -1);
    for (int i = 0; i < 30; i++) {
      topic
          .assignments()
          .add(
              new CreatableReplicaAssignment()
                  .setPartitionIndex(i)
                  .setBrokerIds(List.of(i < 10 ? 1 : 2)));
    }
    create(topic, topic("more", 1, 1));
    assertThat(forwarded).containsExactly("assigned");
  }

  @Test
  void groupsAndTransactionsAlwaysGetTheirTopics() {
    hosted = 20;
    create(topic("__consumer_offsets", 50, 1), topic("orders", 1, 1));
    assertThat(forwarded).containsExactly("__consumer_offsets");
  }

  @Test
  void leavesItToTheControllerToRefuseWhoHasNoRight() {
    cluster.withTopic("orders", new Uuid(1, 1), 10);
    mayAlter = false;
    create(topic("new", 100, 1));
    assertThat(grow().results()).isEmpty();
    assertThat(forwarded).hasSize(2);
  }

  @Test
  void refusesMorePartitions() {
    cluster.withTopic("orders", new Uuid(1, 1), 10);
    CreatePartitionsResponseData answer = grow();
    assertThat(forwarded).isEmpty();
    assertThat(answer.results())
        .singleElement()
        .satisfies(result -> {
          assertThat(result.name()).isEqualTo("orders");
          assertThat(result.errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        });
  }

  private CreatePartitionsResponseData grow() {
    CreatePartitionsRequestData body = new CreatePartitionsRequestData().setTimeoutMs(1000);
    body.topics()
        .add(new CreatePartitionsTopic().setName("orders").setCount(21).setAssignments(null));
    return ApiCaller.ofBroker()
        .ask(table(), ApiKeys.CREATE_PARTITIONS, 3, body, CreatePartitionsResponseData.class);
  }
}
