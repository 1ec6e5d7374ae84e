package io.millrace.network.request.connection;

import io.millrace.network.request.memory.MemoryShare;
import io.millrace.network.request.memory.MemoryShare.Claim;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.memory.Pace;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.Connection;
import org.jspecify.annotations.Nullable;

/// What one connection has of the node's [MemoryShares], and what it waits for. Belongs to its
/// loop. Small requests and answers ask nobody: the loop only adds up what its connections hold
/// ([MemoryWatch]).
final class ConnectionMemory {

  /// Requests of which no more has arrived ask for nothing.
  static final int FREE_BYTES = 64 * 1024;

  /// The first buffer of a large request, which connections have anyway.
  private static final int FIRST_BYTES = 256 * 1024;

  /// Requests up to this size wait only when the loop's share is exhausted.
  private static final int SMALL_BYTES = 32 * 1024;

  /// A request that is merely announced claims nothing.
  private static final int BEGUN_BYTES = 4 * 1024;

  private final WireConnection connection;
  private final RequestPath path;
  private final MemoryWatch watch;

  /// Changes when the client signs in, while the connection has nothing of either.
  private MemoryShare requests;

  private final MemoryShare heap;
  private final Claim ofRequests;
  private final Claim ofHeap;

  /// Whether [#ofRequests] has something.
  private boolean holdsRequest;

  /// Heap that was granted after a wait and is not used yet.
  private long heapGranted;

  private long heapWanted;

  private final Pace pace = new Pace();

  /// Requests and answers that were finished.
  private int turns;

  /// What the request that is being received lacks.
  private int missing;

  /// What the loop's sum has of this connection.
  private long counted;

  private @Nullable ApplicationUsage countedFor;

  /// Whether [MemoryWatch] keeps the next request in the kernel.
  private boolean deferred;

  ConnectionMemory(WireConnection connection, RequestPath path) {
    this.connection = connection;
    this.path = path;
    watch = connection.context().memory();
    requests = path.requestMemory(connection.listener().role());
    heap = path.heapMemory(connection.listener().role());
    ofRequests = new Claim(this::onGranted);
    ofHeap = new Claim(this::onGranted);
  }

  /// How large the buffer of an unfinished request may become: what it is long, or a quarter of
  /// that, or a quarter of a quarter, as far as it is more than what has arrived. 0 where the
  /// connection has to wait for it.
  int room(int frameBytes, int have) {
    missing = frameBytes - have;
    if (!needsClaim(frameBytes, have)) {
      return Math.min(frameBytes, FIRST_BYTES);
    }
    if (ofRequests.held() == 0 && !ofRequests.waits()) {
      requests =
          connection.isAuthenticated()
              ? path.requestMemory(connection.listener().role())
              : path.unauthenticatedMemory();
    }
    int room = frameBytes;
    while (room / 4 > have && room / 4 >= FIRST_BYTES) {
      room /= 4;
    }
    ofRequests.setOwner(connection.account().application());
    boolean taken = requests.take(ofRequests, room, frameBytes);
    holdsRequest |= taken;
    return taken ? room : 0;
  }

  /// While the loop's share is short, requests claim their memory earlier. So many slow uploads
  /// wait, and do not grow until they must be closed.
  private boolean needsClaim(int frameBytes, int have) {
    if (holdsRequest || (frameBytes > FIRST_BYTES && have > FREE_BYTES)) {
      return true;
    }
    return have > BEGUN_BYTES
        && (frameBytes > SMALL_BYTES ? watch.isShort() : watch.isExhausted())
        && connection.isAuthenticated()
        && !connection.account().isNode();
  }

  /// Whether a whole request may be copied to the heap and decoded there; if not, the connection
  /// waits.
  boolean mayDecode(int requestBytes) {
    return requestBytes <= FREE_BYTES || takeHeap((long) requestBytes * MemoryShares.DECODED);
  }

  /// Whether a large answer may be encoded; if not, the connection waits.
  ///
  /// @param isLast whether the connection has nothing else on the heap: its request has been
  ///   handled
  boolean mayEncode(int answerBytes, boolean isLast) {
    if (isLast && heapGranted == 0) {
      answersTaken();
    }
    return takeHeap(answerBytes);
  }

  private boolean takeHeap(long bytes) {
    if (ofHeap.waits()) {
      return false;
    }
    if (heapGranted >= bytes) {
      heapGranted = 0;
      return true;
    }
    long all = ofHeap.held() + bytes;
    heapWanted = bytes;
    ofHeap.setOwner(connection.account().application());
    return heap.take(ofHeap, all, all);
  }

  /// What the connection has waited for is there. Any thread.
  private void onGranted(Claim claim) {
    connection
        .context()
        .mailbox()
        .post(() -> {
          if (!connection.isClosed()) {
            take(claim);
            connection.responses().onMemory();
            connection.pauses().review();
          }
        });
  }

  private void take(Claim claim) {
    claim.goOn();
    if (claim == ofRequests) {
      holdsRequest = true;
    } else {
      heapGranted = heapWanted;
    }
  }

  /// Whether the connection had better read nothing, since it could not take it in.
  boolean isWaiting() {
    return deferred || ofRequests.waits() || ofHeap.waits();
  }

  /// Whether the wait can end without this client. A deferred connection may have received delayed
  /// responses, and so hold the memory that it waits for.
  boolean isWaitingForOthers() {
    return isWaiting() && !(deferred && counted > 0);
  }

  /// A request was received whole and handled.
  void requestHandled() {
    missing = 0;
    if (holdsRequest) {
      holdsRequest = false;
      turns++;
      requests.release(ofRequests);
    }
  }

  /// Nothing is being handled, and of the answers little is left.
  void answersTaken() {
    if (!ofHeap.waits() && ofHeap.held() > 0) {
      turns++;
      heapGranted = 0;
      heap.release(ofHeap);
    }
  }

  void close() {
    watch.cancelDeferral(connection);
    requests.release(ofRequests);
    heap.release(ofHeap);
  }

  /// Tells the loop how much memory the connection holds.
  void recount() {
    Connection transport = connection.transport();
    if (ofHeap.held() > 0
        && connection.responses().isEmpty()
        && transport.queuedBytes() <= transport.maxDirectBytes() / 2) {
      answersTaken();
    }
    // Large requests have a share of their own.
    long held = holdsRequest || connection.isClosed() ? 0 : transport.heldBytes();
    if (held != counted) {
      watch.add(countedFor, -counted);
      ClientAccount account = connection.account();
      countedFor = account.isIdentified() ? account.usage() : null;
      counted = held;
      watch.add(countedFor, held);
    }
    if (watch.isExhausted() && held == 0 && !holdsRequest && watch.tryDefer(connection)) {
      deferred = true;
      connection.pauses().begin(Pause.MEMORY);
    }
  }

  void endDeferral() {
    deferred = false;
    connection.pauses().review();
  }

  /// What the loop's sum has of this connection.
  long counted() {
    return counted;
  }

  /// Whether others wait for memory because of a client that does not go on.
  ///
  /// @param sinceNanos when they began to wait
  boolean isStalled(long nowNanos, long sinceNanos) {
    long queuedBytes = connection.transport().queuedBytes();
    boolean reading = connection.pauses().isEmpty();
    long holds = 0;
    if (!ofRequests.waits() && !ofHeap.waits()) {
      holds += requests.isShort() ? ofRequests.held() : 0;
      holds += heap.isShort() ? ofHeap.held() : 0;
    }
    boolean isItsTurn = queuedBytes > 0 || (reading && missing > 0);
    if (holds == 0 || !isItsTurn) {
      pace.rest(nowNanos);
      return false;
    }
    return pace.isStalled(nowNanos, sinceNanos, turns, missing, queuedBytes);
  }
}
