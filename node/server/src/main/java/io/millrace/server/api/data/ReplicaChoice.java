package io.millrace.server.api.data;

import io.millrace.config.KafkaValues;
import io.millrace.metadata.config.Plugins;
import io.millrace.metadata.config.Rack;
import io.millrace.replication.partition.Partition;
import io.millrace.security.Caller;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.jspecify.annotations.Nullable;

/// Which replica a consumer is sent to, by `replica.selector.class` (KIP-392). Any thread.
public final class ReplicaChoice {

  private final ReplicaSelector selector;
  private final Supplier<MetadataImage> image;
  private final @Nullable String brokerRack;

  /// Whether the selector is known to keep consumers without a rack, or in the leader's, here.
  private final boolean prefersLocalLeader;

  public ReplicaChoice(
      ReplicaSelector selector, @Nullable String brokerRack, Supplier<MetadataImage> image) {
    this.brokerRack = brokerRack;
    this.prefersLocalLeader =
        selector instanceof RegionReplicaSelector
            || selector.getClass() == RackAwareReplicaSelector.class;
    this.selector = selector;
    this.image = image;
  }

  /// False if [#preferred] would return -1 for every partition that this broker leads.
  boolean mayRedirect(String rack) {
    return !prefersLocalLeader || !(rack.isEmpty() || rack.equals(brokerRack));
  }

  /// @return the id of another broker, -1 when this one will do
  int preferred(Partition partition, long fetchOffset, String rack, Caller client) {
    String listener = client.listener().value();
    Set<ReplicaView> views = new LinkedHashSet<>();
    ReplicaView leader = null;
    for (io.millrace.replication.state.ReplicaView replica :
        partition.replicasHolding(fetchOffset)) {
      ReplicaView view =
          new ReplicaView.DefaultReplicaView(
              node(replica.brokerId(), listener),
              replica.logEndOffset(),
              replica.sinceCaughtUpMs());
      views.add(view);
      leader = leader == null ? view : leader;
    }
    if (leader == null) {
      return -1;
    }
    ReplicaView self = leader;
    ClientMetadata metadata =
        new ClientMetadata.DefaultClientMetadata(
            rack, "", client.address(), client.principal(), listener);
    return selector
        .select(
            partition.topicPartition(),
            metadata,
            new PartitionView.DefaultPartitionView(views, self))
        .filter(chosen -> !chosen.endpoint().isEmpty() && !chosen.equals(self))
        .map(chosen -> chosen.endpoint().id())
        .orElse(-1);
  }

  private Node node(int broker, String listener) {
    BrokerRegistration registration = image.get().cluster().broker(broker);
    return registration == null || registration.fenced()
        ? Node.noNode()
        : registration.node(listener).orElse(Node.noNode());
  }

  /// The configured selector, or the one for zones; null if all consumers read from leaders.
  ///
  /// @throws org.apache.kafka.common.config.ConfigException if the class cannot be created
  public static @Nullable ReplicaSelector selector(KafkaValues values) {
    String key = ReplicationConfigs.REPLICA_SELECTOR_CLASS_CONFIG;
    String className = values.getString(key);
    if (className != null && !className.isBlank()) {
      return Plugins.create(key, className, ReplicaSelector.class, values.originals());
    }
    return Rack.hasZone(values.getString("broker.rack")) ? new RegionReplicaSelector() : null;
  }
}
