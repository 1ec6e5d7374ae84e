package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.controller.PlainWrites;
import io.millrace.network.limits.HeapShares;
import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.peer.WireTags;
import io.millrace.replication.Partitions;
import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.budget.Budget;
import io.millrace.security.Authorization;
import io.millrace.security.Rights;
import io.millrace.server.api.data.AlterReplicaLogDirsHandler;
import io.millrace.server.api.data.ClusterTopics;
import io.millrace.server.api.data.DeleteRecordsHandler;
import io.millrace.server.api.data.DescribeLogDirsHandler;
import io.millrace.server.api.data.DescribeProducersHandler;
import io.millrace.server.api.data.FetchHandler;
import io.millrace.server.api.data.ListOffsetsHandler;
import io.millrace.server.api.data.OffsetForLeaderEpochHandler;
import io.millrace.server.api.data.ProduceHandler;
import io.millrace.server.api.data.ProduceVerification;
import io.millrace.virtual.VirtualNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;

/// Which rights the APIs of records ask for, and how they refuse. The topic does not exist, which a
/// client without rights does not learn.
class RecordRightsTest {

  private static final String TOPIC = "salaries";
  private static final int PORT = 9093;

  private final WireStage stage = new WireStage(1, ApiTable.builder().build());
  private final List<String> asked = new ArrayList<>();
  private boolean allowed;

  private final Authorization authorization =
      Rights.of((operation, type, name) -> {
        asked.add(operation + " " + type + " " + name);
        return allowed;
      });

  private final Client client;

  RecordRightsTest() throws IOException {
    stage.listen(new ListenerName("RECORDS"), PORT, table(stage.server));
    client = stage.connect("client", PORT);
  }

  private ApiTable table(VirtualNode node) throws IOException {
    Partitions partitions = EmptyBroker.partitions(node);
    ClusterTopics topics = new ClusterTopics(partitions, () -> MetadataImage.EMPTY);
    FetchSessions sessions =
        new FetchSessions(
            node.clock(),
            node.loops().getFirst(),
            new FetchSessions.Limits(10, new Budget("sessions", Budget.BYTES, 1 << 20), 1),
            node.entropy().stream("fetch-sessions"));
    ProduceVerification verification =
        new ProduceVerification(
            (_, _, _, _, _, then) -> then.accept(Map.of()), () -> true, _ -> {});
    return ApiTable.builder()
        .serveWire(
            ApiKeys.PRODUCE,
            new ProduceHandler(
                topics, authorization, verification, node.workers(), new PlainWrites()))
        .serveWire(ApiKeys.FETCH, new FetchHandler(topics, authorization, sessions, () -> 1 << 20))
        .serve(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(topics, authorization, Runnable::run))
        .serve(
            ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(topics, authorization))
        .serve(ApiKeys.DELETE_RECORDS, new DeleteRecordsHandler(topics, authorization))
        .serve(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(topics, authorization))
        .serve(
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            new AlterReplicaLogDirsHandler(partitions, authorization))
        .serve(
            ApiKeys.DESCRIBE_LOG_DIRS,
            new DescribeLogDirsHandler(partitions, authorization, List::of, node.disk()))
        .build();
  }

  /// Asks without and with all rights.
  private void check(
      ApiKeys api,
      int version,
      ApiMessage body,
      Errors refusal,
      Errors otherwise,
      String... needs) {
    allowed = false;
    assertThat(errors(api, version, body)).as("%s without rights", api).containsOnlyKeys(refusal);
    assertThat(asked).as("%s asks for", api).containsExactly(needs);
    allowed = true;
    assertThat(errors(api, version, body)).as("%s with rights", api).containsOnlyKeys(otherwise);
    asked.clear();
  }

  private Map<Errors, Integer> errors(ApiKeys api, int version, ApiMessage body) {
    int before = client.frames.size();
    client.send(WireStage.frame(api, version, before, body));
    stage.until(() -> client.frames.size() > before);
    ByteBuffer answer = client.frames.getLast().duplicate();
    ResponseHeader.parse(answer, api.responseHeaderVersion((short) version));
    Map<Errors, Integer> errors =
        AbstractResponse.parseResponse(api, new ByteBufferAccessor(answer), (short) version)
            .errorCounts();
    // A fetch has an error of its session, too.
    return errors.size() == 1 ? errors : without(errors, Errors.NONE);
  }

  private static Map<Errors, Integer> without(Map<Errors, Integer> errors, Errors left) {
    Map<Errors, Integer> others = new EnumMap<>(errors);
    others.remove(left);
    return others;
  }

  @Test
  void writingNeedsWrite() {
    ProduceRequestData body = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1_000);
    body.topicData()
        .add(
            new TopicProduceData()
                .setName(TOPIC)
                .setPartitionData(
                    List.of(new PartitionProduceData().setRecords(MemoryRecords.EMPTY))));
    check(
        ApiKeys.PRODUCE,
        9,
        body,
        Errors.TOPIC_AUTHORIZATION_FAILED,
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        "WRITE TOPIC salaries");
  }

  private static FetchRequestData fetch(int replica) {
    return new FetchRequestData()
        .setReplicaId(replica)
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopic(TOPIC)
                    .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1)))));
  }

  @Test
  void readingNeedsReadAndFollowingTheRightOfBrokers() {
    Errors unknown = Errors.UNKNOWN_TOPIC_OR_PARTITION;
    Errors refused = Errors.TOPIC_AUTHORIZATION_FAILED;
    check(ApiKeys.FETCH, 6, fetch(-1), refused, unknown, "READ TOPIC salaries");
    check(ApiKeys.FETCH, 6, fetch(2), refused, unknown, "CLUSTER_ACTION CLUSTER kafka-cluster");
  }

  @Test
  void aFetchOfMorePartitionsThanTheHeapAllowsIsRefusedBeforeAnyIsAuthorized() {
    int limit = (int) FetchSessions.partitionsIn(HeapShares.requestBytes());
    FetchRequestData request = fetch(-1);
    FetchTopic topic = request.topics().getFirst();
    topic.setPartitions(Collections.nCopies(limit, new FetchPartition()));
    assertThat(errors(ApiKeys.FETCH, 4, request))
        .containsOnlyKeys(Errors.TOPIC_AUTHORIZATION_FAILED);
    asked.clear();

    topic.setPartitions(Collections.nCopies(limit + 1, new FetchPartition()));
    client.send(WireStage.frame(ApiKeys.FETCH, 4, 1, request));
    stage.until(() -> client.closed);
    assertThat(asked).isEmpty();
  }

  @Test
  void framesNeedTheRightOfBrokersUntilTheyAreSent() {
    allowed = true;
    assertThat(errors(ApiKeys.FETCH, 15, frameRequest(0, 0))).containsOnlyKeys(Errors.NONE);
    assertThat(asked).containsOnly("CLUSTER_ACTION CLUSTER kafka-cluster");

    client.send(WireStage.frame(ApiKeys.FETCH, 15, 1, frameRequest(1, 500)));
    int authorized = asked.size();
    stage.until(() -> asked.size() > authorized);
    allowed = false;
    stage.until(() -> client.frames.size() == 2);
    ByteBuffer parked = client.frames.getLast().duplicate();
    ResponseHeader.parse(parked, (short) 1);

    assertThat(new FetchResponseData(new ByteBufferAccessor(parked), (short) 15))
        .isEqualTo(
            new FetchResponseData().setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
    assertThat(errors(ApiKeys.FETCH, 15, frameRequest(2, 0)))
        .containsOnlyKeys(Errors.CLUSTER_AUTHORIZATION_FAILED);
  }

  private static FetchRequestData frameRequest(long number, int maxWaitMs) {
    FetchRequestData request = new FetchRequestData().setMaxWaitMs(maxWaitMs);
    request.replicaState().setReplicaId(2).setReplicaEpoch(1);
    byte[] field = ByteBuffer.allocate(20).putLong(number).putLong(number).array();
    request.unknownTaggedFields().add(new RawTaggedField(WireTags.FRAMES, field));
    return request;
  }

  @Test
  void offsetsAndEpochsNeedDescribe() {
    check(
        ApiKeys.LIST_OFFSETS,
        5,
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(-1))))),
        Errors.TOPIC_AUTHORIZATION_FAILED,
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        "DESCRIBE TOPIC salaries");
    OffsetForLeaderEpochRequestData epochs = new OffsetForLeaderEpochRequestData();
    epochs
        .topics()
        .add(
            new OffsetForLeaderTopic()
                .setTopic(TOPIC)
                .setPartitions(List.of(new OffsetForLeaderPartition())));
    check(
        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
        3,
        epochs,
        Errors.TOPIC_AUTHORIZATION_FAILED,
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        "CLUSTER_ACTION CLUSTER kafka-cluster",
        "DESCRIBE TOPIC salaries");
  }

  @Test
  void deletingRecordsNeedsDeleteAndProducersNeedRead() {
    check(
        ApiKeys.DELETE_RECORDS,
        1,
        new DeleteRecordsRequestData()
            .setTopics(
                List.of(
                    new DeleteRecordsTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new DeleteRecordsPartition())))),
        Errors.TOPIC_AUTHORIZATION_FAILED,
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        "DELETE TOPIC salaries");
    check(
        ApiKeys.DESCRIBE_PRODUCERS,
        0,
        new DescribeProducersRequestData()
            .setTopics(
                new DescribeProducersRequestData.TopicRequestCollection(
                    List.of(
                        new DescribeProducersRequestData.TopicRequest()
                            .setName(TOPIC)
                            .setPartitionIndexes(List.of(0))))),
        Errors.TOPIC_AUTHORIZATION_FAILED,
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        "READ TOPIC salaries");
  }

  @Test
  void logDirectoriesNeedRightsOnTheCluster() {
    AlterReplicaLogDirsRequestData move = new AlterReplicaLogDirsRequestData();
    AlterReplicaLogDir directory = new AlterReplicaLogDir().setPath("/elsewhere");
    directory.topics().add(new AlterReplicaLogDirTopic().setName(TOPIC).setPartitions(List.of(0)));
    move.dirs().add(directory);
    check(
        ApiKeys.ALTER_REPLICA_LOG_DIRS,
        1,
        move,
        Errors.CLUSTER_AUTHORIZATION_FAILED,
        Errors.LOG_DIR_NOT_FOUND,
        "ALTER CLUSTER kafka-cluster");
    check(
        ApiKeys.DESCRIBE_LOG_DIRS,
        3,
        new DescribeLogDirsRequestData().setTopics(null),
        Errors.CLUSTER_AUTHORIZATION_FAILED,
        Errors.NONE,
        "DESCRIBE CLUSTER kafka-cluster");
  }
}
