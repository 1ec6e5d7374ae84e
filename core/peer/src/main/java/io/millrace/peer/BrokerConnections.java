package io.millrace.peer;

import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// One connection to each broker, opened by the first request. Confined to its loop.
public final class BrokerConnections {

  private static final int GREETING_TIMEOUT_MS = 2_000;
  private static final int MAX_IN_FLIGHT = 64;

  private final Peers peers;
  private final EventLoop loop;
  private final String clientId;
  private final Supplier<MetadataImage> image;
  private final Map<Integer, PeerConnection> connections = new TreeMap<>();

  /// To another cluster, by address: its bootstrap servers have no ids.
  private final Map<String, PeerConnection> remote = new TreeMap<>();

  private boolean listenerFallback;
  private boolean closed;

  /// @param clientId told to the others
  public BrokerConnections(
      Peers peers, EventLoop loop, String clientId, Supplier<MetadataImage> image) {
    this.peers = peers;
    this.loop = loop;
    this.clientId = clientId;
    this.image = image;
  }

  /// Uses a broker's first listener if it lacks the inter-broker listener. A controller needs this,
  /// because its own configuration need not name that listener.
  public BrokerConnections withListenerFallback() {
    listenerFallback = true;
    return this;
  }

  /// The handler is told exactly once, possibly before this returns.
  public void send(int broker, PeerRequest request, int timeoutMs, ResponseHandler handler) {
    PeerConnection to = closed ? null : connectionTo(broker);
    if (to == null) {
      handler.onFailure(
          new PeerFailure(PeerFailure.Kind.UNREACHABLE, "no known endpoint for broker " + broker));
    } else {
      to.send(request, timeoutMs, handler);
    }
  }

  /// Sends to a broker of another cluster.
  void send(
      Node broker,
      int greetingTimeoutMs,
      PeerRequest request,
      int timeoutMs,
      ResponseHandler handler) {
    if (closed) {
      handler.onFailure(new PeerFailure(PeerFailure.Kind.CLOSED, "closed here"));
    } else {
      remote
          .computeIfAbsent(
              address(broker), _ -> open(broker.host(), broker.port(), greetingTimeoutMs))
          .send(request, timeoutMs, handler);
    }
  }

  private static String address(Node broker) {
    return Utils.formatAddress(broker.host(), broker.port());
  }

  private PeerConnection open(String host, int port, int greetingTimeoutMs) {
    return peers.connection(
        host, port, loop, clientId, greetingTimeoutMs, MAX_IN_FLIGHT, PeerObserver.NONE);
  }

  private @Nullable PeerConnection connectionTo(int broker) {
    BrokerRegistration registration = image.get().cluster().broker(broker);
    Endpoint endpoint = registration == null ? null : endpointOf(registration);
    if (endpoint == null) {
      return null;
    }
    PeerConnection known = connections.get(broker);
    if (known != null && known.leadsTo(endpoint.host(), endpoint.port())) {
      return known;
    }
    PeerConnection made = open(endpoint.host(), endpoint.port(), GREETING_TIMEOUT_MS);
    connections.put(broker, made);
    if (known != null) {
      known.close();
    }
    return made;
  }

  private @Nullable Endpoint endpointOf(BrokerRegistration broker) {
    return listenerFallback
        ? BrokerAddress.of(broker, peers.listener())
        : broker.listeners().get(peers.listener());
  }

  /// Fails the pending requests to a broker. The next request reconnects.
  public void disconnect(int broker) {
    if (connections.remove(broker) instanceof PeerConnection connection) {
      connection.close();
    }
  }

  void disconnect(Node broker) {
    if (remote.remove(address(broker)) instanceof PeerConnection connection) {
      connection.close();
    }
  }

  void disconnectAll() {
    List<PeerConnection> open = new ArrayList<>(connections.values());
    open.addAll(remote.values());
    connections.clear();
    remote.clear();
    open.forEach(PeerConnection::close);
  }

  public void close() {
    closed = true;
    disconnectAll();
  }
}
