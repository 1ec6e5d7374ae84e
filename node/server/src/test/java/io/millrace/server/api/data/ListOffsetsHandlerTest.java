package io.millrace.server.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;

class ListOffsetsHandlerTest {

  private static boolean waitsForWorker(long timestamp, int partitions) {
    ListOffsetsTopic topic = new ListOffsetsTopic().setName("t");
    IntStream.range(0, partitions)
        .mapToObj(
            index -> new ListOffsetsPartition().setPartitionIndex(index).setTimestamp(timestamp))
        .forEach(topic.partitions()::add);
    ListOffsetsRequestData body = new ListOffsetsRequestData();
    body.topics().add(topic);
    return ListOffsetsHandler.takesLong(body);
  }

  @Test
  void theFirstAndTheLastOffsetNeedNoWorker() {
    assertThat(waitsForWorker(ListOffsetsRequest.EARLIEST_TIMESTAMP, 50)).isFalse();
    assertThat(waitsForWorker(ListOffsetsRequest.LATEST_TIMESTAMP, 50)).isFalse();
    assertThat(waitsForWorker(ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 50)).isFalse();
  }

  @Test
  void searchesByTimeAndLargeRequestsBelongOnWorkers() {
    assertThat(waitsForWorker(0, 1)).isTrue();
    assertThat(waitsForWorker(ListOffsetsRequest.MAX_TIMESTAMP, 1)).isTrue();
    assertThat(waitsForWorker(ListOffsetsRequest.LATEST_TIMESTAMP, 10_000)).isTrue();
  }
}
