package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.traffic.TimeCounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the node's latencies with those that a client measures for each record.
class RecordLatencyTest extends LeaderStage {
  private static final short VERSION = 13;
  private static final int INTERVAL_MS = 5;

  private final List<Long> measuredMs = new ArrayList<>();

  RecordLatencyTest() throws IOException {
    super(1);
  }

  /// 200 records a second, with two pauses of 1.5 s.
  @ParameterizedTest
  @ValueSource(ints = {1, 50, 300})
  void theBacklogOfAPauseCountsInTheDeliveryTime(int batchRecords) {
    for (int i = 0; i < 2_000; i++) {
      boolean paused = i % 1_000 == 500;
      int records = paused ? batchRecords : 1;
      for (int left = paused ? 300 : 1; left > 0; left -= records) {
        stage.pass((long) records * INTERVAL_MS);
        produce(records);
        response();
      }
      consume();
    }

    assertAgrees(traffic().deliveries().ages(), 1);
  }

  @Test
  void aSlowRequestCountsWithAllItsRecords() {
    for (int i = 0; i < 200; i++) {
      int records = i == 100 ? 300 : 1;
      long sentMs = nowMs();
      afterHandler = () -> stage.world.stall(records > 1 ? 1_500_000_000 : 1);
      produce(records);
      response();
      measuredMs.addAll(Collections.nCopies(records, nowMs() - sentMs));
    }

    assertAgrees(traffic().produceTimes(), 1_000);
  }

  private void assertAgrees(TimeCounts reported, int unitsPerMs) {
    Collections.sort(measuredMs);
    assertThat(reported.count()).isCloseTo(measuredMs.size(), withinPercentage(10));
    for (double share : new double[] {0.9, 0.95, 0.99}) {
      double expected = measuredMs.get((int) (share * measuredMs.size())).doubleValue();
      assertThat(reported.quantile(share) / unitsPerMs)
          .isGreaterThan(500)
          .isCloseTo(expected, withinPercentage(15));
    }
  }

  private void produce(int count) {
    SimpleRecord[] records =
        IntStream.rangeClosed(1 - count, 0)
            .mapToObj(i -> new SimpleRecord(nowMs() + (long) i * INTERVAL_MS, new byte[10]))
            .toArray(SimpleRecord[]::new);
    var partition =
        new ProduceRequestData.PartitionProduceData()
            .setRecords(MemoryRecords.withRecords(Compression.NONE, records));
    var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setTopicId(TOPIC_ID)
                .setPartitionData(List.of(partition)));
    client.send(WireStage.frame(ApiKeys.PRODUCE, VERSION, 0, request));
  }

  private static byte[] fetchRequest(long offset) {
    var partition =
        new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
    var topic = new FetchTopic().setTopicId(TOPIC_ID).setPartitions(List.of(partition));
    return WireStage.frame(
        ApiKeys.FETCH, VERSION, 0, new FetchRequestData().setTopics(List.of(topic)));
  }

  private void consume() {
    client.send(fetchRequest(measuredMs.size()));
    ByteBuffer frame = response();
    ResponseHeader.parse(frame, ApiKeys.FETCH.responseHeaderVersion(VERSION));
    var topic =
        new FetchResponseData(new ByteBufferAccessor(frame), VERSION).responses().getFirst();
    var fetched = (MemoryRecords) topic.partitions().getFirst().records();
    fetched.records().forEach(record -> measuredMs.add(nowMs() - record.timestamp()));
  }

  private ByteBuffer response() {
    stage.until(() -> !client.frames.isEmpty());
    return client.frames.removeFirst();
  }

  private long nowMs() {
    return stage.server.clock().wallMs();
  }

  private LoopTraffic traffic() {
    return stage.path.contexts().getFirst().traffic();
  }
}
