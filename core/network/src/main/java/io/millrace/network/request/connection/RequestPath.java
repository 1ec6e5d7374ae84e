package io.millrace.network.request.connection;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.memory.MemoryUse;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budget;
import io.millrace.security.Authorization;
import io.millrace.security.SaslSession;
import io.millrace.security.certificate.Certificates;
import io.millrace.security.certificate.Revocations;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ListenerName;

/// All connections of a node, on all its loops, and the operations on them. Makes the
/// [ConnectionHandler]s that listeners hand to the network.
public final class RequestPath implements NodeContext.Loops {
  private final NodeContext node;
  private final List<LoopContext> contexts = new ArrayList<>();
  private final List<LoopConnections> connections = new ArrayList<>();
  private final Map<LoopContext, MemoryWatch> watches = new LinkedHashMap<>();
  private final int connectionCapacity;
  private final Budget connectionBudget;

  /// @param brokerGate lets in what comes to the broker's listeners
  /// @param controllerGate the same for the controller's, which are counted apart
  /// @param quotas of clients
  /// @param queuedMaxRequestBytes `queued.max.request.bytes`, -1 for no bound
  public RequestPath(
      World world,
      ConnectionGate brokerGate,
      ConnectionGate controllerGate,
      ClientQuotas quotas,
      long queuedMaxRequestBytes) {
    this(
        world,
        brokerGate,
        controllerGate,
        quotas,
        MemoryShares.of(world.memory(), queuedMaxRequestBytes, world.loops().size()));
  }

  RequestPath(
      World world,
      ConnectionGate brokerGate,
      ConnectionGate controllerGate,
      ClientQuotas quotas,
      MemoryShares shares) {
    this.node = new NodeContext(world, this, brokerGate, controllerGate, quotas, shares);
    this.connectionCapacity = ConnectionBudget.capacity(world);
    this.connectionBudget = world.budgets().register(ConnectionBudget.create(connectionCapacity));
    var loops = new LinkedHashSet<EventLoop>(world.loops());
    loops.add(world.controlLoop());
    for (EventLoop loop : loops) {
      contexts.add(new LoopContext(loop, node, loops.size()));
      connections.add(new LoopConnections(contexts.getLast(), connectionBudget));
      watches.put(contexts.getLast(), new MemoryWatch(connections.getLast()));
    }
  }

  /// A handler for one accepted connection.
  ///
  /// @param apis asked when the first request comes, which is not before [#serve]
  public ConnectionHandler accept(ListenerSettings listener, Supplier<ApiTable> apis) {
    return new AcceptedSocket(
        socket -> new WireConnection(connections(socket.loop()), listener, apis, socket));
  }

  LoopConnections connections(EventLoop loop) {
    for (LoopConnections ofLoop : connections) {
      if (ofLoop.context().loop() == loop) {
        return ofLoop;
      }
    }
    throw new IllegalArgumentException("not a connection loop: " + loop.name());
  }

  public List<LoopConnections> connections() {
    return connections;
  }

  public List<LoopContext> contexts() {
    return contexts;
  }

  /// From now on requests of the listeners of this role are read. Until then their connections are
  /// accepted and kept waiting, so that a client that comes early is answered as soon as the node
  /// can. Any thread.
  public void serve(Request.ListenerRole role) {
    node.serve(role);
    forEachConnection(connection -> connection.pauses().review());
  }

  /// Resumes the requests that wait for metadata, once the partitions have applied it. Any thread.
  public void onMetadata() {
    onEachLoop(loop -> loop.context().metadataWaits().forEach(Runnable::run));
  }

  private void onEachLoop(Consumer<LoopConnections> step) {
    for (LoopConnections loop : connections) {
      loop.context().mailbox().post(() -> step.accept(loop));
    }
  }

  private void forEachConnection(Consumer<WireConnection> visitor) {
    onEachLoop(loop -> loop.scan(visitor, () -> {}));
  }

  /// Closes the connections that came in by listeners of this role. Any thread.
  public void close(Request.ListenerRole role) {
    forEachConnection(connection -> {
      if (connection.listener().role() == role) {
        connection.close();
      }
    });
  }

  /// Refuses these certificates, and closes their connections. Any thread.
  ///
  /// @param ofClients also has those that links have copied
  public void setRevocations(Revocations revocations, Revocations ofClients) {
    node.setRevocations(revocations, ofClients);
    forEachConnection(WireConnection::closeIfRevoked);
  }

  /// Closes the connections of these SCRAM users and delegation tokens. Any thread.
  public void disconnect(Set<String> scramNames) {
    forEachConnection(connection -> closeIfUsed(connection, scramNames));
  }

  /// As [#disconnect], but the connections of nodes to this listener stay.
  public void disconnectExceptNodes(Set<String> scramNames, ListenerName interBroker) {
    forEachConnection(connection -> {
      if (!connection.isNode() || !connection.listener().name().equals(interBroker)) {
        closeIfUsed(connection, scramNames);
      }
    });
  }

  private static void closeIfUsed(WireConnection connection, Set<String> scramNames) {
    if (connection.sasl() instanceof SaslSession sasl && sasl.usesAny(scramNames)) {
      connection.closeUnauthenticated("the user or delegation token was removed");
    }
  }

  /// Passes the certificate chain of each connected client to `visitor`, on all loops at once, and
  /// then runs `done`. Nodes are omitted: their connections outlast a renewal. Any thread.
  public void forEachCertificate(Consumer<List<X509Certificate>> visitor, Runnable done) {
    var scanning = new AtomicInteger(connections.size());
    onEachLoop(loop ->
        loop.scan(
            connection -> {
              if (connection.hasCertificate() && !connection.isNode()) {
                visitor.accept(Certificates.ofPeer(connection.transport().tls()));
              }
            },
            () -> {
              if (scanning.decrementAndGet() == 0) {
                done.run();
              }
            }));
  }

  /// Disconnects the clients that [IsolationDisconnect] permits, each with a request in flight:
  /// after losing an idle connection, a client may just reconnect without looking for another
  /// broker. Any thread.
  ///
  /// @param stillNeeded checked when an idle connection receives its next request
  /// @param fenced whether the broker knows that it is fenced
  public void disconnectClients(BooleanSupplier stillNeeded, boolean fenced, long isolatedMs) {
    var round =
        new IsolationDisconnect.Round(
            stillNeeded, fenced, isolatedMs, ConcurrentHashMap.newKeySet());
    var scanning = new AtomicInteger(connections.size());
    onEachLoop(loop ->
        loop.scan(
            connection -> {
              if (connection.isGroupMember()) {
                round.members().add(connection.account().client());
              }
            },
            () -> {
              if (scanning.decrementAndGet() == 0) {
                forEachConnection(connection -> connection.onIsolation(round));
              }
            }));
  }

  /// Takes effect with each connection's next request. Any thread.
  public void setRebootstrapRule(RebootstrapRule rule) {
    node.setRebootstrapRule(rule);
  }

  /// Decides which clients of the broker may be scheduled as nodes. Call it before [#serve].
  public void setAuthorization(Authorization started) {
    node.setAuthorization(started);
  }

  /// What lets in the connections of the listeners of a role.
  public ConnectionGate gate(Request.ListenerRole role) {
    return node.gate(role);
  }

  @Override
  public void shed(Request.ListenerRole role) {
    onEachLoop(loop -> loop.shed(role, gate(role)));
  }

  @Override
  public void makeRoom(Request.ListenerRole role) {
    onEachLoop(loop -> loop.makeRoom(gate(role)));
  }

  @Override
  public void watchMemory() {
    watches.forEach((context, watch) -> context.mailbox().post(watch::start));
  }

  /// What counts for which client, and what was used of it.
  public ClientQuotas quotas() {
    return node.quotas();
  }

  /// The connections for which the node has file descriptors and heap.
  public int connectionCapacity() {
    return connectionCapacity;
  }

  Budget connectionBudget() {
    return connectionBudget;
  }

  NodeContext node() {
    return node;
  }

  /// @param connectionBytes the sum of [LoopContext#heldBytes]
  public MemoryUse memoryUse(long connectionBytes) {
    return node.memoryUse(connectionBytes, contexts.size());
  }

  public RequestCounters counters() {
    return node.counters();
  }
}
