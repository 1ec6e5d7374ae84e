package io.millrace.server.certificate;

import io.millrace.config.NodeConfig;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseReader;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import io.millrace.security.RenewableTls;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;

/// Tries new TLS files against the other nodes, if they conflict with those in use. A node that has
/// missed a step of a CA's replacement cannot tell the right files from another cluster's by
/// itself. It uses them once another node accepts them, or if there is none.
public record PeerTrial(
    World world, NodeConfig config, Supplier<MetadataImage> image, EventLoop loop) {
  private static final int TIMEOUT_MS = 5_000;
  private static final int MAX_PEERS = 16;

  /// Never fails.
  public CompletableFuture<?> run(Collection<RenewableTls> listeners) {
    List<RenewableTls> waiting = listeners.stream().filter(it -> it.onTrial() != null).toList();
    List<CompletableFuture<?>> trials = new ArrayList<>();
    for (RenewableTls tls : waiting) {
      if (isAlone()) {
        tls.passTrial();
      } else if (tls.onTrial() instanceof Supplier<TlsSettings> next) {
        // The only controller can try its files only on the brokers' listener.
        List<RenewableTls> alike = waiting.stream().filter(tls::hasSameOnTrial).toList();
        trials.add(connect(tls.listener(), next, () -> alike.forEach(RenewableTls::passTrial)));
      }
    }
    return CompletableFuture.allOf(trials.toArray(CompletableFuture<?>[]::new));
  }

  private boolean isAlone() {
    ClusterImage cluster = image.get().cluster();
    return config.roles().controller()
        && config.quorumVoters().size() <= 1
        && config.quorumBootstrapServers().size() <= 1
        && !cluster.isEmpty()
        && Stream.concat(
                cluster.brokers().keySet().stream(), cluster.controllers().keySet().stream())
            .allMatch(id -> id == config.nodeId());
  }

  private CompletableFuture<?> connect(
      String listener, Supplier<TlsSettings> tls, Runnable onAccepted) {
    var peers = new Peers(world, listener, tls, null);
    var client = new BrokerClient(peers, "millrace-tls-trial", image, loop, TIMEOUT_MS);
    var request = PeerRequest.of(new ApiVersionsRequest.Builder());
    var reader = ResponseReader.copying(ApiKeys.API_VERSIONS);
    return CompletableFuture.allOf(
            others(listener).stream()
                .map(node -> client.send(node, request, TIMEOUT_MS, reader).thenRun(onAccepted))
                .toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> {
          client.close();
          return listener;
        });
  }

  /// A node that has been refused since its start has no metadata, only its configuration.
  private List<Node> others(String listener) {
    List<InetSocketAddress> addresses = new ArrayList<>();
    if (config.listeners().controllerNames().getFirst().value().equals(listener)) {
      addresses.addAll(config.quorumVoters().values());
      addresses.addAll(config.quorumBootstrapServers());
    }
    ClusterImage cluster = image.get().cluster();
    cluster.controllers().values().forEach(it -> add(it.listeners(), listener, addresses));
    cluster.brokers().values().forEach(it -> add(it.listeners(), listener, addresses));
    return addresses.stream()
        .map(it -> new Node(-1, it.getHostString(), it.getPort()))
        .distinct()
        .limit(MAX_PEERS)
        .toList();
  }

  private static void add(
      Map<String, Endpoint> endpoints, String listener, List<InetSocketAddress> addresses) {
    if (endpoints.get(listener) instanceof Endpoint it) {
      addresses.add(InetSocketAddress.createUnresolved(it.host(), it.port()));
    }
  }
}
