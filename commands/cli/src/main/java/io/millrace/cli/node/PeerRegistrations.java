package io.millrace.cli.node;

import io.millrace.config.Listeners;
import io.millrace.config.NodeConfig;
import io.millrace.security.TlsProperties;
import io.millrace.toolkit.client.PortProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Asks running nodes whether this node has ever registered. Each answers from its own copy of the
/// metadata, so this needs no quorum.
final class PeerRegistrations {
  private static final int TIMEOUT_MS = 10_000;

  private PeerRegistrations() {}

  /// A peer that knows this node, or null if none says so. The peers of a new cluster are down or
  /// have no metadata yet, so a failed request cannot count against the start.
  ///
  /// @param newHost empty, unless this host takes over the id of a lost one. The lost host's
  ///   registration then does not count.
  /// @param peers `host:port` of controller listeners if this node is a controller, otherwise of
  ///   inter-broker listeners
  static @Nullable String find(
      NodeConfig config, String clusterId, String newHost, List<String> peers) {
    return peers.stream()
        .gather(
            Gatherers.mapConcurrent(
                Math.max(1, peers.size()),
                peer -> knows(peer, config, clusterId, newHost) ? peer : ""))
        .filter(peer -> !peer.isEmpty())
        .findFirst()
        .orElse(null);
  }

  private static boolean knows(String peer, NodeConfig config, String clusterId, String newHost) {
    boolean controller = config.roles().controller();
    var request =
        new DescribeClusterRequestData()
            .setEndpointType((controller ? EndpointType.CONTROLLER : EndpointType.BROKER).id())
            .setIncludeFencedBrokers(!controller);
    try {
      var probe = new PortProbe(address(peer), clientProperties(config));
      return probe.request(new DescribeClusterRequest.Builder(request).build(), TIMEOUT_MS).data()
              instanceof DescribeClusterResponseData cluster
          && clusterId.equals(cluster.clusterId())
          && cluster.brokers().find(config.nodeId()) instanceof DescribeClusterBroker known
          && (newHost.isEmpty() || newHost.equalsIgnoreCase(known.host()));
    } catch (IOException | ConfigException _) {
      return false;
    }
  }

  private static InetSocketAddress address(String peer) throws IOException {
    String host = Utils.getHost(peer);
    Integer port = Utils.getPort(peer);
    if (host == null || port == null) {
      throw new IOException(peer + " is not host:port");
    }
    return InetSocketAddress.createUnresolved(host, port);
  }

  private static Map<String, Object> clientProperties(NodeConfig config) {
    Listeners listeners = config.listeners();
    ListenerName name =
        config.roles().controller()
            ? listeners.controllerNames().getFirst()
            : listeners.interBroker();
    Map<String, Object> properties = new HashMap<>(config.values().ofListener(name));
    listeners.named(name).ifPresent(it -> properties.put("security.protocol", it.protocol().name));
    return TlsProperties.forKafka(properties);
  }
}
