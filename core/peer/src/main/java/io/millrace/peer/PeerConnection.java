package io.millrace.peer;

import io.millrace.peer.PeerFailure.Kind;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Timer;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.Nullable;

/// One other node's listener, as a client sees it. Connects when there is something to ask, and
/// again after a connection has ended.
///
/// ```
/// IDLE       --send, connect-->    CONNECTING
/// CONNECTING --open-->             GREETING     ApiVersions is asked
/// GREETING   --versions known, signed in--> READY   up to `maxInFlight` requests, the others wait
/// any        --close, silence-->   IDLE         what is in flight or waits has failed
/// any        --close()-->          CLOSED       so has everything asked later
/// ```
///
/// A request that is not answered in time fails alone. Its answer may still come, and tells how
/// long the link takes. The connection ends where the other node has said nothing at all for as
/// long as [#SILENCE_NANOS], or twice what its link usually needs. Connecting has a time-out of its
/// own, so that a request that could not wait for it leaves the attempt to the next one.
///
/// A firewall that loses its table drops all established connections at once. So a connection that
/// ends in silence makes the others to that listener [stale][#isStale], and an idle one is replaced
/// before its next request. Requests in flight keep their timeouts, because a retry may do harm.
///
/// Where the listener wants a user, this node signs in as a part of the greeting, and again before
/// the session ends: requests wait for that, and the connection lives on.
///
/// Correlation ids begin again with every connection, so that an answer meant for an earlier one
/// cannot be taken for a later one's.
///
/// Belongs to one connection loop: all methods are called there, and so are handlers and observer.
public final class PeerConnection {

  private static final short GREETING_VERSION = 3;
  private static final int LARGEST_RESPONSE_BYTES = 128 << 20;

  /// A Fetch response holds at least one batch, however large the leader's limits allow it to be.
  private static final int LARGEST_FETCH_RESPONSE_BYTES = Integer.MAX_VALUE - (1 << 19);

  private static final int LONGEST_GREETING_MS = 10_000;

  /// From the first request on that nobody has answered in time.
  static final long SILENCE_NANOS = 1_000_000_000L;

  private enum State {
    IDLE,
    CONNECTING,
    GREETING,
    READY,
    CLOSED
  }

  /// A request from [#send] to its end. The greeting is one, too.
  private final class Exchange {
    private final OutgoingRequest request;
    private final ResponseHandler handler;
    private final Patience patience;
    private Timer timer;
    private short version;
    private int correlationId;
    private long writtenNanos;
    private boolean over;

    Exchange(OutgoingRequest request, Patience patience, ResponseHandler handler) {
      this.request = request;
      this.handler = handler;
      this.patience = patience;
      this.timer = timer(patience.timeoutMs() * 1_000_000L);
    }

    private Timer timer(long nanos) {
      return loop.schedule(nanos, () -> onTimeout(this, nanos / 1_000_000));
    }

    void onWritten() {
      writtenNanos = world.clock().nanos();
      if (patience.beginsAnew()) {
        timer.cancel();
        timer = timer(patience.answerNanos(link));
      }
    }

    void onAnswered() {
      timer.cancel();
      if (patience.heldMs() >= 0) {
        link.answered(world.clock().nanos() - writtenNanos, patience.heldMs() * 1_000_000L);
      }
    }

    void fail(PeerFailure failure) {
      if (!over) {
        over = true;
        timer.cancel();
        handler.onFailure(failure);
      }
    }
  }

  private final World world;
  private final @Nullable Supplier<TlsSettings> tls;
  private final @Nullable StandingSignIn signIn;
  private final EventLoop loop;
  private final String host;
  private final int port;
  private final byte[] clientId;
  private final int connectTimeoutMs;
  private final int firstGreetingMs;
  private int greetingTimeoutMs;
  private int throttleMs;
  private boolean prefersFastTls;
  private final int maxInFlight;
  private final PeerObserver observer;
  private final PeerTraffic traffic;
  private final AtomicLong lastTimeoutNanos;
  private final RoundTrip link = new RoundTrip();
  private final ArrayDeque<Exchange> waiting = new ArrayDeque<>();
  private final ArrayDeque<Exchange> inFlight = new ArrayDeque<>();
  private State state = State.IDLE;
  private @Nullable PeerSession session;

  /// The exchange whose response is handled in part.
  private @Nullable Exchange sliced;

  /// Runs while the other node owes an answer that is late.
  private @Nullable Timer silence;

  /// @param tls null where the connection is not encrypted
  /// @param credentials null where this node need not sign in
  /// @param loop one of the world's connection loops
  /// @param clientId told to the other node with every request
  /// @param connectTimeoutMs how long connecting may take
  /// @param greetingTimeoutMs how long the greeting after it may take, where nothing is known of
  ///   the link yet
  /// @param maxInFlight how many requests may be under way at a time
  /// @param traffic counts what it carries
  /// @param lastTimeoutNanos when any connection to this listener last ended in silence
  PeerConnection(
      World world,
      @Nullable Supplier<TlsSettings> tls,
      @Nullable PeerCredentials credentials,
      EventLoop loop,
      String host,
      int port,
      String clientId,
      int connectTimeoutMs,
      int greetingTimeoutMs,
      int maxInFlight,
      PeerObserver observer,
      PeerTraffic traffic,
      AtomicLong lastTimeoutNanos) {
    this.lastTimeoutNanos = lastTimeoutNanos;
    this.traffic = traffic;
    this.world = world;
    this.tls = tls;
    this.signIn =
        credentials == null
            ? null
            : new StandingSignIn(this, host, credentials, world.entropy(), loop);
    this.loop = loop;
    this.host = host;
    this.port = port;
    this.clientId = clientId.getBytes(StandardCharsets.UTF_8);
    this.connectTimeoutMs = connectTimeoutMs;
    this.firstGreetingMs = greetingTimeoutMs;
    this.greetingTimeoutMs = greetingTimeoutMs;
    this.maxInFlight = maxInFlight;
    this.observer = observer;
  }

  /// For connections that carry records: each first tries BoringSSL. If that ends before the first
  /// response, a second attempt follows and no request fails.
  public void preferFastTls() {
    prefersFastTls = tls != null;
  }

  Predicate<SSLSession> revoked() {
    return tls == null ? TlsSettings.NONE_REVOKED : tls.get().engines().revoked();
  }

  /// Where it leads to, `host:port`.
  public String address() {
    return Utils.formatAddress(host, port);
  }

  /// Whether it leads there.
  public boolean leadsTo(String otherHost, int otherPort) {
    return host.equals(otherHost) && port == otherPort;
  }

  /// How long the other node takes to answer, over all connections to it.
  public RoundTrip link() {
    return link;
  }

  /// Whether the other node has greeted and the connection has not ended since.
  public boolean isConnected() {
    return state == State.READY;
  }

  /// Whether this connection was silent when another one to the same listener timed out, and has
  /// received nothing since.
  public boolean isStale() {
    return state == State.READY
        && connected().heardNanos() + maxSilenceNanos() / 2 < lastTimeoutNanos.get();
  }

  private void closeIfIdleAndStale() {
    if (inFlight.isEmpty() && sliced == null && isStale()) {
      end(new PeerFailure(Kind.CLOSED, "another connection to this node has timed out"));
    }
  }

  /// A busy connection ends with its next response.
  private void closeIfIdleAndRevoked() {
    if (state == State.READY
        && inFlight.isEmpty()
        && sliced == null
        && connected().isNewlyRevoked()) {
      end(PeerSession.REVOKED);
    }
  }

  /// Connects though there is nothing to ask; the observer hears how that went. Does nothing while
  /// there is a connection or one is being made.
  public void connect() {
    closeIfIdleAndStale();
    if (state == State.IDLE) {
      open(prefersFastTls);
    }
  }

  private void open(boolean fastTls) {
    var next = new PeerSession(this, world.clock(), clientId, traffic, fastTls);
    state = State.CONNECTING;
    session = next;
    world.network().connect(loop, host, port, connectTimeoutMs, tls, next);
  }

  /// Only ApiVersions has been sent, so nothing can be executed twice.
  void reopenWithConfiguredTls() {
    inFlight.forEach(greeting -> greeting.timer.cancel());
    inFlight.clear();
    open(false);
  }

  /// Asks. The handler is told exactly once, possibly before this returns.
  ///
  /// @param timeoutMs from now to the answer, connecting included
  public void send(PeerRequest request, int timeoutMs, ResponseHandler handler) {
    send(request, Patience.inAll(timeoutMs), handler);
  }

  /// The same with a patience that may follow the link.
  public void send(OutgoingRequest request, Patience patience, ResponseHandler handler) {
    Exchange exchange = new Exchange(request, patience, handler);
    if (state == State.CLOSED) {
      exchange.fail(new PeerFailure(Kind.CLOSED, "closed here"));
      return;
    }
    closeIfIdleAndStale();
    closeIfIdleAndRevoked();
    waiting.add(exchange);
    switch (state) {
      case IDLE -> connect();
      case READY -> sendWaiting();
      case CONNECTING, GREETING, CLOSED -> {}
    }
  }

  /// Notes the throttle time of the last response. The other node reads nothing for that long, so
  /// re-authentication must wait longer.
  public void onThrottleTime(int ms) {
    throttleMs = ms;
  }

  /// Ends the connection for good; what was asked fails.
  public void close() {
    end(new PeerFailure(Kind.CLOSED, "closed here"));
    state = State.CLOSED;
  }

  private void sendWaiting() {
    while (state == State.READY && !isSigningIn() && inFlight.size() < maxInFlight) {
      Exchange next = waiting.poll();
      if (next == null) {
        return;
      }
      ApiMessage body = null;
      try {
        next.version = connected().usableVersion(next.request);
        if (next.request instanceof PeerRequest request) {
          body = request.body().at(next.version);
        }
      } catch (UnsupportedVersionException e) {
        next.fail(new PeerFailure(Kind.UNSUPPORTED, String.valueOf(e.getMessage())));
        continue;
      }
      write(next, body);
    }
  }

  private PeerSession connected() {
    return Invariant.present(session, "connection to a peer");
  }

  private void write(Exchange exchange, @Nullable ApiMessage body) {
    exchange.correlationId = connected().write(exchange.request, exchange.version, body);
    exchange.onWritten();
    inFlight.add(exchange);
  }

  int largestResponseBytes() {
    return (sliced != null ? sliced : inFlight.peek()) instanceof Exchange due
            && due.request.api() == ApiKeys.FETCH
        ? LARGEST_FETCH_RESPONSE_BYTES
        : LARGEST_RESPONSE_BYTES;
  }

  /// @return false if the same frame must be offered again
  boolean onResponse(ByteBuffer frame) {
    if (sliced != null) {
      return deliver(sliced, frame);
    }
    traffic.onResponse(4 + frame.remaining());
    Exchange answered = inFlight.peek();
    if (answered == null) {
      throw new MalformedResponseException("a response without a request", null);
    }
    ApiKeys api = answered.request.api();
    try {
      int correlationId =
          ResponseHeader.parse(frame, api.responseHeaderVersion(answered.version)).correlationId();
      if (correlationId != answered.correlationId) {
        throw new IllegalStateException(
            "expected correlation id "
                + answered.correlationId
                + ", but received "
                + correlationId);
      }
    } catch (RuntimeException e) {
      throw new MalformedResponseException("the header of a response to " + api, e);
    }
    inFlight.remove();
    answered.onAnswered();
    return deliver(answered, frame);
  }

  private boolean deliver(Exchange answered, ByteBuffer frame) {
    PeerSession receiver = session;
    sliced = null;
    if (!answered.over) {
      answered.over = true;
      try {
        answered.handler.onResponse(answered.version, frame);
      } catch (MalformedResponseException e) {
        answered.handler.onFailure(new PeerFailure(Kind.MALFORMED, String.valueOf(e.getMessage())));
        throw e;
      }
      if (session == receiver && answered.handler.hasMoreSlices()) {
        answered.over = false;
        sliced = answered;
        return false;
      }
    }
    sendWaiting();
    return true;
  }

  void greet() {
    state = State.GREETING;
    ApiVersionsRequestData greeting =
        new ApiVersionsRequestData()
            .setClientSoftwareName("millrace")
            .setClientSoftwareVersion(AppInfoParser.getVersion());
    askFirst(
        new PeerRequest(ApiKeys.API_VERSIONS, GREETING_VERSION, GREETING_VERSION, _ -> greeting),
        GREETING_VERSION,
        greetingTimeoutMs,
        message -> onGreeted((ApiVersionsResponseData) message));
  }

  /// Asks what everything else waits for.
  void askFirst(PeerRequest request, short version, int timeoutMs, Consumer<ApiMessage> onAnswer) {
    PeerSession asked = session;
    Exchange exchange =
        new Exchange(
            request,
            new Patience(timeoutMs + throttleMs, 0, LONGEST_GREETING_MS + throttleMs),
            ResponseHandler.parsed(
                request.api(),
                onAnswer,
                failure -> {
                  if (session == asked) {
                    lose(failure);
                  }
                }));
    exchange.version = version;
    write(exchange, request.body().at(version));
  }

  private void onGreeted(ApiVersionsResponseData response) {
    if (response.errorCode() != Errors.NONE.code()) {
      throw new MalformedResponseException(
          "ApiVersions: " + Errors.forCode(response.errorCode()), null);
    }
    connected().onVersions(response);
    if (signIn == null) {
      onReady();
    } else {
      signIn.begin();
    }
  }

  private boolean isSigningIn() {
    return signIn != null && signIn.isUnderWay();
  }

  /// The other node takes all requests, for the first time or again. No answer need be under way.
  void onSignedIn() {
    onReady();
    sendWaiting();
  }

  private void onReady() {
    if (state == State.GREETING) {
      state = State.READY;
      greetingTimeoutMs = firstGreetingMs;
      observer.onConnected();
    }
  }

  private void onTimeout(Exchange exchange, long timeoutMs) {
    PeerFailure failure =
        new PeerFailure(Kind.TIMED_OUT, "no response within " + timeoutMs + " ms");
    if (state == State.GREETING && inFlight.contains(exchange)) {
      // A process that has no time for it now may need longer next time, too.
      greetingTimeoutMs = Math.min(LONGEST_GREETING_MS, 2 * greetingTimeoutMs);
      lose(failure);
      return;
    }
    waiting.remove(exchange);
    if (inFlight.contains(exchange) && silence == null) {
      lookAfterSilence(failure);
    }
    exchange.fail(failure);
  }

  /// Ends a connection on which nothing has come for long although something is due.
  private void lookAfterSilence(PeerFailure failure) {
    silence = null;
    Exchange due = inFlight.peek();
    PeerSession current = session;
    if (due == null || current == null) {
      return;
    }
    long since = Math.max(due.writtenNanos, current.heardNanos());
    long left = since + maxSilenceNanos() - world.clock().nanos();
    if (left <= 0) {
      lastTimeoutNanos.set(world.clock().nanos());
      lose(failure);
    } else {
      silence = loop.schedule(left, () -> lookAfterSilence(failure));
    }
  }

  private long maxSilenceNanos() {
    return Math.max(SILENCE_NANOS, 2 * link.longestNanos());
  }

  /// The connection is of no use any more; the next request makes a new one.
  void lose(PeerFailure failure) {
    boolean wasOpen = state == State.GREETING || state == State.READY;
    if (end(failure)) {
      if (wasOpen) {
        observer.onDisconnected(failure);
      } else {
        observer.onConnectFailed(failure);
      }
    }
  }

  /// Everything asked has failed. Those who are told may ask again at once.
  ///
  /// @return whether there was a session to end
  private boolean end(PeerFailure failure) {
    PeerSession old = session;
    if (old == null) {
      return false;
    }
    state = State.IDLE;
    session = null;
    if (signIn != null) {
      signIn.end();
    }
    if (silence != null) {
      silence.cancel();
      silence = null;
    }
    List<Exchange> lost = new ArrayList<>(inFlight);
    if (sliced != null) {
      lost.addFirst(sliced);
      sliced = null;
    }
    lost.addAll(waiting);
    inFlight.clear();
    waiting.clear();
    old.end();
    lost.forEach(exchange -> exchange.fail(failure));
    return true;
  }
}
