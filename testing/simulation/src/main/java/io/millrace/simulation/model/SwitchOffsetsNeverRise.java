package io.millrace.simulation.model;

import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.Topology;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A primary never reports a higher switch offset than it first did. That would count records of
/// its former source as mirrored.
final class SwitchOffsetsNeverRise {
  private record Key(String cluster, String link, int epoch, TopicPartition partition) {}

  private final Map<Key, Long> firstReported = new LinkedHashMap<>();

  void check(OperatorHistory operator, String cluster, LinkStatus link) {
    if (!link.state().acceptsWrites() || !link.writable() || !operator.followedRunbook()) {
      return;
    }
    link.topics().stream()
        .filter(topic -> !operator.replaced(Topology.sharedName(topic.topic())))
        .flatMap(topic -> topic.partitions().stream())
        .forEach(log -> {
          var key = new Key(cluster, link.link().name(), link.epoch(), log.id());
          if (log.switchOffset() instanceof Long offset
              && firstReported.putIfAbsent(key, offset) instanceof Long first
              && offset > first) {
            throw new InvariantBroken(
                SwitchOffsetsNeverRise.class,
                "the switch offset of %s in %s rose from %s to %s"
                    .formatted(log.id(), cluster, first, offset));
          }
        });
  }
}
