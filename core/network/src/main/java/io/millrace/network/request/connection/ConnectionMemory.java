package io.millrace.network.request.connection;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.memory.MemoryShare;
import io.millrace.network.request.memory.MemoryShare.Claim;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.memory.Pace;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.Connection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What one connection has of the node's [MemoryShares], and what it waits for. Belongs to its
/// loop. Small requests and answers ask nobody: the loop only adds up what its connections hold
/// ([LoopMemory]).
final class ConnectionMemory {

  /// Requests of which no more has arrived ask for nothing.
  static final int FREE_BYTES = 64 * 1024;

  /// The first buffer of a large request, which connections have anyway.
  private static final int FIRST_BYTES = 256 * 1024;

  /// Requests up to this size wait only when the loop's share is exhausted.
  private static final int SMALL_BYTES = 32 * 1024;

  /// A request that is merely announced claims nothing.
  private static final int BEGUN_BYTES = 4 * 1024;

  private final LoopContext context;
  private final ListenerRole role;
  private final Connection transport;
  private final ClientAccount account;
  private final LoopMemory loopMemory;
  private final Runnable onGranted;
  private final Runnable endDeferral;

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

  /// Whether [LoopMemory] keeps the next request in the kernel.
  private boolean deferred;

  private boolean closed;

  /// @param onGranted runs when a claim that had to wait is granted
  /// @param onUndeferred runs when a deferral ends, see [#recount]
  ConnectionMemory(
      LoopContext context,
      ListenerRole role,
      Connection transport,
      ClientAccount account,
      Runnable onGranted,
      Runnable onUndeferred) {
    this.context = context;
    this.role = role;
    this.transport = transport;
    this.account = account;
    this.onGranted = onGranted;
    endDeferral =
        () -> {
          deferred = false;
          onUndeferred.run();
        };
    loopMemory = context.memory();
    requests = context.node().requestMemory(role);
    heap = context.node().heapMemory(role);
    Consumer<Claim> granted = claim -> context.mailbox().post(() -> take(claim));
    ofRequests = new Claim(granted);
    ofHeap = new Claim(granted);
  }

  /// How large the buffer of an unfinished request may become: what it is long, or a quarter of
  /// that, or a quarter of a quarter, as far as it is more than what has arrived. 0 where the
  /// connection has to wait for it.
  int room(int frameBytes, int have, boolean authenticated) {
    missing = frameBytes - have;
    if (!needsClaim(frameBytes, have, authenticated)) {
      return Math.min(frameBytes, FIRST_BYTES);
    }
    if (ofRequests.held() == 0 && !ofRequests.waits()) {
      requests =
          authenticated
              ? context.node().requestMemory(role)
              : context.node().unauthenticatedMemory();
    }
    int room = frameBytes;
    while (room / 4 > have && room / 4 >= FIRST_BYTES) {
      room /= 4;
    }
    ofRequests.setOwner(account.application());
    boolean taken = requests.take(ofRequests, room, frameBytes);
    holdsRequest |= taken;
    return taken ? room : 0;
  }

  /// While the loop's share is short, requests claim their memory earlier. So many slow uploads
  /// wait, and do not grow until they must be closed.
  private boolean needsClaim(int frameBytes, int have, boolean authenticated) {
    if (holdsRequest || (frameBytes > FIRST_BYTES && have > FREE_BYTES)) {
      return true;
    }
    return have > BEGUN_BYTES
        && (frameBytes > SMALL_BYTES ? loopMemory.isShort() : loopMemory.isExhausted())
        && authenticated
        && !account.isNode();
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
    ofHeap.setOwner(account.application());
    return heap.take(ofHeap, all, all);
  }

  private void take(Claim claim) {
    if (closed) {
      return;
    }
    claim.goOn();
    if (claim == ofRequests) {
      holdsRequest = true;
    } else {
      heapGranted = heapWanted;
    }
    onGranted.run();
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
  private void answersTaken() {
    if (!ofHeap.waits() && ofHeap.held() > 0) {
      turns++;
      heapGranted = 0;
      heap.release(ofHeap);
    }
  }

  void close() {
    closed = true;
    loopMemory.cancelDeferral(endDeferral);
    requests.release(ofRequests);
    heap.release(ofHeap);
    report(0);
  }

  /// Tells the loop how much memory the connection holds.
  ///
  /// @param answered whether all responses are encoded
  /// @return whether the connection is deferred: its next request must stay in the kernel
  boolean recount(boolean answered) {
    if (closed) {
      return false;
    }
    if (ofHeap.held() > 0
        && answered
        && transport.queuedBytes() <= transport.maxDirectBytes() / 2) {
      answersTaken();
    }
    // Large requests have a share of their own.
    report(holdsRequest ? 0 : transport.heldBytes());
    boolean defers =
        loopMemory.isExhausted()
            && counted == 0
            && !holdsRequest
            && account.isIdentified()
            && !account.isNode()
            && loopMemory.tryDefer(account.usage(), endDeferral);
    deferred |= defers;
    return defers;
  }

  private void report(long held) {
    if (held != counted) {
      loopMemory.add(countedFor, -counted);
      countedFor = account.isIdentified() ? account.usage() : null;
      counted = held;
      loopMemory.add(countedFor, held);
    }
  }

  /// What the loop's sum has of this connection.
  long counted() {
    return counted;
  }

  /// Whether others wait for memory because of a client that does not go on.
  ///
  /// @param sinceNanos when they began to wait
  boolean isStalled(long nowNanos, long sinceNanos, boolean reading) {
    long queuedBytes = transport.queuedBytes();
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
