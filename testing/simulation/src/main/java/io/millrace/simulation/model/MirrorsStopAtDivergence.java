package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.Topology;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// Once two linked logs have different records at an offset, they share no later record. A warning
/// excuses a mirror that has stopped, but not one that joins two histories.
final class MirrorsStopAtDivergence {
  private MirrorsStopAtDivergence() {}

  static void check(FinalState end) {
    for (Topology.Edge link : end.program.links()) {
      ClusterView mirror = end.view(link.mirror());
      for (TopicPartition partition : mirror.logs().keySet()) {
        if (end.program.topicNames().contains(partition.topic())) {
          check(partition, mirror, end.view(link.source()));
        }
      }
    }
  }

  private static void check(TopicPartition partition, ClusterView mirror, ClusterView source) {
    Map<Long, String> originals = new TreeMap<>();
    source.log(partition).offsets().forEach((value, offset) -> originals.put(offset, value));
    long divergence = -1;
    for (var record : mirror.log(partition).records()) {
      if (originals.get(record.offset()) instanceof String original) {
        if (!original.equals(ClientHistory.valueOf(record))) {
          divergence = record.offset();
        } else if (divergence >= 0) {
          throw new InvariantBroken(
                  MirrorsStopAtDivergence.class,
                  "%s differs from %s at offset %s of %s, but both have the later %s"
                      .formatted(mirror.name(), source.name(), divergence, partition, original))
              .at(partition);
        }
      }
    }
  }
}
