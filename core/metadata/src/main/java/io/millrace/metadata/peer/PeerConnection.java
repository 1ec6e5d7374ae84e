package io.millrace.metadata.peer;

import io.millrace.metadata.peer.PeerFailure.Kind;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.Timer;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
/// Where the listener wants a user, this node signs in as a part of the greeting, and again before
/// the session ends: requests wait for that, and the connection lives on.
///
/// Correlation ids begin again with every connection, so that an answer meant for an earlier one
/// cannot be taken for a later one's.
///
/// Belongs to one connection loop: all methods are called there, and so are handlers and observer.
public final class PeerConnection {

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
  private static final short GREETING_VERSION = 3;
  private static final int LARGEST_RESPONSE_BYTES = 128 << 20;

  /// A Fetch response holds at least one batch, however large the leader's limits allow it to be.
  private static final int LARGEST_FETCH_RESPONSE_BYTES = Integer.MAX_VALUE - (1 << 19);

  private static final int LONGEST_GREETING_MS = 10_000;

  /// From the first request on that nobody has answered in time.
  private static final long SILENCE_NANOS = 1_000_000_000L;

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
  private final RoundTrip link = new RoundTrip();
  private final ArrayDeque<Exchange> waiting = new ArrayDeque<>();
  private final ArrayDeque<Exchange> inFlight = new ArrayDeque<>();
  private State state = State.IDLE;
  private @Nullable Session session;
  private @Nullable NodeApiVersions versions;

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
      PeerTraffic traffic) {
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

  /// For connections that carry records: each first [tries
  /// BoringSSL][ConnectionHandler#triesFastTls]. If that ends before the first response, a second
  /// attempt follows and no request fails.
  public void preferFastTls() {
    prefersFastTls = tls != null;
  }

  /// Where it leads to, `host:port`.
  public String address() {
    return host + ":" + port;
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

  /// Connects though there is nothing to ask; the observer hears how that went. Does nothing while
  /// there is a connection or one is being made.
  public void connect() {
    if (state == State.IDLE) {
      open(new Session(prefersFastTls));
    }
  }

  private void open(Session next) {
    state = State.CONNECTING;
    session = next;
    world.network().connect(loop, host, port, connectTimeoutMs, tls, next);
  }

  /// Only ApiVersions has been sent, so nothing can be executed twice.
  private void reopenWithConfiguredTls() {
    inFlight.forEach(greeting -> greeting.timer.cancel());
    inFlight.clear();
    open(new Session(false));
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
        next.version = usableVersion(next.request);
        if (next.request instanceof PeerRequest request) {
          body = request.body().at(next.version);
        }
      } catch (UnsupportedVersionException e) {
        next.fail(new PeerFailure(Kind.UNSUPPORTED, String.valueOf(e.getMessage())));
        continue;
      }
      if (body != null) {
        write(next, body);
      } else {
        write(next, (EncodedRequest) next.request);
      }
    }
  }

  /// An [EncodedRequest] is sent again and again, and Kafka's lookup allocates.
  private short usableVersion(OutgoingRequest request) {
    Session current = connected();
    if (request == current.lastEncoded) {
      return current.lastEncodedVersion;
    }
    short version =
        known()
            .latestUsableVersion(request.api(), request.oldestVersion(), request.latestVersion());
    if (request instanceof EncodedRequest encoded) {
      current.lastEncoded = encoded;
      current.lastEncodedVersion = version;
    }
    return version;
  }

  private NodeApiVersions known() {
    NodeApiVersions known = versions;
    if (known == null) {
      throw new IllegalStateException("the peer's API versions are not known yet");
    }
    return known;
  }

  private Session connected() {
    return Invariant.present(session, "connection to a peer");
  }

  private void write(Exchange exchange, ApiMessage body) {
    var sizes = new ObjectSerializationCache();
    ByteBuffer out = writeHeader(exchange, body.size(sizes, exchange.version));
    body.write(new ByteBufferAccessor(out), sizes, exchange.version);
    flush(exchange);
  }

  private void write(Exchange exchange, EncodedRequest request) {
    request.writeBody(writeHeader(exchange, request.bodyBytes()));
    flush(exchange);
  }

  /// @return the room for the body
  private ByteBuffer writeHeader(Exchange exchange, int bodyBytes) {
    ApiKeys api = exchange.request.api();
    exchange.correlationId = connected().nextCorrelationId++;
    boolean flexible = api.requestHeaderVersion(exchange.version) >= 2;
    int size = 3 * Short.BYTES + Integer.BYTES + clientId.length + (flexible ? 1 : 0) + bodyBytes;
    traffic.onRequest(4 + size);
    ByteBuffer out = connected().socket().reserve(4 + size).putInt(size);
    out.putShort(api.id).putShort(exchange.version).putInt(exchange.correlationId);
    out.putShort((short) clientId.length).put(clientId);
    return flexible ? out.put((byte) 0) : out;
  }

  private void flush(Exchange exchange) {
    Connection socket = connected().socket();
    socket.commit();
    socket.flush();
    exchange.onWritten();
    inFlight.add(exchange);
  }

  private int largestResponseBytes() {
    return inFlight.peek() instanceof Exchange due && due.request.api() == ApiKeys.FETCH
        ? LARGEST_FETCH_RESPONSE_BYTES
        : LARGEST_RESPONSE_BYTES;
  }

  private void onResponse(ByteBuffer frame) {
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
    if (answered.over) {
      sendWaiting();
      return;
    }
    answered.over = true;
    try {
      answered.handler.onResponse(answered.version, frame);
    } catch (MalformedResponseException e) {
      answered.handler.onFailure(new PeerFailure(Kind.MALFORMED, String.valueOf(e.getMessage())));
      throw e;
    }
    sendWaiting();
  }

  private void greet() {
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
    Session asked = session;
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
    versions =
        new NodeApiVersions(
            response.apiKeys(), response.supportedFeatures(), response.finalizedFeatures(), -1);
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
    Session current = session;
    if (due == null || current == null) {
      return;
    }
    long since = Math.max(due.writtenNanos, current.heardNanos);
    long left = since + Math.max(SILENCE_NANOS, 2 * link.longestNanos()) - world.clock().nanos();
    if (left <= 0) {
      lose(failure);
    } else {
      silence = loop.schedule(left, () -> lookAfterSilence(failure));
    }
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
    Session old = session;
    if (old == null) {
      return false;
    }
    state = State.IDLE;
    session = null;
    versions = null;
    if (signIn != null) {
      signIn.end();
    }
    if (silence != null) {
      silence.cancel();
      silence = null;
    }
    List<Exchange> lost = new ArrayList<>(inFlight);
    lost.addAll(waiting);
    inFlight.clear();
    waiting.clear();
    if (old.connection != null) {
      old.connection.close();
    }
    lost.forEach(exchange -> exchange.fail(failure));
    return true;
  }

  /// One connection; a session that is not the current one any more has nothing to say.
  private final class Session implements ConnectionHandler {
    private final boolean fastTls;
    private @Nullable Connection connection;
    private int nextCorrelationId;
    private long heardNanos;
    private @Nullable EncodedRequest lastEncoded;
    private short lastEncodedVersion;

    Session(boolean fastTls) {
      this.fastTls = fastTls;
    }

    @Override
    public boolean triesFastTls() {
      return fastTls;
    }

    private Connection socket() {
      return Invariant.present(connection, "socket to a peer");
    }

    private boolean isCurrent() {
      return session == this;
    }

    @Override
    public void onOpen(Connection opened) {
      connection = opened;
      if (isCurrent()) {
        greet();
      } else {
        opened.close();
      }
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      heardNanos = world.clock().nanos();
      while (isCurrent() && in.readableBytes() >= 4) {
        int size = in.bytes().getInt(in.readIndex());
        if (size < 4 || size > largestResponseBytes()) {
          lose(new PeerFailure(Kind.MALFORMED, "a response of " + size + " bytes"));
          break;
        }
        if (in.readableBytes() < 4 + size) {
          return 4 + size;
        }
        ByteBuffer frame = in.bytes().slice(in.readIndex() + 4, size);
        in.readIndex(in.readIndex() + 4 + size);
        try {
          onResponse(frame);
        } catch (MalformedResponseException e) {
          LOG.warn("{} sent a malformed response; reconnecting", address(), e);
          lose(new PeerFailure(Kind.MALFORMED, String.valueOf(e.getMessage())));
        }
      }
      if (!isCurrent()) {
        in.readIndex(in.writeIndex());
      }
      return 0;
    }

    @Override
    public void onReceiveComplete() {}

    @Override
    public void onWritable() {}

    @Override
    public void onClose(@Nullable Throwable cause) {
      if (isCurrent() && fastTls && state == State.GREETING && versions == null) {
        LOG.debug("Connecting to {} again with the configured TLS provider", address(), cause);
        reopenWithConfiguredTls();
      } else if (isCurrent()) {
        LOG.debug("Connection to {} ended", address(), cause);
        lose(
            connection == null
                ? PeerFailure.whileConnecting(cause)
                : new PeerFailure(
                    Kind.CLOSED,
                    cause != null
                        ? String.valueOf(cause)
                        : state == State.GREETING
                            ? "closed during the handshake; check the listener's security protocol"
                            : "closed"));
      }
    }
  }
}
