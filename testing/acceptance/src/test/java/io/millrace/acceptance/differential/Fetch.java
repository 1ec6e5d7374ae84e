package io.millrace.acceptance.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/// Reads a partition from an offset to its end, as a consumer does.
///
/// Brokers may divide the records among responses as they like, and list more aborted transactions
/// than necessary. So the result is the last response, and all records with their batch headers.
record Fetch(
    Partition partition,
    int broker,
    int version,
    long offset,
    IsolationLevel isolation,
    int maxBytes,
    int currentLeaderEpoch,
    int lastFetchedEpoch) {

  static Fetch from(Partition partition, int broker, long offset, IsolationLevel isolation) {
    return new Fetch(partition, broker, 12, offset, isolation, 1 << 20, -1, -1);
  }

  static Fetch all(Partition partition) {
    return from(
        partition, partition.leader, partition.startOffset, IsolationLevel.READ_UNCOMMITTED);
  }

  Fetch inOneResponse() {
    return new Fetch(
        partition,
        broker,
        version,
        offset,
        isolation,
        1 << 20,
        currentLeaderEpoch,
        lastFetchedEpoch);
  }

  /// @return a response whose field `records` has each record under its offset
  ObjectNode readToEnd(Cluster cluster) {
    List<FetchResponse> responses = responses(cluster);
    ObjectNode result = cluster.normalizer().normalize(responses.getLast(), (short) version);
    ObjectNode records = result.putObject("records");
    responses.forEach(response -> collect(data(response), cluster.normalizer(), records));
    return result;
  }

  List<Record> records(Cluster cluster) {
    List<Record> records = new ArrayList<>();
    batches(cluster).forEach(batch -> batch.forEach(records::add));
    records.removeIf(record -> record.offset() < offset);
    return records;
  }

  List<RecordBatch> batches(Cluster cluster) {
    List<RecordBatch> batches = new ArrayList<>();
    for (FetchResponse response : responses(cluster)) {
      FetchResponse.recordsOrFail(data(response)).batches().forEach(batches::add);
    }
    return batches;
  }

  /// The last response has no batch.
  private List<FetchResponse> responses(Cluster cluster) {
    List<FetchResponse> responses = new ArrayList<>();
    long next = offset;
    for (long position = -1; position < next; ) {
      position = next;
      responses.add(fetch(cluster, position));
      for (RecordBatch batch : FetchResponse.recordsOrFail(data(responses.getLast())).batches()) {
        next = batch.nextOffset();
      }
    }
    return responses;
  }

  /// A response may be empty before the end, for example while the disk is read.
  private FetchResponse fetch(Cluster cluster, long position) {
    return Cluster.await(
        "a response with offset " + position,
        () -> (FetchResponse) cluster.exchange(broker, request(cluster, position), version),
        response -> {
          PartitionData data = data(response);
          boolean committed = isolation == IsolationLevel.READ_COMMITTED;
          return FetchResponse.recordsSize(data) > 0
              || data.errorCode() != Errors.NONE.code()
              || FetchResponse.isDivergingEpoch(data)
              || position >= (committed ? data.lastStableOffset() : data.highWatermark());
        });
  }

  private static PartitionData data(FetchResponse response) {
    return response.data().responses().getFirst().partitions().getFirst();
  }

  private FetchRequestData request(Cluster cluster, long position) {
    var wanted =
        new FetchPartition()
            .setPartition(partition.index)
            .setFetchOffset(position)
            .setPartitionMaxBytes(maxBytes)
            .setCurrentLeaderEpoch(currentLeaderEpoch)
            .setLastFetchedEpoch(position == offset ? lastFetchedEpoch : -1);
    var topic =
        new FetchTopic()
            .setTopic(partition.topic)
            .setTopicId(cluster.topicId(partition.topic))
            .setPartitions(List.of(wanted));
    return new FetchRequestData().setIsolationLevel(isolation.id()).setTopics(List.of(topic));
  }

  private void collect(PartitionData data, Normalizer normalizer, ObjectNode records) {
    Set<AbortedTransaction> aborted =
        new HashSet<>(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
    for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
      List<AbortedTransaction> begun =
          aborted.stream()
              .filter(it -> it.producerId() == batch.producerId())
              .filter(it -> it.firstOffset() <= batch.lastOffset())
              .toList();
      for (Record record : batch) {
        ObjectNode json = describe(batch, normalizer, records.objectNode());
        json.put("timestamp", normalizer.time(record.timestamp()));
        if (batch.isControlBatch()) {
          ControlRecordType type = ControlRecordType.parse(record.key());
          json.put("marker", type.name());
          if (type == ControlRecordType.ABORT) {
            begun.forEach(aborted::remove);
          }
        } else {
          json.put("aborted", batch.isTransactional() && !begun.isEmpty())
              .put("key", text(record.key()))
              .put("value", text(record.value()))
              .put("headers", Arrays.toString(record.headers()));
        }
        if (record.offset() >= offset) {
          records.set(Long.toString(record.offset()), json);
        }
      }
    }
  }

  private static ObjectNode describe(RecordBatch batch, Normalizer normalizer, ObjectNode json) {
    return json.put("batch", batch.baseOffset() + ".." + batch.lastOffset())
        .put("leaderEpoch", batch.partitionLeaderEpoch())
        .put("codec", batch.compressionType().name)
        .put("timestampType", batch.timestampType().name)
        .put("maxTimestamp", normalizer.time(batch.maxTimestamp()))
        .put("producer", normalizer.alias(batch.producerId()))
        .put("producerEpoch", batch.producerEpoch())
        .put("sequence", batch.baseSequence());
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : UTF_8.decode(bytes).toString();
  }
}
