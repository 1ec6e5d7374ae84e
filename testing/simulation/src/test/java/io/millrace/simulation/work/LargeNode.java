package io.millrace.simulation.work;

import io.millrace.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// A cluster whose first broker has ten times the usual partitions, topics, groups, members,
/// transactional ids, ACLs and connections.
final class LargeNode {
  static final String GROUP = "billing";
  static final int PARTITIONS = 4_000;
  static final int GROUPS = 5_000;
  private static final int OFFSETS_PER_GROUP = 25;
  private static final int TOPICS = 500;
  private static final int MEMBERS = 500;
  private static final int ACLS = 9_000;
  private static final int CONNECTIONS = 4_000;
  private static final String HOUR_MS = "3600000";

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "1",
          "share.coordinator.state.topic.num.partitions",
          "1",
          "authorizer.class.name",
          StandardAuthorizer.class.getName(),
          "principal.builder.class",
          Principals.class.getName(),
          "super.users",
          KafkaPrincipal.ANONYMOUS.toString(),
          "allow.everyone.if.no.acl.found",
          "true",
          "group.consumer.session.timeout.ms",
          HOUR_MS,
          "group.consumer.max.session.timeout.ms",
          HOUR_MS);

  final MeteredCluster cluster;
  final List<TopicIdPartition> orders;
  private final Client client;

  /// Clients are no super users, so that their requests search the ACLs.
  public static final class Principals extends DefaultKafkaPrincipalBuilder {
    public Principals() {
      super(null, null);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      return Meter.isClient(context.clientAddress())
          ? new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "client")
          : KafkaPrincipal.ANONYMOUS;
    }
  }

  LargeNode(int nodes) {
    cluster = new MeteredCluster(nodes, 1, 50_000, SETTINGS);
    orders = cluster.createOnFirstBroker("orders", PARTITIONS);
    client = cluster.connect(1, SimulatedCluster.BROKER_PORT, "consumer-1").lenient();
    cluster.createOnFirstBroker(Topic.GROUP_METADATA_TOPIC_NAME, 1);
    cluster.createOnFirstBroker(Topic.TRANSACTION_STATE_TOPIC_NAME, 1);
    var topics = new CreateTopicsRequestData().setTimeoutMs(60_000);
    for (int i = 0; i < TOPICS; i++) {
      topics
          .topics()
          .add(
              new CreatableTopic()
                  .setName("topic-" + i)
                  .setNumPartitions(1)
                  .setReplicationFactor((short) 1));
    }
    send(topics);
    send(
        new CreateAclsRequestData()
            .setCreations(IntStream.range(0, ACLS).mapToObj(LargeNode::acl).toList()));
    commit(GROUP, PARTITIONS);
    for (int i = 0; i < MEMBERS; i++) {
      send(
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId(GROUP)
              .setMemberId("member-" + i)
              .setRebalanceTimeoutMs(60_000)
              .setSubscribedTopicNames(List.of("orders"))
              .setTopicPartitions(List.of()));
      send(
          new InitProducerIdRequestData()
              .setTransactionalId("id-" + i)
              .setTransactionTimeoutMs(60_000));
    }
    for (int i = 0; i < GROUPS; i++) {
      commit("abandoned-" + i, OFFSETS_PER_GROUP);
    }
    cluster.drain();
    for (int i = 0; i < CONNECTIONS; i++) {
      cluster.send(
          cluster.connect(1).lenient(), openSession(orders.get(i)), ApiMessage.class, _ -> {});
      if (i % 100 == 0) {
        cluster.drain();
      }
    }
    cluster.drain();
  }

  void commit(String group, int partitions) {
    var commit =
        (OffsetCommitRequestData)
            new WideRequest(ApiKeys.OFFSET_COMMIT, orders.getFirst(), partitions).build();
    send(commit.setGroupId(group).setMemberId(""));
  }

  private void send(ApiMessage request) {
    cluster.send(client, request, ApiMessage.class, _ -> {});
  }

  private static FetchRequestData openSession(TopicIdPartition partition) {
    var topic =
        new FetchTopic()
            .setTopicId(partition.topicId())
            .setPartitions(List.of(new FetchPartition().setPartition(partition.partition())));
    return new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic));
  }

  private static AclCreation acl(int number) {
    return new AclCreation()
        .setResourceType(ResourceType.TOPIC.code())
        .setResourceName("secured-" + number)
        .setResourcePatternType(PatternType.LITERAL.code())
        .setPrincipal("User:" + number)
        .setHost("*")
        .setOperation(AclOperation.WRITE.code())
        .setPermissionType(AclPermissionType.ALLOW.code());
  }
}
