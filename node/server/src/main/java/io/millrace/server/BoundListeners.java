package io.millrace.server;

import io.millrace.config.Listener;
import io.millrace.config.NodeConfig;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.connection.ListenerSettings;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.Network;
import io.millrace.runtime.World;
import io.millrace.security.SignInObserver;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ListenerName;

/// A node's listening sockets. Bound before anything else is opened, because a quorum's members are
/// known by their ports.
final class BoundListeners {

  private final Map<Listener, Network.Acceptor> acceptors = new LinkedHashMap<>();
  private final Map<ListenerName, Integer> ports = new LinkedHashMap<>();

  private final ListenerSecurity security;

  private BoundListeners(ListenerSecurity security) {
    this.security = security;
  }

  /// @param signIns hears who signs in
  /// @param tables the APIs of each role, asked when the first request comes
  static BoundListeners bind(
      World world,
      NodeConfig config,
      ListenerSecurity security,
      SignInObserver signIns,
      RequestPath path,
      Function<ListenerRole, ApiTable> tables)
      throws NodeStartException {
    BoundListeners bound = new BoundListeners(security);
    for (Listener listener : config.listeners().all()) {
      if (!isOurs(config, listener)) {
        continue;
      }
      ListenerSettings settings =
          new ListenerSettings(
              listener.name(),
              listener.protocol(),
              listener.role(),
              security.authentication(listener.name()).observedBy(signIns),
              security.sasl(listener.name(), world),
              config.sockets().requestMaxBytes(),
              config.sockets().maxIdleMs());
      try {
        Network network = world.network();
        var tls = security.tls(listener.name());
        Supplier<ConnectionHandler> handlers =
            () -> path.accept(settings, () -> tables.apply(listener.role()));
        Network.Acceptor acceptor =
            switch (listener.role()) {
              case BROKER ->
                  network.listen(listener.host(), listener.port(), backlog(config), tls, handlers);
              case CONTROLLER ->
                  network.listenOn(
                      world.controlLoop(),
                      listener.host(),
                      listener.port(),
                      backlog(config),
                      tls,
                      handlers);
            };
        path.gate(listener.role()).attach(listener.name(), acceptor);
        bound.acceptors.put(listener, acceptor);
        bound.ports.put(listener.name(), acceptor.port());
      } catch (NodeStartException e) {
        bound.close();
        throw e;
      } catch (IOException e) {
        bound.close();
        throw new NodeStartException(
            "Listener "
                + listener.name().value()
                + " cannot listen on "
                + (listener.host().isEmpty() ? "all addresses" : listener.host())
                + " port "
                + listener.port()
                + ": "
                + e.getMessage()
                + ". Free the port, or name another in 'listeners'.",
            e);
      }
    }
    return bound;
  }

  /// Kafka's default of 50 is for a thread that does nothing but accept.
  private static int backlog(NodeConfig config) {
    return config.properties().containsKey("socket.listen.backlog.size")
        ? config.sockets().backlog()
        : Network.DEFAULT_BACKLOG;
  }

  private static boolean isOurs(NodeConfig config, Listener listener) {
    return switch (listener.role()) {
      case BROKER -> config.roles().broker();
      case CONTROLLER -> config.roles().controller();
    };
  }

  /// The port of each listener.
  Map<ListenerName, Integer> ports() {
    return ports;
  }

  void close() {
    acceptors.values().forEach(Network.Acceptor::close);
    acceptors.clear();
    security.close();
  }

  /// Closes those of one role.
  void close(ListenerRole role) {
    acceptors
        .entrySet()
        .removeIf(entry -> {
          boolean closes = entry.getKey().role() == role;
          if (closes) {
            entry.getValue().close();
          }
          return closes;
        });
    if (acceptors.isEmpty()) {
      security.close();
    }
  }
}
