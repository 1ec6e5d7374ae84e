package io.millrace.network.request.connection;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Traffic;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.security.ClientIdentity;
import io.millrace.security.SaslSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection: a state machine, confined to its loop.
///
/// ```
///  ADMITTING  --the connection limits let it in-->                     CONNECTED
///  CONNECTED  --the first bytes: the TLS principal is known-->         RECEIVING
///  RECEIVING  --a whole request that may start: its header is read-->  READY
///  RECEIVING  --a Produce request beyond the size limit-->             DISCARDING
///  DISCARDING --its last byte: it gets an error-->                     RECEIVING
///  READY      --its turn, and heap to decode it: the handler runs--+
///  SUSPENDED  --its turn, after the awaited event if any: again----+
///                                                                  +-- DONE -->         RECEIVING
///                                                                  +-- YIELD or WAIT --> SUSPENDED
///  any        --a request that a disconnect refuses, behind writes-->  CLOSING
///  CLOSING    --the responses to those writes are sent-->              CLOSED
///  RECEIVING  --the client's input has ended, and all is answered-->   CLOSED
///  any        --an error, a limit, or the client's disconnect-->       CLOSED
/// ```
///
/// [#onReceive] makes the transitions from CONNECTED on. The transport calls it while the
/// connection has no [Pause], and again with the buffered bytes when the last one ends. After a
/// disconnect, the buffered writes still pass through these states ([#beginDraining]).
///
/// Responses proceed apart from that, in the [ResponseQueue]. [ConnectionMemory], [Throttle] and
/// [ConnectionTurns] only decide, and [ReadPauses] applies their decisions.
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
public final class WireConnection implements RequestChannel, ConnectionBudget.Member {
  private static final Logger LOG = LoggerFactory.getLogger(WireConnection.class);

  /// In place of the bytes that a frame needs: it is consumed, or the state has changed.
  private static final int CONTINUE = -1;

  /// A client shuts down its output right after its last request, and times out much later.
  private static final long GIVE_UP_NANOS = 1_000_000_000L;

  private enum State {
    ADMITTING,
    CONNECTED,
    RECEIVING,
    DISCARDING,
    READY,
    SUSPENDED,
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
  private final RequestReader reader;
  private final Dispatcher dispatcher;
  private final ResponseQueue responses;
  private final IsolationDisconnect isolation = new IsolationDisconnect();
  private final ReadPauses pauses;
  private final Runnable onFlushed = this::onFlushed;

  private State state = State.ADMITTING;

  /// Whether the client has disconnected, and its remaining writes are being handled.
  private boolean draining;

  /// The API of the request that is READY or SUSPENDED.
  private ApiKeys api = ApiKeys.API_VERSIONS;

  /// Set while DISCARDING.
  private @Nullable OversizedProduce oversized;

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
    reader = new RequestReader(sizes, apis, node.clock());
    dispatcher = new Dispatcher(this, apis, account, throttle, deadline);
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
  }

  private static String text(InetSocketAddress address) {
    return Utils.formatAddress(address.getAddress().getHostAddress(), address.getPort());
  }

  // Requests.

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
    transitionTo(State.CONNECTED);
    activity.note(admission.sinceNanos());
    connections.onIdentity(this);
    if (!context.node().isServing(listener.role())) {
      pauses.begin(Pause.NOT_SERVING);
    }
    resume(Pause.NOT_ADMITTED);
  }

  /// Any call of a handler or a budget may have closed the connection.
  private void transitionTo(State next) {
    if (next == State.CLOSED || (state != State.CLOSING && state != State.CLOSED)) {
      state = next;
    }
  }

  /// Takes all requests that can be taken now.
  ///
  /// @return the bytes that the next one needs in all, or 0 if nothing is to be read for it
  int onReceive(ReceiveBuffer in) {
    responses.beginReceive();
    context.enter();
    if (turns.beginReceive(in.readableBytes())) {
      activity.note(turns.receivedNanos());
    }
    try {
      if (isolation.closesOnReceive()) {
        close();
      }
      int needed = step(in);
      while (needed == CONTINUE) {
        needed = in.readableBytes() == 0 ? 0 : step(in);
      }
      return needed;
    } catch (MalformedRequestException e) {
      logMalformed(e.getMessage());
      closeAfterWrites();
      return step(in);
    } finally {
      if (turns.endReceive(in.readableBytes())) {
        pauses.awaitTurn();
      }
      responses.endReceive();
    }
  }

  private int step(ReceiveBuffer in) {
    return switch (state) {
      case ADMITTING -> {
        if (admission.inspect(in)) {
          pauses.begin(Pause.NOT_ADMITTED);
        }
        yield 0;
      }
      case CONNECTED -> authenticate();
      case RECEIVING -> receive(in);
      case DISCARDING -> discard(in);
      case READY, SUSPENDED -> handle(in);
      case CLOSING, CLOSED -> {
        in.readIndex(in.writeIndex());
        yield 0;
      }
    };
  }

  private int authenticate() {
    if (closeIfRevoked()
        || closeIf(listener.authentication().expiry(transport.tls()).orElse(null))) {
      return CONTINUE;
    }
    try {
      authenticator.begin();
      // Whether a copied revocation applies can depend on the principal.
      if (!closeIfRevoked()) {
        transitionTo(State.RECEIVING);
      }
    } catch (KafkaException e) {
      context.counts().onFailedAuthentication(listener.name().value());
      context.warn(LOG, "closing {}: {}", id, e.getMessage());
      close();
    }
    return CONTINUE;
  }

  private int receive(ReceiveBuffer in) {
    return switch (reader.classify(in, authenticator.sasl())) {
      case UNKNOWN -> 0;
      case COMPLETE -> handle(in);
      case PARTIAL -> {
        int room =
            memory.room(reader.frameBytes(), in.readableBytes(), authenticator.isAuthenticated());
        if (room == 0) {
          pauses.awaitMemory();
        }
        yield room;
      }
      case TOKEN -> {
        if (!pauses.mayStart(ApiKeys.SASL_AUTHENTICATE.id)) {
          yield 0;
        }
        responses.onRequest(ApiKeys.SASL_HANDSHAKE.id);
        int needed = BareTokens.cut(this, in);
        yield needed == 0 ? CONTINUE : needed;
      }
      case OVERSIZED -> {
        if (!pauses.mayStart(ApiKeys.PRODUCE.id)) {
          yield 0;
        }
        int start = in.readIndex();
        oversized = new OversizedProduce(in.bytes().getInt(start), in.bytes().getShort(start + 6));
        in.readIndex(start + 4);
        transitionTo(State.DISCARDING);
        yield CONTINUE;
      }
    };
  }

  private int discard(ReceiveBuffer in) {
    OversizedProduce request = Invariant.present(oversized, "oversized request");
    if (!request.read(in)) {
      return 0;
    }
    oversized = null;
    transitionTo(State.RECEIVING);
    responses.onRequest(ApiKeys.PRODUCE.id);
    dispatcher.refuse(request, reader.sizes());
    return CONTINUE;
  }

  /// Advances the whole request at the front of the buffer, and consumes it once it is done.
  private int handle(ReceiveBuffer in) {
    int start = in.readIndex() + 4;
    int size = in.bytes().getInt(start - 4);
    short apiId = in.bytes().getShort(start);
    if (!(draining && isRead(apiId)) && !(pauses.mayStart(apiId) && runHandler(in, start, size))) {
      return 0;
    }
    transitionTo(State.RECEIVING);
    in.readIndex(start + size);
    memory.requestHandled();
    // The budget may close the connection. It follows the request, because only a handled
    // ApiVersions shows a node, and a write with acks=0 must not be lost.
    if (state != State.CLOSED && account.pollChanged()) {
      connections.onIdentity(this);
    }
    return CONTINUE;
  }

  /// Such a request is skipped once its client has disconnected.
  private static boolean isRead(short apiId) {
    return apiId == ApiKeys.FETCH.id
        || (ApiKeys.hasId(apiId) && ApiDescriptor.of(ApiKeys.forId(apiId)).readOnly());
  }

  /// @return whether the handler is done with the request
  private boolean runHandler(ReceiveBuffer in, int start, int size) {
    if (state == State.RECEIVING) {
      api = dispatcher.readHeader(in.bytes(), start, size);
      transitionTo(State.READY);
    }
    if (!turns.tryStart(api, in.readableBytes(), context.memory().isShort())) {
      pauses.awaitTurn();
      return false;
    }
    Progress progress;
    if (state == State.SUSPENDED) {
      progress = dispatcher.resume(in.bytes(), start, size);
    } else if (dispatcher.decodes() && !memory.mayDecode(size)) {
      pauses.awaitMemory();
      return false;
    } else {
      responses.onRequest(api.id);
      isolation.onRequest(api);
      progress = dispatcher.dispatch(in.bytes(), start, size, activity.lastNanos());
    }
    if (progress instanceof Progress.Wait wait) {
      transitionTo(State.SUSPENDED);
      pauses.begin(wait.reason());
    } else if (progress instanceof Progress.Yield) {
      transitionTo(State.SUSPENDED);
      pauses.awaitTurn();
    }
    if (dispatcher.isFromNode()) {
      account.markNode();
    }
    turns.onHandlerReturned();
    boolean done = progress instanceof Progress.Done;
    if (throttle.onReturn(done)) {
      pauses.maybeThrottle();
    }
    return done;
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
      transitionTo(State.CLOSING);
    } else {
      close();
    }
  }

  private void logMalformed(@Nullable String problem) {
    context.counters().onMalformed();
    context.warn(LOG, "closing {} ({}): {}", id, software(), problem);
  }

  void sampleActivity() {
    activity.sample(transport.queuedBytes(), pauses.waitsForNode());
  }

  void closeIfIdle() {
    sampleActivity();
    if (state != State.ADMITTING
        && activity.isExpired(listener.maxIdleMs(), id, pauses.reasons())) {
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
    boolean mayBeCause =
        api == ApiKeys.INCREMENTAL_ALTER_CONFIGS || api == ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
    if (state == State.RECEIVING && mayBeCause && !responses.isEmpty()) {
      transitionTo(State.CLOSING);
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

  /// As in Kafka, a client that has shut down its output still gets its responses. That cannot be
  /// told from a disconnect, which must free the connection at once in three cases: it belongs to a
  /// node, it waits to be served, or its client has given up on a request that is still queued.
  boolean keepsOpenAfterInput() {
    boolean gaveUp =
        responses.queuedRequests() > 0 && context.nanos() - activity.lastNanos() > GIVE_UP_NANOS;
    return isAuthenticated()
        && !isNode()
        && !gaveUp
        && !pauses.reasons().contains(Pause.NOT_ADMITTED)
        && !pauses.reasons().contains(Pause.NOT_SERVING);
  }

  /// Clients may disconnect right after a request whose response they do not need, such as
  /// LeaveGroup or Produce with `acks=0`. Until those are handled, the connection counts against
  /// the limits on connections, memory and idle time like an open one.
  boolean beginDraining() {
    draining =
        listener.role() == ListenerRole.BROKER
            && isAuthenticated()
            && pauses.reasons().stream().allMatch(Pause::outlastsClient);
    return draining;
  }

  void onClose(@Nullable Throwable cause) {
    if (cause instanceof DirectMemoryFullException) {
      context.counters().onClosedForMemory(1);
      context.warn(LOG, "closing {}: {}", id, cause.getMessage());
    } else if (cause instanceof SSLException) {
      String reason = "TLS has failed: " + cause.getMessage();
      if (reason.contains("TOO_MANY_KEY_UPDATES")) {
        reason +=
            ". A Java client has renewed its keys, and will reconnect. See docs/secure/tls.md";
      }
      if (refused(reason)) {
        context.warn(LOG, "closing {}: {}", id, reason);
      }
    } else if (cause != null) {
      LOG.debug("{} is gone", id, cause);
    }
    toClosed();
  }

  private void toClosed() {
    if (isClosed()) {
      return;
    }
    transitionTo(State.CLOSED);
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
    return draining;
  }

  boolean isAuthenticated() {
    return authenticator.isAuthenticated();
  }

  boolean hasCertificate() {
    return authenticator.hasCertificate();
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
