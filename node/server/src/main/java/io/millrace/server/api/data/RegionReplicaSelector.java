package io.millrace.server.api.data;

import io.millrace.metadata.config.Rack;
import java.util.Comparator;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;

/// Sends a consumer to a replica in its zone, else in its region, else to the leader. Among equally
/// close replicas it prefers the leader, then the most up-to-date follower.
public final class RegionReplicaSelector implements ReplicaSelector {
  @Override
  public Optional<ReplicaView> select(
      TopicPartition partition, ClientMetadata client, PartitionView view) {
    Rack rack = Rack.parse(client.rackId());
    if (rack == null) {
      return Optional.of(view.leader());
    }
    return view.replicas().stream()
        .max(
            Comparator.comparing((ReplicaView it) -> rack.equals(Rack.parse(it.endpoint().rack())))
                .thenComparing(it -> rack.region().equals(Rack.regionOf(it.endpoint().rack())))
                .thenComparing(view.leader()::equals)
                .thenComparing(ReplicaView.comparator()));
  }
}
