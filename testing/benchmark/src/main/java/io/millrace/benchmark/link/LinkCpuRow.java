package io.millrace.benchmark.link;

import io.millrace.admin.client.Futures;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/// The CPU time of all processes while a backlog is copied, after one such copy as a warm-up.
public final class LinkCpuRow extends LinkRow {
  private static final int PARTITIONS = 6;

  /// The long session lets it survive being frozen while the backlog is written.
  private static final String MIRROR_MAKER =
      """
      clusters=source,mirror
      source.bootstrap.servers=%s
      mirror.bootstrap.servers=%s
      source->mirror.enabled=true
      mirror->source.emit.heartbeats.enabled=false
      replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      mirror.session.timeout.ms=120000
      replication.factor=1
      checkpoints.topic.replication.factor=1
      heartbeats.topic.replication.factor=1
      offset-syncs.topic.replication.factor=1
      offset.storage.replication.factor=1
      status.storage.replication.factor=1
      config.storage.replication.factor=1
      plugin.discovery=service_load
      """;

  public LinkCpuRow() {
    super(Duration.ZERO);
  }

  @Override
  boolean runsOnKafka() {
    return true;
  }

  @Override
  Measurement run(ClusterPair pair) throws IOException {
    long bytes = pair.trial.scale().bulkBytes() / 2;
    if (isKafka(pair.source)) {
      return runMirrorMaker(pair, bytes);
    }
    pair.copy(pair.backlog("warm", PARTITIONS, bytes));
    Filled backlog = pair.backlog(pair.trial.row(), PARTITIONS, bytes);
    ClusterMeter meter = pair.meter();
    pair.copy(backlog);
    return result(meter.stop(), bytes, pair.verify(backlog));
  }

  private Measurement runMirrorMaker(ClusterPair pair, long bytes) throws IOException {
    Filled warm = Filled.with(pair.trial, "warm", PARTITIONS, bytes);
    Topic topic = Topic.create(pair.trial, pair.trial.row(), PARTITIONS);
    Futures.get(
        pair.admin
            .createTopics(
                Stream.of(warm.topic(), topic)
                    .map(it -> new NewTopic(it.name(), PARTITIONS, (short) 1))
                    .toList())
            .all());
    pair.mirrored(topic).awaitServing();
    Path properties =
        Files.writeString(
            pair.mirror.logDirectory().resolveSibling("mm2.properties"),
            MIRROR_MAKER.formatted(
                ClusterPair.bootstrap(pair.source), ClusterPair.bootstrap(pair.mirror)));
    BrokerUnderTest tool = pair.mirror.startMirrorMaker(properties);
    try {
      pair.awaitRecords(warm.topic(), warm.acknowledged().records());
      tool.freeze();
      long records = Filled.with(pair.trial, topic, bytes).acknowledged().records();
      ClusterMeter meter = pair.meter(tool.pid());
      tool.thaw();
      pair.awaitRecords(topic, records);
      return result(meter.stop(), bytes, "end offsets cover %,d records".formatted(records));
    } catch (LoadException e) {
      throw new LoadException("MirrorMaker's output ends:\n" + tool.tail(), e);
    } finally {
      tool.kill();
      tool.close();
    }
  }

  private static Measurement result(Usage usage, long bytes, String checked) {
    return new Measurement(
        Map.of(
            Metric.CPU_SECONDS_PER_GB,
            usage.brokerCpuSeconds() / (bytes / 1e9),
            Metric.MEGABYTES_PER_SECOND,
            Trial.megabytes(bytes) / usage.seconds()),
        usage.foreign(),
        checked);
  }
}
