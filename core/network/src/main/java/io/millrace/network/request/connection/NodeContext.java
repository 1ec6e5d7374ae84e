package io.millrace.network.request.connection;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.FailedSignIn;
import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.MemoryShare;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.memory.MemoryUse;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.runtime.Clock;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.Repeats;
import io.millrace.security.certificate.Revocations;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The limits, counters and switches that all connections of a node share. Any thread.
final class NodeContext {
  /// The scans that a connection can start on all loops.
  interface Loops {
    /// Closes unauthenticated connections while others wait for their place.
    void makeRoom(ListenerRole role);

    /// Closes the connections that were idle longest while there are more than allowed.
    void shed(ListenerRole role);

    /// Closes stalled connections while others wait for their memory.
    void watchMemory();
  }

  /// Controller listeners get this part of each memory share in addition, so the quorum never waits
  /// for a broker's clients.
  private static final int CONTROLLER_PART = 8;

  private final Loops loops;
  private final Clock clock;
  private final ConnectionGate brokerGate;
  private final ConnectionGate controllerGate;
  private final ClientQuotas quotas;
  private final MemoryShares shares;
  private final MemoryShare requestMemory;
  private final MemoryShare unauthenticatedMemory;
  private final MemoryShare heapMemory;
  private final MemoryShare controllerRequestMemory;
  private final MemoryShare controllerHeapMemory;
  private final RequestCounters counters = new RequestCounters();
  private final Repeats<RefusedSignIn> refusals;
  private final AtomicLong connectionIds = new AtomicLong();
  private volatile @Nullable RebootstrapRule rebootstrap;
  private volatile Authorization authorization = Authorization.ALLOW_ALL;
  private volatile Revocations revocations = Revocations.NONE;
  private volatile Revocations clientRevocations = Revocations.NONE;
  private volatile boolean serving;
  private volatile boolean servingControllers;

  NodeContext(
      World world,
      Loops loops,
      ConnectionGate brokerGate,
      ConnectionGate controllerGate,
      ClientQuotas quotas,
      MemoryShares shares) {
    this.loops = loops;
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
    this.refusals = new Repeats<>(world.loops().getFirst(), FailedSignIn::logRepeated);
  }

  Loops loops() {
    return loops;
  }

  void serve(ListenerRole role) {
    switch (role) {
      case BROKER -> serving = true;
      case CONTROLLER -> servingControllers = true;
    }
  }

  void setRebootstrapRule(RebootstrapRule rule) {
    rebootstrap = rule.isEmpty() ? null : rule;
  }

  @Nullable RebootstrapRule rebootstrapRule() {
    return rebootstrap;
  }

  void setAuthorization(Authorization started) {
    authorization = started;
  }

  void setRevocations(Revocations current, Revocations ofClients) {
    revocations = current;
    clientRevocations = ofClients;
  }

  Revocations clientRevocations() {
    return clientRevocations;
  }

  Revocations revocations() {
    return revocations;
  }

  boolean mayActAsNode(Caller caller) {
    return authorization.allowsOnCluster(
        caller, AclOperation.CLUSTER_ACTION, Authorization.Refusal.QUIET);
  }

  boolean isServing(ListenerRole role) {
    return switch (role) {
      case BROKER -> serving;
      case CONTROLLER -> servingControllers;
    };
  }

  Clock clock() {
    return clock;
  }

  ConnectionGate gate(ListenerRole role) {
    return switch (role) {
      case BROKER -> brokerGate;
      case CONTROLLER -> controllerGate;
    };
  }

  ClientQuotas quotas() {
    return quotas;
  }

  MemoryShares shares() {
    return shares;
  }

  /// For large requests that are being received.
  MemoryShare requestMemory(ListenerRole role) {
    return role == ListenerRole.CONTROLLER ? controllerRequestMemory : requestMemory;
  }

  /// The same for clients that have not signed in, so that they use up nobody's.
  MemoryShare unauthenticatedMemory() {
    return unauthenticatedMemory;
  }

  /// For decoded requests and large answers.
  MemoryShare heapMemory(ListenerRole role) {
    return role == ListenerRole.CONTROLLER ? controllerHeapMemory : heapMemory;
  }

  MemoryUse memoryUse(long connectionBytes, int loopCount) {
    return new MemoryUse(
        requestMemory.used(),
        requestMemory.limit(),
        heapMemory.used(),
        heapMemory.limit(),
        requestMemory.waiting() + heapMemory.waiting(),
        connectionBytes,
        shares.loopBytes() * loopCount);
  }

  boolean isMemoryShort() {
    return requestMemory.isShort()
        || unauthenticatedMemory.isShort()
        || heapMemory.isShort()
        || controllerRequestMemory.isShort()
        || controllerHeapMemory.isShort();
  }

  /// Which clients that could not sign in the log has told of.
  Repeats<RefusedSignIn> refusals() {
    return refusals;
  }

  RequestCounters counters() {
    return counters;
  }

  long nextConnectionId() {
    return connectionIds.getAndIncrement();
  }
}
