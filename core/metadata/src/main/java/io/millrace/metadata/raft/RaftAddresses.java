package io.millrace.metadata.raft;

import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.Endpoints;

/// Converts the node's endpoints for Kafka's Raft client.
final class RaftAddresses {

  private RaftAddresses() {}

  static List<InetSocketAddress> bootstrapServers(
      QuorumSettings settings, QuorumEndpoints endpoints) {
    List<InetSocketAddress> servers = settings.bootstrapServers();
    if (!servers.isEmpty() || !settings.staticVoters().isEmpty()) {
      return servers;
    }
    // The client demands a place to look for a leader. A quorum of one has nobody else.
    return endpoints.controller().stream().limit(1).map(RaftAddresses::address).toList();
  }

  static Endpoints localListeners(QuorumEndpoints endpoints) {
    Map<ListenerName, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (Endpoint endpoint : endpoints.controller()) {
      addresses.put(ListenerName.normalised(endpoint.listener()), address(endpoint));
    }
    return Endpoints.fromInetSocketAddresses(addresses);
  }

  private static InetSocketAddress address(Endpoint endpoint) {
    return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
  }
}
