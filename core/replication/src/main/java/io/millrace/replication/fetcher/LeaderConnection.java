package io.millrace.replication.fetcher;

import io.millrace.peer.OutgoingRequest;
import io.millrace.peer.Patience;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A fetcher's connection to a leader. Any failure closes it, discards the requests in flight, and
/// starts a backoff. Belongs to the fetcher's loop.
final class LeaderConnection {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderConnection.class);

  /// Firewalls and load balancers drop idle connections after a few minutes, without a reset.
  private static final long KEEP_ALIVE_NANOS = 60_000_000_000L;

  /// The changes of one ISR check arrive within this time.
  private static final long EARLY_RETRY_NANOS = 1_000_000_000L;

  private static final PeerRequest KEEP_ALIVE =
      new PeerRequest(
          ApiKeys.API_VERSIONS, (short) 0, (short) 2, _ -> new ApiVersionsRequestData());

  /// Partitions of a response that are appended in one step.
  static final int SLICE = 128;

  /// The user of the connection.
  interface Owner {
    /// A backoff has ended, or a paced request is due.
    void maybeSend();

    /// @param requestNumber counts from 0 on each connection
    /// @return false while [#onNextSlice] must follow
    boolean onResponse(long requestNumber, ByteBuffer body);

    /// @param body has the same bytes at the same indexes, but may have moved
    boolean onNextSlice(long requestNumber, ByteBuffer body);

    void onDisconnect();
  }

  private final FetcherHost host;
  private final int leader;
  private final EventLoop loop;
  private final FetchMetrics metrics;
  private final String purpose;
  private final Owner owner;
  private final Patience timeout;
  private final FetchPipeline pipeline;

  private @Nullable Handler current;

  private long lastSendNanos;
  private int failures;
  private boolean backingOff;
  private boolean timedOut;

  /// @param purpose for the log
  LeaderConnection(
      FetcherHost host,
      int leader,
      EventLoop loop,
      FetchMetrics metrics,
      String purpose,
      Owner owner) {
    this.host = host;
    this.leader = leader;
    this.loop = loop;
    this.metrics = metrics;
    this.purpose = purpose;
    this.owner = owner;
    this.pipeline = new FetchPipeline(loop, host.world().clock()::nanos, owner::maybeSend);
    this.timeout = Patience.inAll(host.settings().socketTimeoutMs());
  }

  /// For other requests; null while there is no connection.
  @Nullable PeerConnection peer() {
    return current == null ? null : current.peer;
  }

  FetchPipeline pipeline() {
    return pipeline;
  }

  /// Whether a response is handled in part. No request may leave until it is finished.
  boolean isBetweenSlices() {
    return current != null && current.hasMoreSlices;
  }

  boolean isBackingOff() {
    return backingOff;
  }

  /// Connects ahead of a request, if the leader's address is known.
  void connect() {
    Handler handler = open();
    if (handler != null) {
      handler.peer.connect();
    }
  }

  /// Keeps an unused connection open. If it is broken, the next call replaces it.
  void keepAlive() {
    connect();
    if (current != null
        && pipeline.inFlight() == 0
        && nanos() - lastSendNanos >= KEEP_ALIVE_NANOS) {
      lastSendNanos = nanos();
      ping(current.peer, timeout);
    }
  }

  /// Precedes the first fetch on a connection that was opened long ago by [#connect]. If a firewall
  /// has dropped it, it gets the time of a new connection's greeting, and not that of a fetch.
  void verifyIfOld() {
    if (current != null
        && current.peer.isConnected()
        && nanos() - current.createdNanos >= KEEP_ALIVE_NANOS) {
      ping(current.peer, Patience.inAll(FetcherHost.GREETING_TIMEOUT_MS));
    }
  }

  private static void ping(PeerConnection peer, Patience patience) {
    peer.send(KEEP_ALIVE, patience, ResponseHandler.parsed(ApiKeys.API_VERSIONS, _ -> {}, _ -> {}));
  }

  private @Nullable Handler open() {
    if (current == null) {
      FetcherHost.Address address = host.addressOf(leader);
      PeerConnection peer =
          host.connectionTo(leader, loop, "replica-fetcher-", FetchWindow.MAX_IN_FLIGHT + 1);
      if (peer != null) {
        peer.preferFastTls();
        current = new Handler(peer, address);
      }
    }
    return current;
  }

  /// A connection to a broker that lost power shows no error until a request times out.
  void disconnectIfLeaderRestarted() {
    if (current != null && !Objects.equals(current.address, host.addressOf(leader))) {
      disconnect();
    }
  }

  /// Discards the requests in flight too, since a fetch or a keep-alive is safe to repeat.
  void failIfStale() {
    if (current != null && current.peer.isStale()) {
      timedOut = true;
      fail("another connection to it has timed out");
    }
  }

  /// If nothing has arrived since a timeout, tries a new connection once before the next timeout.
  /// The partitions whose large responses were dropped may have left, with the ISR, and those that
  /// remain or have rejoined it would delay their writers meanwhile.
  void onPartitionsChanged() {
    if (timedOut) {
      timedOut = false;
      Handler waiting = current;
      loop.schedule(
          EARLY_RETRY_NANOS,
          () -> {
            if (waiting != null && current == waiting && failures > 0) {
              fail("no response since its timeout");
            }
          });
    }
  }

  void send(OutgoingRequest request) {
    Handler handler = open();
    if (handler == null) {
      fail("its address is not known");
      return;
    }
    lastSendNanos = nanos();
    pipeline.onRequest(lastSendNanos);
    handler.peer.send(request, timeout, handler);
  }

  /// The response that is being handled has no top-level error.
  ///
  /// @param heldNanos how long the leader held the request; -1 if it does not say
  void onSuccess(long heldNanos) {
    failures = 0;
    timedOut = false;
    if (heldNanos >= 0) {
      pipeline.onHeld(heldNanos);
      metrics.roundTripNanos = pipeline.window().roundTripNanos();
    }
  }

  /// Disconnects, and backs off.
  void fail(String reason) {
    if (failures++ == 0) {
      LOG.info("{} from broker {} fails: {}", purpose, leader, reason);
    }
    backOff(host.settings().backoffNanos(failures));
    disconnect();
  }

  void backOff(long nanos) {
    backingOff = true;
    loop.schedule(
        nanos,
        () -> {
          backingOff = false;
          owner.maybeSend();
        });
  }

  void disconnect() {
    Handler closed = current;
    current = null;
    pipeline.onDisconnect();
    if (closed != null) {
      closed.peer.close();
    }
    owner.onDisconnect();
  }

  private long nanos() {
    return host.world().clock().nanos();
  }

  /// Receives the responses of one connection, which come in the order of the requests.
  private final class Handler implements ResponseHandler {
    final PeerConnection peer;
    final FetcherHost.@Nullable Address address;
    final long createdNanos = nanos();
    long requestNumber;
    boolean hasMoreSlices;

    Handler(PeerConnection peer, FetcherHost.@Nullable Address address) {
      this.peer = peer;
      this.address = address;
    }

    @Override
    public void onResponse(short version, ByteBuffer body) {
      if (current != this) {
        return;
      }
      if (hasMoreSlices) {
        hasMoreSlices = false;
        hasMoreSlices = !owner.onNextSlice(requestNumber, body);
      } else {
        metrics.lastResponseNanos = nanos();
        metrics.responses.increment();
        requestNumber = pipeline.onResponse(body.remaining());
        hasMoreSlices = !owner.onResponse(requestNumber, body);
      }
    }

    @Override
    public boolean hasMoreSlices() {
      return hasMoreSlices;
    }

    @Override
    public void onFailure(PeerFailure failure) {
      if (current == this) {
        timedOut = failure.kind() == PeerFailure.Kind.TIMED_OUT;
        fail(failure.toString());
      }
    }
  }
}
