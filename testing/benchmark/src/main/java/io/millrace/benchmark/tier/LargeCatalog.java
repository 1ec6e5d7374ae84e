package io.millrace.benchmark.tier;

import io.millrace.benchmark.lifecycle.Starts;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.tiering.catalog.Catalog;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// What a node needs to know of very many remote segments. Each stands for one record that is still
/// on disk, and is only named in `__remote_log_metadata`: nobody asks the store for it.
public final class LargeCatalog implements Row {
  private static final int PARTITIONS = 100;
  private static final int SEGMENTS_EACH = 10_000;

  /// Both records of a segment go in one batch: the leader discards an upload that it sees
  /// unfinished.
  private static final int SEGMENTS_A_BATCH = 2_000;

  @Override
  public Runner prepare(Trial trial) {
    double emptyMb = trial.meter().stop().rssMegabytes();
    Topic topic = trial.topic(PARTITIONS, Map.of("remote.storage.enable", "true"));
    trial.admin().topic(Catalog.TOPIC);
    write(topic);
    return run -> {
      run.node().stop();
      Measurement start = Starts.until(run, () -> awaitKnown(topic));
      Usage idle = run.idleUsage();
      return start
          .with(Metric.ADDED_MB, idle.rssMegabytes() - emptyMb)
          .with(Metric.CPU_PERCENT, 100 * idle.brokerCpuSeconds() / idle.seconds())
          .noting("each partition names its last remote offset");
    };
  }

  private static void write(Topic topic) {
    RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();
    long nowMs = System.currentTimeMillis();
    try (var producer = topic.client().withBatches(1_000_000, 10_000).producer()) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        TopicIdPartition of = new TopicIdPartition(topic.id(), partition, topic.name());
        for (long offset = 0; offset < SEGMENTS_EACH; offset++) {
          RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(of);
          var started =
              new RemoteLogSegmentMetadata(
                  id, offset, offset, nowMs, 1, nowMs, 1, Map.of(0, offset), true);
          var finished =
              new RemoteLogSegmentMetadataUpdate(
                  id, nowMs, Optional.empty(), RemoteLogSegmentState.COPY_SEGMENT_FINISHED, 1);
          producer.send(new ProducerRecord<>(topic.name(), partition, null, new byte[1]));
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
    Waits.until(
        "all remote segments",
        () ->
            LongStream.of(topic.offsets(OffsetSpec.latestTiered()))
                .allMatch(last -> last == SEGMENTS_EACH - 1));
  }
}
