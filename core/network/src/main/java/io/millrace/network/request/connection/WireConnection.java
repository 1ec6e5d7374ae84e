package io.millrace.network.request.connection;

import io.millrace.network.request.ClientConnection;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.Timer;
import io.millrace.security.ClientIdentity;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.SaslListener;
import io.millrace.security.SaslSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection, from its beginning to its end. [Admission] lets it in, [RequestReader]
/// takes its requests, [ResponseQueue] sends the responses, and [ReadPauses] says why nothing is
/// read.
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
public final class WireConnection implements ClientConnection {

  private static final Logger LOG = LoggerFactory.getLogger(WireConnection.class);

  private static final long MAX_DRAIN_NANOS = 10_000_000_000L;

  private final RequestPath path;
  private final ListenerSettings listener;
  private final Admission admission;
  private final Activity activity;
  private final SignInDeadline deadline;
  private final ConnectionMemory memory;
  private final Runnable onFlushed = this::onFlushed;
  private final ResponseQueue responses;
  private final ReadPauses pauses;
  private final Throttle throttle;
  private final RequestReader requests;
  private final Connection connection;
  private final LoopContext context;
  private final ClientAccount account;
  private final ConnectionTurns turns;
  private final IsolationDisconnect isolation = new IsolationDisconnect(this);
  private final String id;

  private @Nullable ClientIdentity identity;
  private @Nullable SaslSession sasl;
  private boolean closed;
  private @Nullable Timer drainTimeout;
  private @Nullable Object attachment;
  private @Nullable Map<Object, Runnable> whenClosed;

  WireConnection(
      RequestPath path, ListenerSettings listener, Supplier<ApiTable> apis, Connection connection) {
    this.connection = connection;
    this.context = path.context(connection.loop());
    this.id =
        text(connection.local()) + "-" + text(connection.remote()) + "-" + path.nextConnectionId();
    this.path = path;
    this.listener = listener;
    this.admission = new Admission(this, path);
    this.activity = new Activity(this, path.clock());
    this.deadline = new SignInDeadline(this);
    this.memory = new ConnectionMemory(this, path);

    this.responses = new ResponseQueue(this, path, memory);
    this.pauses = new ReadPauses(this, path, memory, responses);
    this.throttle = new Throttle(this, path.quotas());
    this.account = new ClientAccount(this, path);
    this.turns = new ConnectionTurns(this, path.clock());
    this.requests = new RequestReader(this, path, new Dispatcher(this, path, listener, apis));
  }

  void open() {
    context.connections().add(this);
    deadline.begin();
    admission.arrive();
  }

  private static String text(InetSocketAddress address) {
    return Utils.formatAddress(address.getAddress().getHostAddress(), address.getPort());
  }

  /// Certificates are known when the first bytes come.
  private boolean authenticate() {
    try {
      KafkaPrincipal principal =
          listener.authentication().principal(connection.tls(), peer(), listener.name().value());
      ClientIdentity client =
          new ClientIdentity(principal, listener.name(), listener.protocol(), peer());
      identity = client;
      SaslListener signsIn = listener.sasl();
      if (signsIn != null) {
        sasl = new SaslSession(signsIn, listener.authentication(), client, connection.tls());
      }
      return true;
    } catch (KafkaException e) {
      context.connections().onFailedAuthentication(this);
      context.warn(LOG, "closing {}: {}", id, e.getMessage());
      close();
      return false;
    }
  }

  int onReceive(ReceiveBuffer in) {
    responses.setReceiving(true);
    context.enter();
    turns.beginReceive(in.readableBytes());
    try {
      if (isolation.closesOnReceive()) {
        close();
        return 0;
      }
      if (identity == null && !admission.isAdmitted()) {
        admission.inspect(in);
        return 0;
      }
      return identity != null || authenticate() ? requests.read(in) : 0;
    } finally {
      turns.endReceive(in.readableBytes());
      responses.setReceiving(false);
    }
  }

  void onReceiveComplete() {
    if (!closed) {
      connection.flushSoon(onFlushed);
    }
    context.leave();
  }

  private void onFlushed() {
    memory.recount();
    if (pauses.reasons().contains(Pause.UNREAD_RESPONSES)) {
      pauses.review();
    }
  }

  /// The end of a step in which responses were encoded.
  void flush() {
    responses.flushed();
    if (!closed) {
      connection.flush();
      onWritable();
    }
  }

  void onWritable() {
    memory.recount();
    pauses.review();
  }

  /// Closes a connection whose client does not follow the protocol.
  public void closeMalformed(@Nullable String what) {
    path.counters().onMalformed();
    context.warn(LOG, "closing {} ({}): {}", id, identity().software(), what);
    close();
  }

  /// Closes without answering what is pending. Responses that have been given already leave, as far
  /// as the kernel takes them at once. On the loop.
  @Override
  public void close() {
    if (!closed) {
      connection.flush();
      connection.close();
      cleanUp();
    }
  }

  /// Clients may disconnect right after a request whose response they do not need, such as
  /// LeaveGroup or Produce with `acks=0`.
  boolean beginDraining() {
    if (listener.role() != ListenerRole.BROKER
        || !isAuthenticated()
        || !pauses.reasons().stream().allMatch(Pause::outlastsClient)) {
      return false;
    }
    limitDraining();
    return true;
  }

  /// Gives up on requests behind a response that takes long, such as that of a long poll. A quota
  /// or a slow disk only delays them, because records sent with `acks=0` would be lost.
  private void limitDraining() {
    long sinceNanos = activity.lastNanos();
    drainTimeout =
        loop()
            .schedule(
                MAX_DRAIN_NANOS,
                () -> {
                  if (activity.lastNanos() == sinceNanos
                      && pauses.reasons().equals(Set.of(Pause.UNANSWERED_REQUESTS))) {
                    close();
                  } else {
                    limitDraining();
                  }
                });
  }

  void onClose(@Nullable Throwable cause) {
    if (cause instanceof DirectMemoryFullException) {
      path.counters().onClosedForMemory(1);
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
    cleanUp();
  }

  private void cleanUp() {
    if (closed) {
      return;
    }
    closed = true;
    if (whenClosed != null) {
      whenClosed.values().forEach(Runnable::run);
    }
    deadline.cancel();
    if (sasl != null) {
      sasl.close();
    }
    if (drainTimeout != null) {
      drainTimeout.cancel();
    }
    responses.discard();
    throttle.close();
    memory.close();
    memory.recount();
    turns.close();
    account.close();
    context.connections().remove(this);
    admission.leave();
  }

  /// Where wire handlers leave their responses.
  public ResponseQueue responses() {
    return responses;
  }

  /// How wire handlers have a request wait.
  public ReadPauses pauses() {
    return pauses;
  }

  /// Holds the client to its quotas.
  public Throttle throttle() {
    return throttle;
  }

  SignInDeadline deadline() {
    return deadline;
  }

  Admission admission() {
    return admission;
  }

  Activity activity() {
    return activity;
  }

  ConnectionMemory memory() {
    return memory;
  }

  ClientAccount account() {
    return account;
  }

  ConnectionTurns turns() {
    return turns;
  }

  /// Wraps a step of a delayed request, so that it waits for its turn if the loop is busy. Calls
  /// during that wait are merged, and the step may run after the connection has closed.
  public Runnable scheduled(Runnable step) {
    return turns.scheduled(step);
  }

  /// Runs the next slice of long work after the loop's next poll, in a turn if the loop is busy. It
  /// is dropped if the connection closes first.
  public void continueLater(Runnable slice) {
    Runnable inTurn =
        scheduled(() -> {
          if (!closed) {
            slice.run();
          }
        });
    loop().executeAfterPoll(() -> context.step(inTurn));
  }

  /// Runs a step on the loop: at once if the caller is there.
  void onLoop(Runnable step) {
    if (loop().inLoop()) {
      step.run();
    } else {
      context.mailbox().post(step);
    }
  }

  /// Whether no request or response is in progress.
  boolean isIdle() {
    return responses.isEmpty()
        && pauses.isEmpty()
        && connection.queuedBytes() == 0
        && connection.heldBytes() == 0;
  }

  /// Whether the client has disconnected, and its remaining writes are being handled.
  boolean isDraining() {
    return drainTimeout != null;
  }

  /// Whether the client has completed the handshakes that its listener requires.
  boolean isAuthenticated() {
    return sasl == null
        ? identity != null || listener.protocol() == SecurityProtocol.PLAINTEXT
        : sasl.hasSignedIn();
  }

  Connection transport() {
    return connection;
  }

  /// The context of the connection's loop.
  public LoopContext context() {
    return context;
  }

  /// What a wire handler keeps with the connection (caches, objects it uses again); null at first.
  public @Nullable Object attachment() {
    return attachment;
  }

  public void attach(Object kept) {
    attachment = kept;
  }

  public IsolationDisconnect isolation() {
    return isolation;
  }

  public boolean isClosed() {
    return closed;
  }

  public InetAddress peer() {
    return connection.remote().getAddress();
  }

  public ListenerSettings listener() {
    return listener;
  }

  @Override
  public EventLoop loop() {
    return connection.loop();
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
  public void whenClosed(Object owner, Runnable step) {
    if (closed) {
      step.run();
    } else {
      if (whenClosed == null) {
        whenClosed = new LinkedHashMap<>(2);
      }
      whenClosed.put(owner, step);
    }
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public boolean refused(String reason) {
    String user = sasl == null ? null : sasl.triedUser();
    RefusedSignIn refusal = new RefusedSignIn(peer(), listener.name().value(), user, reason);
    listener.authentication().refused(refusal);
    context.connections().onFailedAuthentication(this);
    return path.refusals().isNew(refusal.ofAnyUser());
  }

  @Override
  public @Nullable SaslSession sasl() {
    return sasl;
  }

  /// What the client says that it is, as far as it has said so.
  public ClientInformation software() {
    ClientIdentity known = identity;
    return known == null ? ClientInformation.EMPTY : known.software();
  }

  @Override
  public ClientIdentity identity() {
    return Invariant.present(identity, "identity");
  }
}
