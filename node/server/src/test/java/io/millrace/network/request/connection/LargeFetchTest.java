package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.replication.partition.AppendResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;

/// Fetch requests that are parsed, applied to their session and read in several slices.
class LargeFetchTest extends LeaderStage {

  private static final short VERSION = 13;
  private static final int PARTITIONS = 1_100;

  LargeFetchTest() throws IOException {
    super(PARTITIONS);
  }

  @Test
  void anAppendBetweenTwoSlicesEndsTheWait() {
    List<Long> reads = new ArrayList<>();
    afterHandler =
        () -> {
          reads.add(
              partitions.table().partitions().stream()
                  .mapToLong(it -> it.traffic().fetchRequests())
                  .sum());
          if (reads.getLast() > 0) {
            append(0);
          }
        };

    FetchResponseData response = fetch(all().setMaxWaitMs(60_000));

    assertThat(reads).containsExactly(0L, 0L, 256L);
    assertThat(entries(response)).hasSize(PARTITIONS);
    assertThat(withRecords(response)).containsExactly(0);
  }

  @Test
  void aSessionGetsAllAddedAndForgottenPartitions() {
    FetchResponseData expired = fetch(all().setSessionEpoch(0).setMaxWaitMs(50));
    assertThat(entries(expired)).hasSize(PARTITIONS).allMatch(it -> it.errorCode() == 0);
    IntStream.of(0, 1_089, 1_090, 1_099).forEach(this::append);
    // A consumer sees the records once they are synced.
    stage.pass(1_000);

    FetchRequestData next = all().setSessionId(expired.sessionId()).setSessionEpoch(1);
    next.forgottenTopicsData()
        .add(
            new ForgottenTopic()
                .setTopicId(TOPIC_ID)
                .setPartitions(IntStream.range(0, 1_090).boxed().toList()));

    assertThat(withRecords(fetch(next))).containsExactly(1_090, 1_099);
  }

  @Test
  void aFollowersNextRequestEndsTheWaitOfOneThatIsStillRead() {
    FetchRequestData waiting = all().setReplicaId(2).setMaxWaitMs(60_000);
    client.send(WireStage.frame(ApiKeys.FETCH, VERSION, 0, waiting));

    assertThat(entries(fetch(new FetchRequestData().setReplicaId(2))))
        .hasSize(PARTITIONS)
        .allMatch(it -> it.errorCode() == 0);
    assertThat(client.frames).hasSize(1);
  }

  @Test
  void aRequestBeyondTheBudgetIsServedWithoutYielding() {
    var turns = new AtomicInteger();
    afterHandler = turns::incrementAndGet;

    assertThat(entries(fetch(first(30_000)))).hasSize(30_000);
    assertThat(turns).as("30 to parse, and at most 11 within the budget").hasValueBetween(31, 41);
  }

  private static FetchRequestData all() {
    return first(PARTITIONS);
  }

  private static FetchRequestData first(int count) {
    var topic = new FetchTopic().setTopicId(TOPIC_ID);
    for (int i = 0; i < count; i++) {
      topic
          .partitions()
          .add(new FetchRequestData.FetchPartition().setPartition(i).setPartitionMaxBytes(1_000));
    }
    return new FetchRequestData().setMinBytes(1).setTopics(List.of(topic));
  }

  private FetchResponseData fetch(FetchRequestData request) {
    client.send(WireStage.frame(ApiKeys.FETCH, VERSION, 0, request));
    stage.pass(1_000);
    ByteBuffer frame = client.frames.removeFirst();
    ResponseHeader.parse(frame, ApiKeys.FETCH.responseHeaderVersion(VERSION));
    return new FetchResponseData(new ByteBufferAccessor(frame), VERSION);
  }

  private static Stream<FetchResponseData.PartitionData> entries(FetchResponseData response) {
    return response.responses().stream().flatMap(topic -> topic.partitions().stream());
  }

  private static Stream<Integer> withRecords(FetchResponseData response) {
    return entries(response)
        .filter(it -> it.records().sizeInBytes() > 0)
        .map(it -> it.partitionIndex());
  }

  private void append(int index) {
    ByteBuffer batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])).buffer();
    partitions
        .table()
        .topic(TOPIC_ID)
        .partition(index)
        .appends()
        .append(
            batch,
            0,
            batch.limit(),
            (short) 1,
            AppendOrigin.CLIENT,
            (short) 9,
            -1,
            new AppendResult());
  }
}
