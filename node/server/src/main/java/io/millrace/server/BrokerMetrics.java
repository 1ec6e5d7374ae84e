package io.millrace.server;

import io.millrace.log.directory.LogDirectories;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.peer.BrokerClient;
import io.millrace.metadata.peer.Peers;
import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.api.ClusterView;
import io.millrace.server.metrics.BorrowedMetrics;
import io.millrace.server.metrics.group.GroupFigures;
import io.millrace.server.metrics.group.PartitionEnds;
import io.millrace.server.metrics.source.BackgroundMetrics;
import io.millrace.server.metrics.source.BrokerFigures;
import io.millrace.server.metrics.source.CompactionFigures;
import io.millrace.server.metrics.source.CorruptionFigures;
import io.millrace.server.metrics.source.Fetchers;
import io.millrace.server.metrics.source.HotPartitionFigures;
import io.millrace.server.metrics.source.JournalMetrics;
import io.millrace.server.metrics.source.PartitionFigures;
import io.millrace.server.metrics.source.TransactionFigures;
import java.util.List;

/// Who tells what there is to tell of a broker.
final class BrokerMetrics {

  private BrokerMetrics() {}

  /// @param brokers the way to other brokers, for the ends of partitions that they lead
  static List<MetricSource> of(
      World world,
      int nodeId,
      ClusterView cluster,
      QuorumNode quorum,
      FetchSessions sessions,
      LogDirectories logs,
      BrokerAssembly broker,
      Peers brokers) {
    EventLoop loop = world.loops().getLast();
    PartitionEnds ends =
        new PartitionEnds(
            broker::hosted,
            cluster::image,
            new BrokerClient(
                brokers, "lag-" + nodeId, cluster::image, loop, PartitionEnds.TIMEOUT_MS));
    Coordinators coordinators = broker.coordinators();
    return List.of(
        new BrokerFigures(
            nodeId,
            cluster::image,
            quorum.lifecycle()::state,
            sessions,
            new Fetchers(broker.partitions(), world.clock())),
        new PartitionFigures(broker.partitions(), world.dedicatedWorkers("metrics", 1)),
        new HotPartitionFigures(broker.hotPartitions()),
        new CorruptionFigures(
            logs.scrubber().figures(), broker.partitions().repairs(), logs.trash()),
        new JournalMetrics(logs),
        new BackgroundMetrics(logs),
        new CompactionFigures(logs.compactor().figures()),
        new GroupFigures(coordinators.groups()::groups, ends, world.clock()),
        BorrowedMetrics.of(coordinators.groups().metrics(), "kafka_server"),
        new TransactionFigures(nodeId, cluster::image, coordinators.transactions(), world.clock()));
  }
}
