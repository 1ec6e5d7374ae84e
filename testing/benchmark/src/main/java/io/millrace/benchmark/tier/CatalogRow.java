package io.millrace.benchmark.tier;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.IdleRow;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.tiering.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// What a node needs to know of very many remote segments. Each stands for one record that is still
/// on disk, and is only named in `__remote_log_metadata`: nobody asks the store for it.
public final class CatalogRow extends TierRow {

  private static final String TOPIC = "many-segments";
  private static final int PARTITIONS = 100;
  private static final int SEGMENTS_EACH = 10_000;

  /// Both records of a segment go in one batch: the leader discards an upload that it sees
  /// unfinished.
  private static final int SEGMENTS_A_BATCH = 2_000;

  private final Map<BrokerUnderTest, Filling> fillings = new HashMap<>();

  /// @param idleKb the node's memory before
  private record Filling(Topic topic, long idleKb) {}

  @Override
  Measurement run(Trial trial, Admin admin, Path store) throws IOException {
    BrokerUnderTest node = trial.broker();
    Filling filled = fillings.get(node);
    if (filled == null) {
      filled = fill(trial, admin);
      fillings.put(node, filled);
    }

    node.stop();

    long begin = System.nanoTime();
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    values.put(Metric.METADATA_SECONDS, node.start().seconds());
    awaitKnown(filled.topic);
    values.put(Metric.SECONDS, (System.nanoTime() - begin) / 1e9);
    Usage idle = IdleRow.watch(trial);
    values.put(Metric.ADDED_MB, Trial.megabytesOfKb(idle.rssKb() - filled.idleKb));
    values.put(Metric.CPU_PERCENT, 100 * idle.brokerCpuSeconds() / idle.seconds());
    return new Measurement(values, idle.foreign(), "each partition names its last remote offset");
  }

  private static Filling fill(Trial trial, Admin admin) throws IOException {
    long idleKb = trial.stop(trial.meter()).rssKb();
    NewTopic tiered =
        new NewTopic(TOPIC, PARTITIONS, (short) 1).configs(Map.of("remote.storage.enable", "true"));
    Topic topic =
        new Topic(
            trial.broker().address(),
            TOPIC,
            Backlog.get(admin.createTopics(List.of(tiered)).topicId(TOPIC)),
            PARTITIONS);
    topic.awaitServing();
    Topology.awaitTrue(
        Catalog.TOPIC, () -> Backlog.get(admin.listTopics().names()).contains(Catalog.TOPIC));
    write(topic);
    return new Filling(topic, idleKb);
  }

  private static Map<String, Object> settings(Topic topic) {
    return Map.of(
        "bootstrap.servers",
        topic.address().getHostString() + ":" + topic.address().getPort(),
        "retry.backoff.max.ms",
        100,
        "linger.ms",
        10_000,
        "batch.size",
        1_000_000);
  }

  private static void write(Topic topic) {
    RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();
    long nowMs = System.currentTimeMillis();
    try (var producer = new JavaClient(settings(topic)).producer()) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        TopicIdPartition of = new TopicIdPartition(topic.id(), partition, TOPIC);
        for (long offset = 0; offset < SEGMENTS_EACH; offset++) {
          RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(of);
          var started =
              new RemoteLogSegmentMetadata(
                  id, offset, offset, nowMs, 1, nowMs, 1, Map.of(0, offset), true);
          var finished =
              new RemoteLogSegmentMetadataUpdate(
                  id, nowMs, Optional.empty(), RemoteLogSegmentState.COPY_SEGMENT_FINISHED, 1);
          producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[1]));
          producer.send(new ProducerRecord<>(Catalog.TOPIC, serde.serialize(started)));
          producer.send(new ProducerRecord<>(Catalog.TOPIC, serde.serialize(finished)));
          if ((offset + 1) % SEGMENTS_A_BATCH == 0) {
            producer.flush();
          }
        }
      }
    }
  }

  private static void awaitKnown(Topic topic) {
    Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      asked.put(new TopicPartition(TOPIC, partition), OffsetSpec.latestTiered());
    }
    try (Admin admin = Admin.create(settings(topic))) {
      Topology.awaitTrue(
          "all remote segments",
          () ->
              Backlog.get(admin.listOffsets(asked).all()).values().stream()
                  .allMatch(last -> last.offset() == SEGMENTS_EACH - 1));
    }
  }
}
