package io.millrace.metadata.config;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.config.ReplicationConfigs;

/// What the control plane reads from a node's configuration, under Kafka's names.
///
/// @param config parsed with `AbstractKafkaConfig.CONFIG_DEF`; its originals are the node's static
///   configuration, which the controller takes as the defaults of topic and cluster settings
public record QuorumSettings(AbstractConfig config) {

  /// `broker.session.timeout.ms` where the configuration does not say how long a broker may be
  /// silent (Kafka: 9,000). A little less than two seconds: clients give a silent broker up by
  /// their `request.timeout.ms`, and with one of a second the second time should find the new
  /// leader.
  public static final int SESSION_MS = 1_800;

  /// The same for a node that names no other.
  public static final int SESSION_ALONE_MS = 2_000;

  /// `metadata.max.idle.interval.ms` of a node that names no other (Kafka: 500). Each no-op record
  /// costs a synced append and a new image, which is most of an idle node's work.
  public static final int MAX_IDLE_ALONE_MS = 5_000;

  /// Whether `process.roles` has `controller`.
  public boolean isController() {
    return config.getList(KRaftConfigs.PROCESS_ROLES_CONFIG).contains("controller");
  }

  /// Whether `process.roles` has `broker`.
  public boolean isBroker() {
    return config.getList(KRaftConfigs.PROCESS_ROLES_CONFIG).contains("broker");
  }

  /// Whether the configuration has another session timeout than this room's own. It holds as it is,
  /// however slow a broker's link.
  public boolean isSessionFixed() {
    int sessionMs = config.getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
    return sessionMs != SESSION_MS && sessionMs != SESSION_ALONE_MS;
  }

  /// The listener by which brokers reach each other, as they register it.
  public String interBrokerListenerName() {
    String named = config.getString(ReplicationConfigs.INTER_BROKER_LISTENER_NAME_CONFIG);
    return named != null
        ? named
        : config.getString(ReplicationConfigs.INTER_BROKER_SECURITY_PROTOCOL_CONFIG);
  }

  /// `controller.quorum.voters` by id; empty where the voters are in the metadata log.
  public Map<Integer, InetSocketAddress> staticVoters() {
    return Collections.unmodifiableMap(
        new TreeMap<>(
            QuorumConfig.parseVoterConnections(config.getList(QuorumConfig.QUORUM_VOTERS_CONFIG))));
  }

  /// `controller.quorum.bootstrap.servers`.
  public List<InetSocketAddress> bootstrapServers() {
    return QuorumConfig.parseBootstrapServers(
        config.getList(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG));
  }
}
