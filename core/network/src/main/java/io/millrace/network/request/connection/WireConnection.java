package io.millrace.network.request.connection;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.message.Traffic;
import io.millrace.runtime.Connection;
import io.millrace.runtime.EventLoop;
import io.millrace.security.ClientIdentity;
import io.millrace.security.SaslSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection: its parts, what handlers see of it, and how it closes. Confined to its
/// loop.
///
/// ```
///  OPEN     --a request that a disconnect refuses, behind writes-->  CLOSING
///  CLOSING  --the responses to those writes are sent-->              CLOSED
///  OPEN     --the client's input has ended, and all is answered-->   CLOSED
///  any      --an error, a limit, or the client's disconnect-->       CLOSED
/// ```
///
/// While it is OPEN, the [RequestIntake] takes its requests. Responses proceed apart from that, in
/// the [ResponseQueue]. [ConnectionMemory], [Throttle] and [ConnectionTurns] only decide, and
/// [ReadPauses] applies their decisions.
///
/// Invariants:
/// 1. Responses leave in the order of their requests.
/// 2. A request starts only when all earlier ones are answered, except where [Overlap] allows it.
/// 3. While more than [ResponseQueue#MAX_UNREAD_BYTES] wait for the client to read them, or
///    [ResponseQueue#MAX_PENDING] requests for their response, no further request is read.
/// 4. The receive buffer grows with what has arrived, not with what a frame's header promises.
/// 5. What a large request or response needs is taken from the node's
///    [io.millrace.network.request.memory.MemoryShares] before; the connection waits for it while
///    it holds no more than it has got.
public final class WireConnection implements RequestIntake.Owner, ConnectionBudget.Member {
  private static final Logger LOG = LoggerFactory.getLogger(WireConnection.class);

  private enum State {
    OPEN,
    CLOSING,
    CLOSED
  }

  private final LoopConnections connections;
  private final LoopContext context;
  private final ListenerSettings listener;
  private final Connection transport;
  private final String id;
  private final Admission admission;
  private final Authenticator authenticator;
  private final SignInDeadline deadline;
  private final Activity activity;
  private final ClientAccount account;
  private final ConnectionMemory memory;
  private final Throttle throttle;
  private final ConnectionTurns turns;
  private final RequestIntake intake;
  private final ResponseQueue responses;
  private final IsolationDisconnect isolation = new IsolationDisconnect();
  private final ReadPauses pauses;
  private final Runnable onFlushed = this::onFlushed;

  private State state = State.OPEN;

  private @Nullable Object attachment;
  private @Nullable Map<Object, Runnable> whenClosed;

  WireConnection(
      LoopConnections connections,
      ListenerSettings listener,
      Supplier<ApiTable> apis,
      Connection transport) {
    this.connections = connections;
    this.context = connections.context();
    this.listener = listener;
    this.transport = transport;
    NodeContext node = context.node();
    id = text(transport.local()) + "-" + text(transport.remote()) + "-" + node.nextConnectionId();
    authenticator = new Authenticator(context, listener, transport);
    admission = new Admission(this, authenticator.peer(), this::onVerdict);
    deadline = new SignInDeadline(this, admission);
    activity = new Activity(node.clock());
    account = new ClientAccount(context, listener.role(), transport, authenticator);
    memory =
        new ConnectionMemory(
            context, listener.role(), transport, account, this::onMemory, () -> pauses().review());
    throttle = new Throttle(context.mailbox(), node.quotas());
    turns = new ConnectionTurns(context, transport, account, () -> pauses().onTurn());
    var sizes = RequestSizes.of(node.shares(), listener.maxRequestBytes());
    var reader = new RequestReader(sizes, apis, node.clock());
    var dispatcher = new Dispatcher(this, apis, account, throttle, deadline);
    responses =
        new ResponseQueue(
            this,
            transport,
            account,
            memory,
            throttle,
            turns,
            () -> pauses().maybeThrottle(),
            this::onWritable);
    pauses =
        new ReadPauses(context, listener.role(), transport, memory, throttle, turns, responses);
    intake =
        new RequestIntake(
            this,
            admission,
            authenticator,
            activity,
            account,
            memory,
            throttle,
            turns,
            reader,
            dispatcher,
            responses,
            isolation,
            pauses);
  }

  private static String text(InetSocketAddress address) {
    return Utils.formatAddress(address.getAddress().getHostAddress(), address.getPort());
  }

  // Opening.

  void open() {
    connections.add(this);
    deadline.begin();
    admission.arrive();
  }

  private void onVerdict(ConnectionGate.Verdict verdict) {
    if (verdict instanceof ConnectionGate.Verdict.Refused) {
      pauses.begin(Pause.NOT_ADMITTED);
      return;
    }
    intake.onAdmitted();
    activity.note(admission.sinceNanos());
    connections.onIdentity(this);
    if (!context.node().isServing(listener.role())) {
      pauses.begin(Pause.NOT_SERVING);
    }
    resume(Pause.NOT_ADMITTED);
  }

  @Override
  public boolean authenticate() {
    if (closeIfRevoked()
        || closeIf(listener.authentication().expiry(transport.tls()).orElse(null))) {
      return false;
    }
    try {
      authenticator.begin();
      // Whether a copied revocation applies can depend on the principal.
      return !closeIfRevoked();
    } catch (KafkaException e) {
      context.counts().onFailedAuthentication(listener.name().value());
      context.warn(LOG, "closing {}: {}", id, e.getMessage());
      close();
      return false;
    }
  }

  @Override
  public void onIdentityChanged() {
    connections.onIdentity(this);
  }

  @Override
  public void resume(Pause reason) {
    pauses.end(reason);
  }

  // Responses.

  @Override
  public void enqueue(Answer answer) {
    responses.add(answer);
  }

  @Override
  public void wake(Answer answer) {
    responses.wake(answer);
  }

  @Override
  public void wakeInTurn(Answer answer) {
    responses.wakeInTurn(answer);
  }

  private void onMemory() {
    responses.onMemory();
    pauses.review();
  }

  void onReceiveComplete() {
    if (state != State.CLOSED) {
      transport.flushSoon(onFlushed);
    }
    context.leave();
  }

  private void onFlushed() {
    pauses.recountMemory();
    if (pauses.reasons().contains(Pause.UNREAD_RESPONSES)) {
      pauses.review();
    }
  }

  /// Also runs after each flush of responses that were not ready at once.
  void onWritable() {
    activity.onResponse();
    if (state == State.CLOSING && responses.isEmpty()) {
      close();
      return;
    }
    pauses.recountMemory();
    pauses.review();
  }

  // Closing.

  /// Closes without answering what is pending. Responses that have been given already leave, as far
  /// as the kernel takes them at once.
  @Override
  public void close() {
    if (!isClosed()) {
      transport.flush();
      transport.close();
      toClosed();
    }
  }

  @Override
  public void closeMalformed(@Nullable String problem) {
    logMalformed(problem);
    close();
  }

  @Override
  public void closeAfterWrites() {
    if (responses.hasWrites()) {
      toClosing();
    } else {
      close();
    }
  }

  @Override
  public void logMalformed(@Nullable String problem) {
    context.counters().onMalformed();
    context.warn(LOG, "closing {} ({}): {}", id, software(), problem);
  }

  void sampleActivity() {
    activity.sample(transport.queuedBytes(), pauses.waitsForNode());
  }

  void closeIfIdle() {
    sampleActivity();
    if (!intake.isAdmitting() && activity.isExpired(listener.maxIdleMs(), id, pauses.reasons())) {
      close();
    }
  }

  boolean closeIfRevoked() {
    return closeIf(authenticator.revocation());
  }

  private boolean closeIf(@Nullable String refusal) {
    if (refusal != null) {
      closeUnauthenticated(refusal);
    }
    return refusal != null;
  }

  /// The client's credentials are no longer valid, so no further request is handled. A pending
  /// change of the credentials may be the cause, and still gets its response.
  void closeUnauthenticated(String reason) {
    if (refused(reason)) {
      context.warn(LOG, "closing {}: {}", id, reason);
    }
    if (intake.followsChangeOfCredentials() && !responses.isEmpty()) {
      toClosing();
    } else if (state != State.CLOSING) {
      close();
    }
  }

  /// The broker is isolated: closes the connection if that is harmless.
  void onIsolation(IsolationDisconnect.Round round) {
    if (listener.role() == ListenerRole.BROKER
        && isolation.tryRequest(round, account.client(), hasRequests())) {
      close();
    }
  }

  @Override
  public void onIsolatedWrite() {
    if (isolation.closesOnFailedWrite(hasRequests())) {
      close();
    }
  }

  private void toClosing() {
    if (state == State.OPEN) {
      state = State.CLOSING;
      intake.stop();
    }
  }

  /// The transport is closed.
  void toClosed() {
    if (isClosed()) {
      return;
    }
    state = State.CLOSED;
    intake.stop();
    pauses.close();
    if (whenClosed != null) {
      whenClosed.values().forEach(Runnable::run);
    }
    deadline.cancel();
    authenticator.close();
    responses.discard();
    memory.close();
    turns.close();
    account.close();
    connections.remove(this);
    admission.leave();
  }

  @Override
  public void whenClosed(Object owner, Runnable step) {
    if (isClosed()) {
      step.run();
    } else {
      if (whenClosed == null) {
        whenClosed = new LinkedHashMap<>(2);
      }
      whenClosed.put(owner, step);
    }
  }

  // Queries, and the rest of the handlers' view.

  @Override
  public boolean isClosed() {
    return state == State.CLOSED;
  }

  @Override
  public boolean isNode() {
    return account.isNode();
  }

  @Override
  public boolean isIdle() {
    return !hasRequests() && transport.queuedBytes() == 0 && transport.heldBytes() == 0;
  }

  private boolean hasRequests() {
    return !responses.isEmpty() || !pauses.isEmpty();
  }

  public ReadPauses pauses() {
    return pauses;
  }

  public ResponseQueue responses() {
    return responses;
  }

  public ClientInformation software() {
    return authenticator.software();
  }

  boolean isGroupMember() {
    return isolation.isGroupMember();
  }

  boolean isDraining() {
    return intake.isDraining();
  }

  boolean isAuthenticated() {
    return authenticator.isAuthenticated();
  }

  boolean hasCertificate() {
    return authenticator.hasCertificate();
  }

  RequestIntake intake() {
    return intake;
  }

  Admission admission() {
    return admission;
  }

  ConnectionMemory memory() {
    return memory;
  }

  Connection transport() {
    return transport;
  }

  @Override
  public ClientAccount account() {
    return account;
  }

  @Override
  public Activity activity() {
    return activity;
  }

  @Override
  public InetAddress peer() {
    return authenticator.peer();
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public LoopContext context() {
    return context;
  }

  @Override
  public EventLoop loop() {
    return transport.loop();
  }

  @Override
  public ListenerSettings listener() {
    return listener;
  }

  @Override
  public ClientIdentity identity() {
    return authenticator.identity();
  }

  @Override
  public @Nullable SaslSession sasl() {
    return authenticator.sasl();
  }

  @Override
  public boolean refused(String reason) {
    return authenticator.onRefused(reason);
  }

  @Override
  public Runnable counted(Runnable step) {
    return throttle.counted(step);
  }

  @Override
  public int maxFetchBytes() {
    return throttle.mostFetchedBytes();
  }

  @Override
  public void throttleFor(long nanos) {
    throttle.demand(nanos);
  }

  @Override
  public void onTraffic(Traffic seen) {
    isolation.onTraffic(seen);
  }

  @Override
  public @Nullable Object attachment() {
    return attachment;
  }

  @Override
  public void attach(Object kept) {
    attachment = kept;
  }
}
