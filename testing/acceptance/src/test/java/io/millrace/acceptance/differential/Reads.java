package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.LongNode;
import io.millrace.acceptance.differential.KnownDifference.Tolerance;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// The steps that change nothing.
record Reads(Comparison comparison, Choices choices) {
  private static final int FIRST_FETCH_FROM_FOLLOWERS = 11;
  private static final int FIRST_FETCH_WITH_LAST_EPOCH = 12;

  void fetch(Partition partition) {
    int version = choices.version(ApiKeys.FETCH, 4);
    int broker = choices.broker(partition);
    // A follower learns the high watermark at some later time.
    if (version >= FIRST_FETCH_FROM_FOLLOWERS && partition.replicas.contains(broker)) {
      broker = partition.leader;
    }
    check(
        new Fetch(
            partition,
            broker,
            version,
            choices.offset(partition),
            choices.isolation(),
            choices.of(List.of(1, 300, 5000, 1 << 20)),
            choices.leaderEpoch(partition),
            version >= FIRST_FETCH_WITH_LAST_EPOCH && choices.oneIn(4)
                ? choices.between(0, partition.leaderEpoch + 1)
                : -1));
  }

  void fetchAll(Partition partition) {
    for (IsolationLevel isolation : IsolationLevel.values()) {
      check(Fetch.from(partition, partition.leader, partition.startOffset, isolation));
    }
  }

  private void check(Fetch fetch) {
    comparison.check(
        fetch.toString(),
        fetch::readToEnd,
        atLogStart(fetch.partition(), "lastStableOffset"),
        KnownDifference.ABORTED_IN_SMALL_FETCH.when((_, millrace) ->
            fetch.isolation() == IsolationLevel.READ_COMMITTED
                && fetch.inOneResponse().readToEnd(comparison.kafka()).equals(millrace)));
  }

  private static Tolerance atLogStart(Partition partition, String field) {
    return KnownDifference.STABLE_OFFSET_AFTER_TRIM.withField(
        field,
        offset -> offset.asLong() >= 0 && offset.asLong() < partition.startOffset,
        LongNode.valueOf(partition.startOffset));
  }

  void listOffsets(Partition partition) {
    long timestamp =
        choices.oneIn(2)
            ? choices.lookupTimestamp()
            : choices.between(
                (int) ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP,
                (int) ListOffsetsRequest.LATEST_TIMESTAMP);
    IsolationLevel isolation = choices.isolation();
    int leaderEpoch = choices.leaderEpoch(partition);
    int broker = choices.broker(partition);
    int version = choices.version(ApiKeys.LIST_OFFSETS, 2);
    var request = Requests.listOffsets(partition, timestamp, isolation, leaderEpoch);
    comparison.check(
        "list offsets v%d at %d %s timestamp=%d %s epoch=%d"
            .formatted(version, broker, partition, timestamp, isolation, leaderEpoch),
        cluster -> cluster.send(broker, request, version),
        atLogStart(partition, "offset"),
        KnownDifference.LOOKUP_AFTER_TRIM.when((kafka, millrace) ->
            partition.startOffset > 0
                && timestamp >= 0
                && Normalizer.error(kafka) == Errors.NONE
                && kafka.findPath("offset").asLong() == -1
                && millrace.findPath("offset").asLong() == firstOffsetAt(partition, timestamp)));
  }

  /// Searches the records that Kafka returns.
  private long firstOffsetAt(Partition partition, long timestamp) {
    return Fetch.all(partition).records(comparison.kafka()).stream()
        .filter(record -> record.timestamp() >= timestamp)
        .mapToLong(Record::offset)
        .findFirst()
        .orElse(-1);
  }

  void findEndOfEpoch(Partition partition) {
    var lookup =
        new OffsetForLeaderPartition()
            .setPartition(partition.index)
            .setCurrentLeaderEpoch(choices.leaderEpoch(partition))
            .setLeaderEpoch(choices.between(-1, partition.leaderEpoch + 1));
    var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    request
        .topics()
        .add(new OffsetForLeaderTopic().setTopic(partition.topic).setPartitions(List.of(lookup)));
    int broker = choices.broker(partition);
    int version = choices.version(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2);
    comparison.check(
        "end of epoch v%d at %d %s %s".formatted(version, broker, partition, lookup),
        cluster -> cluster.send(broker, request, version));
  }

  void describeProducers(Partition partition) {
    var topic =
        new TopicRequest().setName(partition.topic).setPartitionIndexes(List.of(partition.index));
    var request = new DescribeProducersRequestData();
    request.topics().add(topic);
    comparison.check(
        "describe producers " + partition,
        cluster -> cluster.send(partition.leader, request, 0),
        KnownDifference.PRODUCER_OF_EMPTY_MARKER.when(
            (kafka, millrace) -> withoutBlankProducers(kafka).equals(millrace)));
  }

  /// A batch or a marker always gives its producer an epoch.
  private static JsonNode withoutBlankProducers(JsonNode response) {
    JsonNode copy = response.deepCopy();
    if (copy.findPath("activeProducers") instanceof ArrayNode producers) {
      producers.removeIf(producer -> producer.path("producerEpoch").asInt() == -1);
    }
    return copy;
  }
}
