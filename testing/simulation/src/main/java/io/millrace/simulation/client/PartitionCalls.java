package io.millrace.simulation.client;

import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Requests about one partition to one broker. A broken connection is reported as the partition's
/// `NETWORK_EXCEPTION`.
public record PartitionCalls(WireClient broker, TopicPartition partition) {
  private static final short BROKEN = Errors.NETWORK_EXCEPTION.code();

  /// After an error, the offset is -1.
  public void offset(
      int leaderEpoch,
      long timestamp,
      IsolationLevel isolation,
      Consumer<ListOffsetsPartitionResponse> then) {
    broker.send(
        ApiKeys.LIST_OFFSETS,
        Requests.offset(partition, leaderEpoch, timestamp, isolation),
        response ->
            then.accept(
                response instanceof ListOffsetsResponseData data
                    ? data.topics().getFirst().partitions().getFirst()
                    : new ListOffsetsPartitionResponse().setErrorCode(BROKEN)));
  }

  public void fetch(FetchRequestData request, Consumer<FetchResponseData.PartitionData> then) {
    broker.send(
        ApiKeys.FETCH,
        request,
        response ->
            then.accept(
                response instanceof FetchResponseData data && !data.responses().isEmpty()
                    ? data.responses().getFirst().partitions().getFirst()
                    : new FetchResponseData.PartitionData().setErrorCode(BROKEN)));
  }
}
