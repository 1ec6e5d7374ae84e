package io.millrace.simulation.client.reader;

import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Reads a partition's committed batches, and skips what is deleted before it gets there.
public final class LogTail {
  private static final long PAUSE_NANOS = 300_000_000L;

  private final ClusterClient client;
  private final TopicPartition partition;
  private final Consumer<RecordBatch> sink;
  private long offset;
  private boolean atEnd;

  public LogTail(ClusterClient client, TopicPartition partition, Consumer<RecordBatch> sink) {
    this.client = client;
    this.partition = partition;
    this.sink = sink;
    client.loop().execute(this::fetch);
  }

  public boolean isAtEnd() {
    return atEnd;
  }

  private void fetch() {
    int leader = client.leader(partition);
    if (leader < 0) {
      refresh();
      return;
    }
    var request =
        Requests.fetch(client, partition, offset, 1 << 20, 0, IsolationLevel.READ_UNCOMMITTED);
    client.at(leader, partition).fetch(request, data -> onFetched(leader, data));
  }

  private void onFetched(int leader, FetchResponseData.PartitionData result) {
    switch (Errors.forCode(result.errorCode())) {
      case NONE -> {
        for (RecordBatch batch : Requests.validBatches(result.records())) {
          if (batch.baseOffset() <= offset && offset <= batch.lastOffset()) {
            sink.accept(batch);
            offset = batch.nextOffset();
          }
        }
        atEnd = offset >= result.highWatermark();
        client.loop().schedule(PAUSE_NANOS, this::fetch);
      }
      case OFFSET_OUT_OF_RANGE ->
          client
              .at(leader, partition)
              .offset(
                  -1,
                  ListOffsetsRequest.EARLIEST_TIMESTAMP,
                  IsolationLevel.READ_UNCOMMITTED,
                  found -> {
                    offset = Math.max(offset, found.offset());
                    refresh();
                  });
      default -> refresh();
    }
  }

  private void refresh() {
    client.refresh(List.of(partition.topic()), _ -> client.later(this::fetch));
  }
}
