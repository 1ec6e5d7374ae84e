package io.millrace.server.rights;

import io.millrace.server.rights.RightsTable.Listener;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// A cluster that is asked what the rows of the table say, of whatever software. Clients are known
/// by their ids; which of them lack rights is the cluster's own matter.
///
/// The acceptance suite asks Apache Kafka and Millrace by this very file.
public abstract class AskedCluster implements AutoCloseable {

  /// Longer than any test.
  private static final String LONG = "3600000";

  /// What a node needs so that nothing is written later than it is asked for.
  public static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("offsets.topic.num.partitions", "1"),
          Map.entry("transaction.state.log.num.partitions", "1"),
          Map.entry("metadata.max.idle.interval.ms", "0"),
          Map.entry("group.consumer.assignor.offload.enable", "false"),
          Map.entry("group.consumer.assignment.interval.ms", "0"),
          Map.entry("group.consumer.session.timeout.ms", LONG),
          Map.entry("group.consumer.max.session.timeout.ms", LONG),
          Map.entry("group.streams.assignor.offload.enable", "false"),
          Map.entry("group.streams.assignment.interval.ms", "0"),
          Map.entry("group.streams.session.timeout.ms", LONG),
          Map.entry("group.streams.max.session.timeout.ms", LONG),
          Map.entry("group.streams.initial.rebalance.delay.ms", "0"));

  private static final long PATIENCE_NANOS = 60_000_000_000L;
  private static final String OBSERVER = "observer";

  private final Map<String, Object> ids = new HashMap<>();

  protected abstract AbstractResponse send(
      String clientId, Listener listener, ApiKeys api, short version, ApiMessage request)
      throws IOException;

  public final Set<ApiKeys> advertised(Listener listener) throws IOException {
    var versions =
        (ApiVersionsResponseData)
            ask(
                listener,
                ApiKeys.API_VERSIONS,
                3,
                "{clientSoftwareName=rights clientSoftwareVersion=1}");
    return versions.apiKeys().stream()
        .map(api -> ApiKeys.forId(api.apiKey()))
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(ApiKeys.class)));
  }

  /// Makes a topic, a group of each kind, and a transaction that goes on.
  ///
  /// @param begins the client that begins them, for which it needs no right to create topics
  public final void fill(String begins) throws IOException {
    var topics =
        (CreateTopicsResponseData)
            ask(
                Listener.BROKER,
                ApiKeys.CREATE_TOPICS,
                7,
                "{topics=[{name=orders numPartitions=1 replicationFactor=1}] timeoutMs=20000}");
    ids.put("orders", topics.topics().find("orders").topicId());
    for (String key : List.of("keyType=0 key=readers", "keyType=1 key=payments")) {
      askUntilAnswered(begins, Listener.BROKER, ApiKeys.FIND_COORDINATOR, 3, "{" + key + "}");
    }
    String partition = "topics=[{name=orders partitions=[{partitionIndex=0 committedOffset=5}]}]";
    ask(Listener.BROKER, ApiKeys.OFFSET_COMMIT, 9, "{groupId=readers " + partition + "}");
    ask(
        Listener.BROKER,
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        1,
        "{groupId=modern memberId=one memberEpoch=0 rebalanceTimeoutMs=5000"
            + " subscribedTopicNames=[orders] topicPartitions=[]}");
    ask(
        Listener.BROKER,
        ApiKeys.STREAMS_GROUP_HEARTBEAT,
        0,
        "{groupId=app memberId=one memberEpoch=0 rebalanceTimeoutMs=5000 processId=p"
            + " clientTags=[] activeTasks=[] standbyTasks=[] warmupTasks=[]"
            + " topology={epoch=0 subtopologies=[{subtopologyId=0 sourceTopics=[orders]}]}}");
    var producer =
        (InitProducerIdResponseData)
            ask(
                Listener.BROKER,
                ApiKeys.INIT_PRODUCER_ID,
                4,
                "{transactionalId=payments transactionTimeoutMs=600000}");
    ids.put("payments", producer.producerId());
    ask(
        Listener.BROKER,
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        3,
        "{v3AndBelowTransactionalId=payments v3AndBelowProducerId=@payments"
            + " v3AndBelowTopics=[{name=orders partitions=[0]}]}");
  }

  /// Asks with all rights.
  public final Object ask(Listener listener, ApiKeys api, int version, String request)
      throws IOException {
    return askUntilAnswered(OBSERVER, listener, api, version, request);
  }

  /// Asks until the cluster has made what it needs for an answer without an error.
  private Object askUntilAnswered(
      String clientId, Listener listener, ApiKeys api, int version, String request)
      throws IOException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      AbstractResponse response = ask(clientId, listener, api, version, request);
      if (Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())) {
        return response.data();
      }
      if (System.nanoTime() > end) {
        throw new AssertionError("still " + response);
      }
    }
  }

  public final AbstractResponse ask(
      String clientId, Listener listener, ApiKeys api, int version, String request)
      throws IOException {
    return send(clientId, listener, api, (short) version, RequestText.parse(api, request, ids));
  }

  /// The ends of all logs, the metadata's among them, and what is in no log.
  public final String state() throws IOException {
    var quorum =
        (DescribeQuorumResponseData)
            ask(
                Listener.BROKER,
                ApiKeys.DESCRIBE_QUORUM,
                2,
                "{topics=[{topicName=__cluster_metadata partitions=[{partitionIndex=0}]}]}");
    StringBuilder state = new StringBuilder("metadata ");
    state.append(
        quorum
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .currentVoters()
            .getFirst()
            .logEndOffset());
    for (String topic : List.of("orders", "__consumer_offsets", "__transaction_state")) {
      String partition = "{name=" + topic + " partitions=[{partitionIndex=0 timestamp=-1}]}";
      state.append(
          ask(
              Listener.BROKER,
              ApiKeys.LIST_OFFSETS,
              7,
              "{replicaId=-2 topics=[" + partition + "]}"));
    }
    return state
        .append(
            ask(
                Listener.BROKER,
                ApiKeys.DESCRIBE_CONFIGS,
                4,
                "{resources=[{resourceType=8 resourceName=1 configurationKeys=[root]}]}"))
        .toString();
  }
}
