package io.millrace.sharing.partition;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.millrace.coordination.share.FailedRecords;
import io.millrace.coordination.share.ShareHistory;
import io.millrace.coordination.share.SharePosition.Range;
import io.millrace.coordination.share.StateMessages;
import io.millrace.runtime.Invariant;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.KeyOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.fetch.RecordState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads a share-partition's window from the coordinator, and stores its changes.
///
/// At most one request is in flight, and changes made meanwhile share the next write. A write with
/// an unknown outcome is repeated. The first read fences former leaders.
final class StoredState {
  private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);
  private static final long ACKNOWLEDGE_TIMEOUT_NANOS = SECONDS.toNanos(10);
  private static final long OFFSET_RETRY_MS = 50;

  private static final BitSet NO_KEYS = new BitSet();

  private final ShareLoop loop;
  private final SharePartition owner;
  private @Nullable DeliveryWindow window;
  private int stateEpoch;
  private int generation;
  private long storedStart;
  private long storedFinished;
  private ShareHistory history = ShareHistory.UNKNOWN;
  private BitSet storedHeldKeys = NO_KEYS;
  private long deletedBeforeLoad;
  private boolean lacksLogEpoch;

  private boolean readWanted = true;
  private boolean lastWasRead;
  private boolean verified;
  private boolean inFlight;
  private boolean retrying;
  private long sentNanos;
  private List<Consumer<Errors>> awaitingCurrent = new ArrayList<>();
  private List<Consumer<Errors>> awaitingNext = new ArrayList<>();

  StoredState(ShareLoop loop, SharePartition owner) {
    this.loop = loop;
    this.owner = owner;
  }

  /// Null until the state is loaded.
  @Nullable DeliveryWindow window() {
    return window;
  }

  /// Whether records may be delivered. The initial start offset is stored first, or the next leader
  /// would resolve `latest` again and skip records.
  boolean isReady() {
    return verified && storedStart >= 0 && !retrying;
  }

  boolean isWriting() {
    return window != null && inFlight;
  }

  boolean isUnavailable() {
    return retrying && loop.nanos() - sentNanos > ACKNOWLEDGE_TIMEOUT_NANOS;
  }

  /// Suspends deliveries until the stored state is known to be ours. Leaders are not notified when
  /// offsets are reset or deleted.
  void verify() {
    verified = false;
    readWanted = true;
    flush();
  }

  /// Calls `then` when all changes made so far are committed, or with an error if that is unknown.
  void whenStored(Consumer<Errors> then) {
    if (window != null && window.hasChanges()) {
      awaitingNext.add(then);
      flush();
    } else if (inFlight) {
      awaitingCurrent.add(then);
    } else {
      then.accept(Errors.NONE);
    }
  }

  void flush() {
    if (!inFlight && (readWanted || needsWrite())) {
      inFlight = true;
      // Requests that are already in the mailbox join this write.
      loop.mailbox().post(this::send);
    }
  }

  private boolean needsWrite() {
    return window != null
        && (window.hasChanges()
            || storedStart < 0
            || lacksLogEpoch
            || !heldKeys(window).equals(storedHeldKeys));
  }

  private static BitSet heldKeys(DeliveryWindow window) {
    return window.order() instanceof KeyOrder order ? order.heldKeys() : NO_KEYS;
  }

  private void send() {
    if (owner.isClosed()) {
      return;
    }
    sentNanos = loop.nanos();
    // Reads and writes take turns, so that a client that keeps opening sessions stalls nobody.
    lastWasRead = readWanted && !(lastWasRead && needsWrite());
    if (lastWasRead) {
      readWanted = false;
      call(
          StateMessages.read(owner.key(), owner.leaderEpoch()),
          response -> onRead((ReadShareGroupStateResponseData) response));
    } else {
      write(Invariant.present(window, "window"));
    }
  }

  private void write(DeliveryWindow changed) {
    long start = changed.ranges().start();
    long finished = changed.ranges().finished();
    PartitionData state = newWrite(start, finished);
    history =
        history.withDeleted(
            deletedBeforeLoad + changed.totals().removed(),
            loop.context().world().clock().wallMs());
    storedHeldKeys = (BitSet) heldKeys(changed).clone();
    history.withHeldKeys(storedHeldKeys).addTo(state);
    new FailedRecords(generation, 0, List.of())
        .plus(
            changed.takeFailed().stream().map(it -> new Range(it.first(), it.last() + 1)).toList())
        .addTo(state);
    lacksLogEpoch = false;
    for (DeliveryRange range : changed.takeChanges()) {
      state
          .stateBatches()
          .add(
              new StateBatch()
                  .setFirstOffset(Math.max(start, range.first()))
                  .setLastOffset(range.last())
                  .setDeliveryState(range.state().id)
                  .setDeliveryCount((short) range.deliveries()));
    }
    awaitingCurrent.addAll(awaitingNext);
    awaitingNext.clear();
    call(
        StateMessages.write(owner.key(), state),
        _ -> {
          storedStart = start;
          storedFinished = finished;
          changed.onStored();
          complete();
        });
  }

  private PartitionData newWrite(long start, long finished) {
    return new PartitionData()
        .setPartition(owner.key().partition())
        .setStateEpoch(stateEpoch)
        .setLeaderEpoch(owner.leaderEpoch())
        .setStartOffset(start)
        .setDeliveryCompleteCount(Math.clamp(finished, 0, Integer.MAX_VALUE));
  }

  private void call(ApiMessage request, Consumer<ApiMessage> onSuccess) {
    loop.state()
        .send(
            owner.key(),
            request,
            this::shouldRetry,
            (response, error) -> {
              retrying = false;
              if (error != Errors.NONE) {
                owner.onStateError(error);
              } else if (!owner.isClosed()) {
                onSuccess.accept(response);
              }
            });
  }

  private boolean shouldRetry() {
    retrying = true;
    if (isUnavailable()) {
      failWaiters(Errors.COORDINATOR_NOT_AVAILABLE);
    }
    return !owner.isClosed();
  }

  private void onRead(ReadShareGroupStateResponseData response) {
    var stored = response.results().getFirst().partitions().getFirst();
    List<DeliveryRange> ranges = new ArrayList<>();
    for (var batch : stored.stateBatches()) {
      if (batch.deliveryState() < 0
          || batch.deliveryState() > RecordState.ARCHIVED.id
          || batch.deliveryCount() < 0
          || batch.lastOffset() == Long.MAX_VALUE) {
        owner.onStateError(Errors.CORRUPT_MESSAGE);
        return;
      }
      ranges.add(
          DeliveryRange.of(
              batch.firstOffset(),
              batch.lastOffset(),
              RecordState.forId(batch.deliveryState()),
              batch.deliveryCount()));
    }
    long finished =
        ranges.stream().filter(DeliveryRange::isFinished).mapToLong(DeliveryRange::size).sum();
    int storedGeneration =
        FailedRecords.of(stored) instanceof FailedRecords it ? it.generation() : 0;
    if (window != null
        && (stored.stateEpoch() != stateEpoch
            || storedGeneration != generation
            || stored.startOffset() != storedStart
            || finished != storedFinished)) {
      owner.close(Errors.FENCED_STATE_EPOCH);
      return;
    }
    stateEpoch = stored.stateEpoch();
    generation = storedGeneration;
    storedStart = stored.startOffset();
    storedFinished = finished;
    verified = true;
    if (window != null) {
      complete();
    } else {
      load(ShareHistory.of(stored), ranges);
    }
  }

  private void load(ShareHistory stored, List<DeliveryRange> ranges) {
    LogDivergence divergence = LogDivergence.find(owner.partition(), owner.leaderEpoch(), stored);
    if (divergence == null) {
      owner.close(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    history = stored.withLogEpoch(divergence.logEpoch());
    storedHeldKeys = stored.heldKeyBits();
    deletedBeforeLoad = stored.deleted();
    long end = ranges.isEmpty() ? storedStart : ranges.getLast().last() + 1;
    if (end <= divergence.offset()) {
      // A reset to a future offset refers to no log.
      lacksLogEpoch = stored.logEpoch() < 0 && end <= owner.partition().logEndOffset();
      open(storedStart, ranges);
      return;
    }
    LOG.warn(
        "{}: the log has lost the offsets {} to {}; records that replace them are delivered",
        owner,
        divergence.offset(),
        end - 1);
    PartitionData truncation = newWrite(Math.min(storedStart, divergence.offset()), 0);
    history.addWithTruncation(truncation, divergence.offset());
    call(StateMessages.write(owner.key(), truncation), _ -> owner.close(Errors.FENCED_STATE_EPOCH));
  }

  private void open(long startOffset, List<DeliveryRange> ranges) {
    if (owner.isClosed()) {
      return;
    }
    if (startOffset >= 0) {
      window = new DeliveryWindow(owner::settings, startOffset, ranges, loop.nanos());
      // Nothing is delivered before the first start offset is stored.
      if (storedStart >= 0 && window.order() instanceof KeyOrder order) {
        loop.handover().onLoaded(owner, order, storedHeldKeys, loop.nanos());
      }
      complete();
      return;
    }
    String strategy = owner.settings().offsetReset();
    loop.context()
        .workers()
        .execute(() -> {
          long found =
              InitialOffset.find(
                  owner.partition(), strategy, loop.context().world().clock().wallMs());
          loop.scheduleMs(found < 0 ? OFFSET_RETRY_MS : 0, () -> open(found, ranges));
        });
  }

  private void complete() {
    inFlight = false;
    notifyCurrent(Errors.NONE);
    owner.onChange();
  }

  void failWaiters(Errors error) {
    awaitingCurrent.addAll(awaitingNext);
    awaitingNext = new ArrayList<>();
    notifyCurrent(error);
  }

  private void notifyCurrent(Errors error) {
    List<Consumer<Errors>> waiters = awaitingCurrent;
    awaitingCurrent = new ArrayList<>();
    waiters.forEach(waiter -> waiter.accept(error));
  }
}
