package io.millrace.simulation.client.admin;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.DeletionStays;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.Ledger;
import io.millrace.simulation.client.ClusterClient;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Deletes the beginnings of partitions, up to what all groups have read and committed. One request
/// at a time; what failed is asked for again or not, by chance.
public final class RecordDeleter extends Administrator {

  private static final String NAME = "deleter";
  private static final long PAUSE_NANOS = 500_000_000L;
  private static final int TIMEOUT_MS = 2_000;

  private final ClusterClient cluster;
  private final String topic;
  private final Ledger ledger;

  public RecordDeleter(World world, List<String> bootstrap, String topic, Ledger ledger) {
    super(world, NAME, "what records are deleted", PAUSE_NANOS);
    this.cluster = new ClusterClient(world, world.loops().getFirst(), NAME, bootstrap);
    this.topic = topic;
    this.ledger = ledger;
  }

  @Override
  void change() {
    cluster.refresh(List.of(topic), _ -> delete());
  }

  private void delete() {
    int count = cluster.partitions(topic);
    TopicPartition partition = new TopicPartition(topic, count == 0 ? 0 : random.nextInt(count));
    long from = ledger.deletions().asked(partition);
    long most = ledger.deletable(partition);
    int leader = count == 0 ? -1 : cluster.leader(partition);
    if (leader < 0 || most <= from) {
      later();
      return;
    }
    long offset = from + 1 + random.nextLong(most - from);
    ledger.deletions().deleting(partition, offset);
    ask(
        cluster.broker(leader),
        ApiKeys.DELETE_RECORDS,
        request(partition, offset),

        // A new leader may not know yet how much is committed.
        error -> error == Errors.OFFSET_OUT_OF_RANGE,
        (error, answer) -> {
          if (answer != null && error == Errors.NONE) {
            onDeleted(partition, offset, result(answer).lowWatermark());
          }
        });
  }

  public static DeleteRecordsRequestData request(TopicPartition partition, long offset) {
    return new DeleteRecordsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(
            List.of(
                new DeleteRecordsRequestData.DeleteRecordsTopic()
                    .setName(partition.topic())
                    .setPartitions(
                        List.of(
                            new DeleteRecordsRequestData.DeleteRecordsPartition()
                                .setPartitionIndex(partition.partition())
                                .setOffset(offset)))));
  }

  private static DeleteRecordsPartitionResult result(ApiMessage answer) {
    var topic = ((DeleteRecordsResponseData) answer).topics().iterator().next();
    return topic.partitions().iterator().next();
  }

  private void onDeleted(TopicPartition partition, long offset, long lowWatermark) {
    if (lowWatermark < offset) {
      throw broken(
          String.format(
              "%s was to be deleted below %d, the answer's low watermark is %d",
              partition, offset, lowWatermark));
    }
    ledger.deletions().deleted(partition, lowWatermark);
  }

  /// Where the logs begin is judged when the auditor reads them.
  @Override
  void check(long deadlineNanos) {
    beContent();
  }

  @Override
  InvariantBroken broken(String wrong) {
    return new InvariantBroken(DeletionStays.class, wrong);
  }
}
