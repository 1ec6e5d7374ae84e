package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.DelayedLinks;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.broker.SecuredLinks;
import io.millrace.benchmark.broker.TlsCluster;
import java.io.IOException;
import java.time.Duration;

/// The cluster that a row starts in place of the shared broker.
@FunctionalInterface
public interface Nodes {
  int LARGE_CORES = 16;

  Nodes ONE = of(1, "");
  Nodes THREE = of(3, "");
  Nodes TLS = trial -> TlsCluster.of(trial.product(), trial.newName(), 3);
  Nodes SECURED_LINKS = trial -> SecuredLinks.cluster(trial.product(), trial.newName(), 3);

  /// Configures and formats the nodes.
  BrokerCluster form(Trial trial) throws IOException;

  static Nodes of(int count, String properties) {
    return trial -> trial.product().cluster(trial.newName(), count, properties);
  }

  default Nodes withFaultyDisks() {
    return trial -> new FaultyDisk(trial.product()).install(form(trial));
  }

  /// Each node gets a disk of its own, on which a sync takes this long.
  default Nodes withSlowDisks(int syncMs, int operationsPerSecond) {
    return trial -> {
      BrokerCluster cluster = form(trial);
      for (int id = 1; id <= cluster.size(); id++) {
        new FaultyDisk(cluster.node(id)).emulate(syncMs, operationsPerSecond);
      }
      return cluster;
    };
  }

  /// They size their thread pools for [#LARGE_CORES].
  default Nodes large() {
    return trial -> {
      BrokerCluster cluster = form(trial);
      cluster.setApparentCores(LARGE_CORES);
      return cluster;
    };
  }

  default Nodes apart(Duration roundTrip) {
    return trial -> {
      BrokerCluster cluster = form(trial);
      trial.own(new DelayedLinks(cluster, roundTrip));
      return cluster;
    };
  }
}
