package io.millrace.network.request.connection;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.FailedSignIn;
import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.MemoryShare;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.memory.MemoryUse;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.runtime.Clock;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budget;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.Repeats;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// What all connections of a node share: the loops' contexts, limits and counters. Makes the
/// [ConnectionHandler]s that listeners hand to the network.
public final class RequestPath {

  /// Controller listeners get this part of each memory share in addition, so the quorum never waits
  /// for a broker's clients.
  private static final int CONTROLLER_PART = 8;

  private final Clock clock;
  private final List<LoopContext> contexts = new ArrayList<>();
  private final ConnectionGate brokerGate;
  private final ConnectionGate controllerGate;
  private final ClientQuotas quotas;
  private final MemoryShares shares;
  private final MemoryShare requestMemory;
  private final MemoryShare unauthenticatedMemory;
  private final MemoryShare heapMemory;
  private final MemoryShare controllerRequestMemory;
  private final MemoryShare controllerHeapMemory;
  private final int connectionCapacity;
  private final Budget connectionBudget;
  private final RequestCounters counters = new RequestCounters();
  private final Repeats<RefusedSignIn> refusals;
  private final AtomicLong connectionIds = new AtomicLong();
  private volatile @Nullable RebootstrapRule rebootstrap;
  private volatile Authorization authorization = Authorization.ALLOW_ALL;
  private volatile boolean serving;
  private volatile boolean servingControllers;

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
    this.clock = world.clock();
    this.brokerGate = brokerGate;
    this.controllerGate = controllerGate;
    this.quotas = quotas;
    this.shares = shares;
    this.requestMemory = new MemoryShare(shares.requestBytes());
    this.unauthenticatedMemory = new MemoryShare(shares.unauthenticatedBytes());
    this.heapMemory = new MemoryShare(shares.heapBytes());
    this.controllerRequestMemory = new MemoryShare(shares.requestBytes() / CONTROLLER_PART);
    this.controllerHeapMemory = new MemoryShare(shares.heapBytes() / CONTROLLER_PART);
    this.connectionCapacity = ConnectionBudget.capacity(world);
    this.connectionBudget = world.budgets().register(ConnectionBudget.create(connectionCapacity));
    this.refusals = new Repeats<>(world.loops().getFirst(), FailedSignIn::logRepeated);
    for (EventLoop loop : world.loops()) {
      contexts.add(new LoopContext(loop, clock, this));
    }
    if (!world.loops().contains(world.controlLoop())) {
      contexts.add(new LoopContext(world.controlLoop(), clock, this));
    }
  }

  /// A handler for one accepted connection.
  ///
  /// @param apis asked when the first request comes, which is not before [#serve]
  public ConnectionHandler accept(ListenerSettings listener, Supplier<ApiTable> apis) {
    return new AcceptedSocket(socket -> new WireConnection(this, listener, apis, socket));
  }

  /// The context of one of the world's loops.
  public LoopContext context(EventLoop loop) {
    for (LoopContext context : contexts) {
      if (context.loop() == loop) {
        return context;
      }
    }
    throw new IllegalArgumentException("not a connection loop: " + loop.name());
  }

  public List<LoopContext> contexts() {
    return contexts;
  }

  /// From now on requests of the listeners of this role are read. Until then their connections are
  /// accepted and kept waiting, so that a client that comes early is answered as soon as the node
  /// can. Any thread.
  public void serve(Request.ListenerRole role) {
    switch (role) {
      case BROKER -> serving = true;
      case CONTROLLER -> servingControllers = true;
    }
    forEachConnection(connection -> connection.pauses().review());
  }

  /// Resumes the requests that wait for metadata, once the partitions have applied it. Any thread.
  public void onMetadata() {
    onEachLoop(context -> context.metadataWaits().forEach(MetadataWait::wake));
  }

  private void onEachLoop(Consumer<LoopContext> step) {
    for (LoopContext context : contexts) {
      context.mailbox().post(() -> step.accept(context));
    }
  }

  private void forEachConnection(Consumer<WireConnection> visitor) {
    onEachLoop(context -> context.connections().scan(visitor, () -> {}));
  }

  /// Closes the connections that came in by listeners of this role. Any thread.
  public void close(Request.ListenerRole role) {
    forEachConnection(connection -> {
      if (connection.listener().role() == role) {
        connection.close();
      }
    });
  }

  /// Disconnects the clients that [IsolationDisconnect] permits, each with a request in flight:
  /// after losing an idle connection, a client may just reconnect without looking for another
  /// broker. Any thread.
  ///
  /// @param stillNeeded checked when an idle connection receives its next request
  /// @param fenced whether the broker knows that it is fenced
  public void disconnectClients(BooleanSupplier stillNeeded, boolean fenced) {
    forEachConnection(connection -> connection.isolation().request(stillNeeded, fenced));
  }

  /// Takes effect with each connection's next request. Any thread.
  public void setRebootstrapRule(RebootstrapRule rule) {
    rebootstrap = rule.isEmpty() ? null : rule;
  }

  @Nullable RebootstrapRule rebootstrapRule() {
    return rebootstrap;
  }

  /// Decides which clients of the broker may be scheduled as nodes. Call it before [#serve].
  public void setAuthorization(Authorization started) {
    authorization = started;
  }

  boolean mayActAsNode(Caller caller) {
    return authorization.allowsOnCluster(
        caller, AclOperation.CLUSTER_ACTION, Authorization.Refusal.QUIET);
  }

  boolean isServing(Request.ListenerRole role) {
    return switch (role) {
      case BROKER -> serving;
      case CONTROLLER -> servingControllers;
    };
  }

  Clock clock() {
    return clock;
  }

  /// What lets in the connections of the listeners of a role.
  public ConnectionGate gate(Request.ListenerRole role) {
    return switch (role) {
      case BROKER -> brokerGate;
      case CONTROLLER -> controllerGate;
    };
  }

  /// Closes the connections that were idle longest while there are more than allowed. Any thread.
  public void shed(Request.ListenerRole role) {
    onEachLoop(context -> context.connections().shed(role, gate(role)));
  }

  /// Closes connections that nobody has signed in on, while others wait for their place. Any
  /// thread.
  void makeRoom(Request.ListenerRole role) {
    onEachLoop(context -> context.connections().makeRoom(gate(role)));
  }

  /// What counts for which client, and what was used of it.
  public ClientQuotas quotas() {
    return quotas;
  }

  /// The connections for which the node has file descriptors and heap.
  public int connectionCapacity() {
    return connectionCapacity;
  }

  Budget connectionBudget() {
    return connectionBudget;
  }

  MemoryShares shares() {
    return shares;
  }

  /// For large requests that are being received.
  MemoryShare requestMemory(Request.ListenerRole role) {
    return role == Request.ListenerRole.CONTROLLER ? controllerRequestMemory : requestMemory;
  }

  /// The same for clients that have not signed in, so that they use up nobody's.
  MemoryShare unauthenticatedMemory() {
    return unauthenticatedMemory;
  }

  /// For decoded requests and large answers.
  MemoryShare heapMemory(Request.ListenerRole role) {
    return role == Request.ListenerRole.CONTROLLER ? controllerHeapMemory : heapMemory;
  }

  /// @param connectionBytes the sum of [LoopContext#heldBytes]
  public MemoryUse memoryUse(long connectionBytes) {
    return new MemoryUse(
        requestMemory.used(),
        requestMemory.limit(),
        heapMemory.used(),
        heapMemory.limit(),
        requestMemory.waiting() + heapMemory.waiting(),
        connectionBytes,
        shares.loopBytes() * contexts.size());
  }

  boolean isMemoryShort() {
    return requestMemory.isShort()
        || unauthenticatedMemory.isShort()
        || heapMemory.isShort()
        || controllerRequestMemory.isShort()
        || controllerHeapMemory.isShort();
  }

  /// Somebody waits for memory: those that have it are to go on. Any thread.
  void watchMemory() {
    onEachLoop(context -> context.memory().start());
  }

  /// Which clients that could not sign in the log has told of.
  Repeats<RefusedSignIn> refusals() {
    return refusals;
  }

  public RequestCounters counters() {
    return counters;
  }

  long nextConnectionId() {
    return connectionIds.getAndIncrement();
  }
}
