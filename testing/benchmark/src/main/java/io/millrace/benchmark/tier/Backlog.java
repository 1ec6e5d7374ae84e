package io.millrace.benchmark.tier;

import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.ReadBack;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// A filled partition on the first node, on its way to remote storage. Closing deletes it.
record Backlog(Admin admin, Filled filled) implements AutoCloseable {
  static final int SEGMENT_BYTES = 32 << 20;

  static Backlog of(Trial trial, Admin admin, long bytes) throws IOException {
    String name = "backlog-" + trial.number();
    Topic topic =
        new Topic(
            trial.broker().address(),
            name,
            get(
                admin
                    .createTopics(List.of(new NewTopic(name, Map.of(0, List.of(1)))))
                    .topicId(name)),
            1);
    topic.awaitServing();
    Backlog backlog = new Backlog(admin, Filled.with(trial, topic, bytes));
    trial.broker().settle();
    return backlog;
  }

  /// Switches tiering on, and returns the payload bytes that are remote when all closed segments
  /// are.
  long upload() {
    set("remote.storage.enable", "true");
    return awaitActiveSegment(OffsetSpec.latestTiered());
  }

  /// Uploads, and leaves only the active segment on disk.
  void offload(Trial trial) throws IOException {
    upload();
    set("local.retention.bytes", "1");
    awaitActiveSegment(OffsetSpec.earliestLocal());
    trial.broker().settle();
  }

  String readBack() {
    return ReadBack.check(filled.topic(), filled.acknowledged());
  }

  long bytes() {
    return bytesOf(filled.acknowledged().records());
  }

  @Override
  public void close() throws IOException {
    filled.topic().delete();
  }

  static <T> T get(KafkaFuture<T> answer) {
    try {
      return answer.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new LoadException("a request has failed", e.getCause());
    }
  }

  /// Waits until an offset is within a segment of the partition's end, and returns the bytes below.
  private long awaitActiveSegment(OffsetSpec which) {

    TopicPartition partition = new TopicPartition(filled.topic().name(), 0);
    long end = filled.acknowledged().records();
    LongSupplier offset =
        () -> get(admin.listOffsets(Map.of(partition, which)).partitionResult(partition)).offset();
    while (true) {
      long reached = offset.getAsLong();
      if (bytesOf(end - reached) <= SEGMENT_BYTES) {
        return bytesOf(reached);
      }
      Topology.awaitTrue(
          partition + " in remote storage beyond offset " + reached,
          () -> offset.getAsLong() > reached);
    }
  }

  private long bytesOf(long records) {
    return records * filled.payload().valueBytes() / filled.payload().records();
  }

  private void set(String key, String value) {
    get(
        admin
            .incrementalAlterConfigs(
                Map.of(
                    new ConfigResource(ConfigResource.Type.TOPIC, filled.topic().name()),
                    List.of(
                        new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
            .all());
  }
}
