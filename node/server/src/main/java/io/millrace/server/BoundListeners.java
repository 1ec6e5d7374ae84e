package io.millrace.server;

import io.millrace.config.Listener;
import io.millrace.config.NodeConfig;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.connection.ListenerSettings;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.Network;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.World;
import io.millrace.security.SignInObserver;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/// A node's listening sockets. All are bound before anything else is opened, so that a port in use
/// fails the start at once. A broker's fixed ports are then closed until [#openToClients], as in
/// Kafka (KAFKA-14658): a client that is refused refreshes its metadata and tries another broker,
/// whereas a client that is kept waiting does neither.
final class BoundListeners {

  @FunctionalInterface
  private interface Binding {
    Network.Acceptor bind(Supplier<ConnectionHandler> handlers) throws IOException;
  }

  private record Deferred(Binding binding, Supplier<ConnectionHandler> handlers) {}

  /// For a client that connects while its port is tested.
  private static final class Disconnect implements ConnectionHandler {
    @Override
    public void onOpen(Connection connection) {
      connection.close();
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      return 0;
    }

    @Override
    public void onReceiveComplete() {}

    @Override
    public void onWritable() {}

    @Override
    public void onClose(@Nullable Throwable cause) {}
  }

  private final Map<Listener, Deferred> deferred = new LinkedHashMap<>();
  private final Map<Listener, Network.Acceptor> acceptors = new LinkedHashMap<>();
  private final Map<ListenerName, Integer> ports = new LinkedHashMap<>();

  private final ListenerSecurity security;
  private final RequestPath path;

  private BoundListeners(ListenerSecurity security, RequestPath path) {
    this.security = security;
    this.path = path;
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
    BoundListeners bound = new BoundListeners(security, path);
    for (Listener listener : config.listeners().all()) {
      if (!isOurs(config, listener)) {
        continue;
      }
      ListenerSettings settings =
          new ListenerSettings(
              listener.name(),
              listener.protocol(),
              listener.role(),
              new ListenerTls(config, listener.name()).audience(),
              security.bind(listener).observedBy(signIns),
              security.sasl(listener.name(), world),
              config.sockets().requestMaxBytes(),
              config.sockets().maxIdleMs());
      try {
        Network network = world.network();
        var tls = security.tls(listener.name());
        bound.add(
            listener,
            () -> path.accept(settings, () -> tables.apply(listener.role())),
            handlers ->
                switch (listener.role()) {
                  case BROKER ->
                      network.listen(
                          listener.host(), listener.port(), backlog(config), tls, handlers);
                  case CONTROLLER ->
                      network.listenOn(
                          world.controlLoop(),
                          listener.host(),
                          listener.port(),
                          backlog(config),
                          tls,
                          handlers);
                });
      } catch (NodeStartException e) {
        bound.close();
        throw e;
      }
    }
    return bound;
  }

  private void add(Listener listener, Supplier<ConnectionHandler> handlers, Binding binding)
      throws NodeStartException {
    boolean defers = listener.role() == ListenerRole.BROKER && listener.port() != 0;
    Network.Acceptor acceptor = listen(listener, binding, defers ? Disconnect::new : handlers);
    ports.put(listener.name(), acceptor.port());
    if (defers) {
      acceptor.close();
      deferred.put(listener, new Deferred(binding, handlers));
    } else {
      attach(listener, acceptor);
    }
  }

  /// Binds the broker's fixed ports, unless they are open already.
  void openToClients() throws NodeStartException {
    for (var entry : deferred.entrySet()) {
      Deferred port = entry.getValue();
      attach(entry.getKey(), listen(entry.getKey(), port.binding(), port.handlers()));
    }
    deferred.clear();
  }

  private void attach(Listener listener, Network.Acceptor acceptor) {
    path.gate(listener.role()).attach(listener.name(), acceptor);
    acceptors.put(listener, acceptor);
  }

  private static Network.Acceptor listen(
      Listener listener, Binding binding, Supplier<ConnectionHandler> handlers)
      throws NodeStartException {
    try {
      return binding.bind(handlers);
    } catch (IOException e) {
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
