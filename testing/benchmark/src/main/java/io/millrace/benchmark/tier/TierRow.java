package io.millrace.benchmark.tier;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.KafkaLibrary;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/// A row on nodes with tiered storage. Kafka always has its plugin `LocalTieredStorage`.
abstract class TierRow extends ClusterRow {
  private static final String COMMON =
      """
      log.segment.bytes=%d
      log.initial.task.delay.ms=500
      log.retention.check.interval.ms=500
      remote.log.manager.task.interval.ms=500
      remote.fetch.max.wait.ms=10000
      follower.fetch.last.tiered.offset.enable=true
      remote.log.metadata.manager.listener.name=PLAINTEXT
      rlmm.config.remote.log.metadata.topic.num.partitions=1
      rlmm.config.remote.log.metadata.topic.replication.factor=1
      rlmm.config.remote.log.metadata.topic.min.isr=1
      # Smaller than any backlog, so that every round reads from the store.
      tier.cache.bytes=134217728
      """
          .formatted(Backlog.SEGMENT_BYTES);

  private static final String PLUGIN =
      """
      remote.log.storage.system.enable=true
      remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
      remote.log.storage.manager.class.path=%s
      rsm.config.dir=%s
      """;

  /// Whether Millrace has the plugin too, and not its own folder store.
  boolean samePlugin() {
    return false;
  }

  int nodes() {
    return 1;
  }

  /// @param trial whose broker is the first node
  /// @param store the folder
  abstract Measurement run(Trial trial, Admin admin, Path store) throws IOException;

  @Override
  protected final BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    String store =
        samePlugin() || make.name().equals("kafka")
            ? PLUGIN.formatted(
                KafkaLibrary.tierPlugin(AppInfoParser.getVersion()), store(make, name))
            : "tier.store=file:" + store(make, name) + "\n";
    return make.cluster(name, nodes(), COMMON + store);
  }

  @Override
  public final Measurement run(Trial trial) throws IOException {
    BrokerCluster cluster = cluster(trial);
    try (Topology topology = new Topology(cluster.bootstrap(), trial.row())) {
      topology.awaitNodes(nodes());
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
      return run(
          new Trial(
              trial.row(),
              cluster.node(1),
              cluster.pids().stream().skip(1).toList(),
              trial.scale(),
              trial.number()),
          admin,
          store(trial.broker(), trial.row()));
    }
  }

  private static Path store(BrokerUnderTest make, String name) {
    return make.logDirectory().resolveSibling(name + "-store");
  }
}
