package io.millrace.network.request.connection;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Takes one connection's requests from its receive buffer to their handlers: a state machine,
/// confined to the connection's loop.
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
///  any        --the connection begins to close-->                      STOPPED
/// ```
///
/// [#onReceive] makes the transitions from CONNECTED on. The transport calls it while the
/// connection has no [Pause], and again with the buffered bytes when the last one ends. After a
/// disconnect, the buffered writes still pass through these states ([#beginDraining]).
final class RequestIntake {

  /// The connection whose requests are taken.
  interface Owner extends RequestChannel {
    /// The first bytes have arrived.
    ///
    /// @return whether requests may follow; otherwise the connection is closed
    boolean authenticate();

    void onIdentityChanged();

    void logMalformed(@Nullable String problem);
  }

  /// In place of the bytes that a frame needs: it is consumed, or the state has changed.
  private static final int CONTINUE = -1;

  private enum State {
    ADMITTING,
    CONNECTED,
    RECEIVING,
    DISCARDING,
    READY,
    SUSPENDED,
    STOPPED
  }

  private final Owner connection;
  private final LoopContext context;
  private final Admission admission;
  private final Authenticator authenticator;
  private final Activity activity;
  private final ClientAccount account;
  private final ConnectionMemory memory;
  private final Throttle throttle;
  private final ConnectionTurns turns;
  private final RequestReader reader;
  private final Dispatcher dispatcher;
  private final ResponseQueue responses;
  private final IsolationDisconnect isolation;
  private final ReadPauses pauses;

  private State state = State.ADMITTING;

  /// Whether the client has disconnected, and its remaining writes are being handled.
  private boolean draining;

  /// The API of the request that is READY or SUSPENDED.
  private ApiKeys api = ApiKeys.API_VERSIONS;

  /// Set while DISCARDING.
  private @Nullable OversizedProduce oversized;

  RequestIntake(
      Owner connection,
      Admission admission,
      Authenticator authenticator,
      Activity activity,
      ClientAccount account,
      ConnectionMemory memory,
      Throttle throttle,
      ConnectionTurns turns,
      RequestReader reader,
      Dispatcher dispatcher,
      ResponseQueue responses,
      IsolationDisconnect isolation,
      ReadPauses pauses) {
    this.connection = connection;
    this.context = connection.context();
    this.admission = admission;
    this.authenticator = authenticator;
    this.activity = activity;
    this.account = account;
    this.memory = memory;
    this.throttle = throttle;
    this.turns = turns;
    this.reader = reader;
    this.dispatcher = dispatcher;
    this.responses = responses;
    this.isolation = isolation;
    this.pauses = pauses;
  }

  void onAdmitted() {
    transitionTo(State.CONNECTED);
  }

  /// Discards all further input.
  void stop() {
    transitionTo(State.STOPPED);
  }

  /// Any call of a handler or a budget may have closed the connection.
  private void transitionTo(State next) {
    if (state != State.STOPPED) {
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
        connection.close();
      }
      int needed = step(in);
      while (needed == CONTINUE) {
        needed = in.readableBytes() == 0 ? 0 : step(in);
      }
      return needed;
    } catch (MalformedRequestException e) {
      connection.logMalformed(e.getMessage());
      connection.closeAfterWrites();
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
      case CONNECTED -> {
        if (connection.authenticate()) {
          transitionTo(State.RECEIVING);
        }
        yield CONTINUE;
      }
      case RECEIVING -> receive(in);
      case DISCARDING -> discard(in);
      case READY, SUSPENDED -> handle(in);
      case STOPPED -> {
        in.readIndex(in.writeIndex());
        yield 0;
      }
    };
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
        int needed = BareTokens.cut(connection, in);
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
    if ((state != State.STOPPED || !connection.isClosed()) && account.pollChanged()) {
      connection.onIdentityChanged();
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

  /// Clients may disconnect right after a request whose response they do not need, such as
  /// LeaveGroup or Produce with `acks=0`. Until those are handled, the connection counts against
  /// the limits on connections, memory and idle time like an open one.
  boolean beginDraining() {
    draining =
        connection.listener().role() == ListenerRole.BROKER
            && authenticator.isAuthenticated()
            && pauses.reasons().stream().allMatch(Pause::outlastsClient);
    return draining;
  }

  boolean isDraining() {
    return draining;
  }

  boolean isAdmitting() {
    return state == State.ADMITTING;
  }

  /// Whether the last request can have changed credentials, and no later one has begun.
  boolean followsChangeOfCredentials() {
    return state == State.RECEIVING
        && (api == ApiKeys.INCREMENTAL_ALTER_CONFIGS
            || api == ApiKeys.ALTER_USER_SCRAM_CREDENTIALS);
  }
}
