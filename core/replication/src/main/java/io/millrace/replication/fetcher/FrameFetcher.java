package io.millrace.replication.fetcher;

import io.millrace.peer.MalformedResponseException;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.FrameReader;
import io.millrace.replication.frame.FrameRequest;
import io.millrace.replication.frame.Row;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.Timer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The follower's side of a stream of frames, which [io.millrace.replication.frame] specifies. It
/// has its own connection, and shares the loop of its [ReplicaFetcher].
///
/// ```
///  CLOSED   --a partition wants to join-->             OPENING
///  OPENING  --the first response has a frame-->        OPEN
///  OPENING  --it has none-->                           UNSUPPORTED
///  any      --a failure, or the leader restarts-->     CLOSED
/// ```
///
/// An open stream always has a request in flight. On a short link that is the only one, so the
/// leader's next frame grows until the previous one is acknowledged. A small frame that needs a
/// sync is acknowledged after it: the request is held, briefly, and then carries the synced
/// offsets.
final class FrameFetcher implements LeaderConnection.Owner {

  private static final Logger LOG = LoggerFactory.getLogger(FrameFetcher.class);

  /// While batches keep coming, a deferred high watermark waits so long for the next batches of its
  /// partition, with which it needs no visit of its own.
  private static final long MAX_DEFERRAL_NANOS = 200_000_000L;

  /// A slower sync gets a request of its own. This covers the pacing of a busy journal.
  private static final long MAX_HOLD_NANOS = 3_000_000L;

  /// After a larger frame, the next one is transferred during the sync.
  private static final int MAX_HELD_FRAME_BYTES = 64 << 10;

  private enum State {
    CLOSED,
    OPENING,
    OPEN,
    UNSUPPORTED
  }

  /// A slot that becomes free with the response to that request (F7).
  private record LeftSlot(int number, long requestNumber) {}

  private final FetcherHost host;
  private final ReplicaFetcher fetcher;
  private final LeaderConnection connection;
  private final FetchPipeline pipeline;
  private final Mailbox mailbox;
  private final FrameReader reader = new FrameReader();
  private final Row row = new Row();
  private final FetchedPartition fetched = new FetchedPartition();

  /// By slot number; null where a partition has left.
  private final ArrayList<@Nullable FramedPartition> slots = new ArrayList<>();

  private final ArrayDeque<LeftSlot> leftSlots = new ArrayDeque<>();
  private final ArrayDeque<FramedPartition> deferred = new ArrayDeque<>();

  private State state = State.CLOSED;
  private FrameRequest request;
  private long lastFrameNumber;
  private long lastAppliedNanos;

  /// How many of [#deferred] are still to be applied in slices.
  private int dueHighWatermarks;

  private boolean owesAcknowledgement;
  private boolean hasFallbacks;

  /// The partitions whose sync the next request waits for.
  private final ArrayList<FramedPartition> syncing = new ArrayList<>();

  /// Ends that wait; null if no request is held.
  private @Nullable Timer hold;

  // Of the frame that is being processed.
  private int recordBytes;
  private int visitsLeft;

  FrameFetcher(
      FetcherHost host, int leader, EventLoop loop, FetchMetrics metrics, ReplicaFetcher fetcher) {
    this.host = host;
    this.fetcher = fetcher;
    this.connection = new LeaderConnection(host, leader, loop, metrics, "receiving frames", this);
    this.pipeline = connection.pipeline();
    this.mailbox = new Mailbox(loop, this::flush);
    this.request = new FrameRequest(host.brokerId(), -1, host.settings());
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  boolean isUnsupported() {
    return state == State.UNSUPPORTED;
  }

  /// Moves the partition into frames with the next request, or opens the stream for later.
  ///
  /// @return whether it has joined
  boolean join(FollowedPartition followed, long nowNanos) {
    if (state != State.OPEN) {
      maybeOpen();
      return false;
    }
    LeftSlot free = leftSlots.peek();
    boolean reuses = free != null && free.requestNumber <= lastFrameNumber;
    int number = free != null && reuses ? free.number : slots.size();
    var framed = new FramedPartition(followed, number, mailbox, this::onSlotChange);
    if (number == FrameRequest.MAX_SLOTS || !framed.join(request)) {
      followed.backOffJoin(nowNanos);
      return false;
    }
    if (reuses) {
      leftSlots.remove();
      Invariant.check(slots.set(number, framed) == null, "F7: a slot is used twice");
    } else {
      slots.add(framed);
    }
    followed.framed = framed;
    return true;
  }

  private void maybeOpen() {
    long brokerEpoch = host.brokerEpoch();
    if (state == State.CLOSED && !connection.isBackingOff() && brokerEpoch >= 0) {
      state = State.OPENING;
      request = new FrameRequest(host.brokerId(), brokerEpoch, host.settings());
      connection.send(request);
    }
  }

  /// Takes the partition out of frames with the next request.
  void leave(FramedPartition framed, Fallback reason) {
    LOG.debug("{} leaves frames: {}", framed.followed.partition, reason);
    slots.set(framed.number, null);
    leftSlots.add(new LeftSlot(framed.number, pipeline.nextRequestNumber()));
    request.leave(framed.number, reason);
    framed.followed.framed = null;
    framed.followed.partition.followerFrames().leave(framed.slot);
  }

  private void fallBack(FramedPartition framed, Fallback reason) {
    leave(framed, reason);
    hasFallbacks = true;
    fetcher.onFallback(framed.followed);
  }

  /// The leader may run another release after a restart.
  void onLeaderDisconnect() {
    if (state == State.UNSUPPORTED) {
      state = State.CLOSED;
    }
  }

  void disconnectIfLeaderRestarted() {
    connection.disconnectIfLeaderRestarted();
  }

  void close() {
    connection.disconnect();
  }

  @Override
  public void maybeSend() {
    int inFlight = pipeline.inFlight();
    if (state != State.OPEN
        || connection.isBetweenSlices()
        || inFlight >= pipeline.window().maxInFlight()) {
      return;
    }
    if (host.brokerEpoch() != request.brokerEpoch()) {
      // The leader names this epoch when it proposes an ISR.
      close();
      return;
    }
    if (isHeld()) {
      return;
    }
    if (inFlight == 0
        || owesAcknowledgement
        || request.hasCommands()
        || pipeline.isPacedRequestDue()) {
      owesAcknowledgement = false;
      request.limitBytes(inFlight == 0 ? Integer.MAX_VALUE : pipeline.window().requestBytes());
      connection.send(request);
    }
    pipeline.schedulePacedRequest();
  }

  private boolean isHeld() {
    while (!syncing.isEmpty()
        && !(isCurrent(syncing.getLast()) && syncing.getLast().awaitsSync())) {
      syncing.removeLast();
    }
    if (syncing.isEmpty()
        || pipeline.inFlight() > 0
        || recordBytes > MAX_HELD_FRAME_BYTES
        || !pipeline.window().isShortLink()
        || syncing.getLast().followed.partition.hosted().directory().awaitsBursts()) {
      releaseHold();
    } else if (hold == null) {
      hold = fetcher.loop().schedule(MAX_HOLD_NANOS, this::onHoldTimeout);
    }
    return hold != null;
  }

  private void onHoldTimeout() {
    releaseHold();
    maybeSend();
  }

  private void releaseHold() {
    syncing.clear();
    if (hold != null) {
      hold.cancel();
      hold = null;
    }
  }

  @Override
  public boolean onResponse(long requestNumber, ByteBuffer body) {
    boolean hasFrame = reader.open(body, requestNumber);
    if (reader.error() != Errors.NONE) {
      connection.fail(reader.error().name());
    } else if (hasFrame) {
      connection.onSuccess(reader.heldNanos());
      recordBytes = 0;
      releaseHold();
      return onNextSlice(requestNumber, body);
    } else if (state == State.OPENING) {
      close();
      state = State.UNSUPPORTED;
    } else {
      throw new MalformedResponseException("a response without a frame", null);
    }
    return true;
  }

  @Override
  public boolean onNextSlice(long requestNumber, ByteBuffer body) {
    if (!processSlice(body)) {
      return false;
    }
    request.onFrameProcessed();
    lastFrameNumber = requestNumber;
    if (state == State.OPENING) {
      state = State.OPEN;
      fetcher.joinFrames();
    }
    flush();
    return true;
  }

  /// @return whether the frame is finished
  private boolean processSlice(ByteBuffer body) {
    visitsLeft = LeaderConnection.SLICE;
    while (reader.next(body, row)) {
      if (row.slot < 0 || row.slot >= slots.size()) {
        throw new MalformedResponseException("a row for the unused slot " + row.slot, null);
      }
      FramedPartition framed = slots.get(row.slot);
      if (framed != null) {
        processRow(framed, body);
      }
      recordBytes += row.length;
      if (visitsLeft == 0) {
        return false;
      }
    }
    long nowNanos = pipeline.receivedNanos();
    if (recordBytes > 0) {
      pipeline.window().onRecords(nowNanos);
    }
    if (recordBytes == 0 || nowNanos - lastAppliedNanos >= MAX_DEFERRAL_NANOS) {
      lastAppliedNanos = nowNanos;
      boolean applying = dueHighWatermarks > 0;
      dueHighWatermarks = deferred.size();
      if (!applying) {
        applyDeferred();
      }
    }
    return true;
  }

  private void processRow(FramedPartition framed, ByteBuffer body) {
    if (row.fallback != Fallback.NONE) {
      visitsLeft--;
      fallBack(framed, row.fallback);
    } else if (framed.canDefer(row)) {
      framed.slot.defer(row.highWatermark);
      if (!framed.listed) {
        framed.listed = true;
        deferred.add(framed);
      }
    } else {
      visitsLeft--;
      Fallback fallback = framed.append(row, fetched, body);
      if (fallback != Fallback.NONE) {
        fallBack(framed, fallback);
      } else if (row.length > 0 && fetched.appendWaitNanos >= DiskWaits.SHORTEST_NANOS) {
        fallBack(framed, Fallback.STORAGE);
        fetcher.delay(framed.followed, fetched.appendWaitNanos);
      } else if (row.length > 0 && framed.syncs()) {
        syncing.add(framed);
      } else {
        owesAcknowledgement |= row.length > 0;
      }
    }
  }

  private void applyDeferred() {
    for (int n = 0; n < LeaderConnection.SLICE && dueHighWatermarks > 0; n++) {
      dueHighWatermarks--;
      FramedPartition framed = deferred.remove();
      framed.listed = false;
      applyHighWatermark(framed);
    }
    if (dueHighWatermarks > 0) {
      fetcher.loop().executeAfterPoll(() -> mailbox.post(this::applyDeferred));
    }
  }

  private void applyHighWatermark(FramedPartition framed) {
    Fallback fallback = isCurrent(framed) ? framed.applyHighWatermark(fetched) : Fallback.NONE;
    if (fallback != Fallback.NONE) {
      fallBack(framed, fallback);
    }
  }

  private boolean isCurrent(FramedPartition framed) {
    return framed.followed.framed == framed;
  }

  private void onSlotChange(FramedPartition framed) {
    if (!isCurrent(framed)) {
      return;
    }
    Fallback fallback = framed.slot.fallback();
    if (fallback != Fallback.NONE) {
      fallBack(framed, fallback);
      return;
    }
    framed.reportStatus(request);
    if (framed.slot.hasConsumers()) {
      applyHighWatermark(framed);
    }
  }

  /// Sends what has gathered on both connections.
  private void flush() {
    maybeSend();
    if (hasFallbacks) {
      hasFallbacks = false;
      fetcher.maybeFetch(true);
    }
  }

  @Override
  public void onDisconnect() {
    state = State.CLOSED;
    fetcher.onFramesDisconnect();
    for (int i = 0; i < slots.size(); i++) {
      if (slots.get(i) instanceof FramedPartition framed) {
        fallBack(framed, Fallback.DISCONNECTED);
      }
    }
    releaseHold();
    slots.clear();
    leftSlots.clear();
    deferred.clear();
    dueHighWatermarks = 0;
    owesAcknowledgement = false;
    flush();
  }
}
