package io.millrace.server;

import io.millrace.directories.LogDirectories;
import io.millrace.management.metrics.BorrowedMetrics;
import io.millrace.management.metrics.source.BackgroundMetrics;
import io.millrace.management.metrics.source.BrokerFigures;
import io.millrace.management.metrics.source.CompactionFigures;
import io.millrace.management.metrics.source.CorruptionFigures;
import io.millrace.management.metrics.source.Fetchers;
import io.millrace.management.metrics.source.HotPartitionFigures;
import io.millrace.management.metrics.source.JournalMetrics;
import io.millrace.management.metrics.source.PartitionFigures;
import io.millrace.management.metrics.source.TransactionFigures;
import io.millrace.metadata.QuorumNode;
import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.api.ClusterView;
import java.util.List;

/// Who tells what there is to tell of a broker.
final class BrokerMetrics {

  private BrokerMetrics() {}

  static List<MetricSource> of(
      World world,
      int nodeId,
      ClusterView cluster,
      QuorumNode quorum,
      FetchSessions sessions,
      LogDirectories logs,
      BrokerAssembly broker) {
    Coordinators coordinators = broker.coordinators();
    return List.of(
        new BrokerFigures(
            nodeId,
            cluster::image,
            quorum.lifecycle()::state,
            sessions,
            new Fetchers(broker.partitions(), world.clock())),
        new PartitionFigures(
            broker.partitions(),
            world.dedicatedWorkers("metrics", 1),
            world.clock(),
            coordinators.transactions().maxTimeoutMs()),
        new HotPartitionFigures(broker.hotPartitions()),
        new CorruptionFigures(
            logs.scrubber().figures(), broker.partitions().repairs(), logs.trash()),
        new JournalMetrics(logs),
        new BackgroundMetrics(logs),
        new CompactionFigures(logs.compactor()),
        BorrowedMetrics.of(coordinators.groups().metrics(), "kafka_server"),
        new TransactionFigures(nodeId, cluster::image, coordinators.transactions(), world.clock()));
  }
}
