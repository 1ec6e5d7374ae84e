package io.millrace.sharing.partition;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Timer;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.window.Acknowledgement;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.FetchBudget;
import io.millrace.sharing.window.KeyOrder;
import io.millrace.sharing.window.RangeMap;
import io.millrace.sharing.window.ShareSettings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.SharePartitionKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One partition as one share group consumes it, for one leader epoch and one state epoch. When
/// either ends it is closed, and the next fetch creates another.
public final class SharePartition {
  private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);
  private static final long IDLE_CHECK_MS = 30_000;

  private final ShareLoop loop;
  private final SharePartitionKey key;
  private final Partition partition;
  private final int leaderEpoch;
  private final Supplier<ShareSettings> settings;
  private final Runnable onClosed;
  private final StoredState state;
  private final RecordAcquirer acquirer;
  private final Archiver archiver;
  private final Charge rangeCharge;
  private final ProgressWatcher watcher;

  /// Waiting fetches, oldest first.
  private final LinkedHashSet<Runnable> waiting = new LinkedHashSet<>();

  /// Whether the last attempt to acquire found nothing.
  private boolean drained;

  private Errors closeReason = Errors.NONE;
  private int sessions;
  private @Nullable Timer timer;
  private long timerNanos = DeliveryRange.NO_DEADLINE;
  private Timer idleCheck;
  private long heldOffset = -1;
  private long heldSinceNanos;

  public SharePartition(
      ShareLoop loop,
      String group,
      Partition partition,
      Supplier<ShareSettings> settings,
      Charge rangeCharge,
      Runnable onClosed) {
    this.loop = loop;
    this.key = new SharePartitionKey(group, partition.id());
    this.partition = partition;
    this.leaderEpoch = partition.leaderEpoch();
    this.settings = settings;
    this.rangeCharge = rangeCharge;
    this.onClosed = onClosed;
    this.state = new StoredState(loop, this);
    this.acquirer =
        new RecordAcquirer(
            loop,
            partition,
            leaderEpoch,
            settings,
            rangeCharge,
            ms -> wakeAt(loop.nanos() + MILLISECONDS.toNanos(ms)));
    this.archiver = new Archiver(loop, this, state);
    this.idleCheck = loop.scheduleMs(IDLE_CHECK_MS, this::checkIdle);
    this.watcher =
        new ProgressWatcher(loop.mailbox()) {
          @Override
          protected void onProgress() {
            if (isLeader()) {
              onChange();
            } else {
              close(Errors.NOT_LEADER_OR_FOLLOWER);
            }
          }
        };
    // Signals at once, so leadership in this epoch is checked before the state is read.
    partition.watch(watcher, -1);
  }

  /// A session starts to fetch from this partition.
  public void attach() {
    sessions++;
    state.verify();
  }

  /// Closes this if the stored state was changed by someone else.
  public void verify() {
    state.verify();
  }

  public void detach() {
    sessions--;
  }

  public Errors acquire(FetchBudget budget, Acquired into) {
    DeliveryWindow window = state.window();
    if (window == null || !state.isReady()) {
      drained = true;
      return Errors.NONE;
    }
    if (window.order() instanceof KeyOrder order) {
      // A worker processes its records one by one, so it must leave keys to the others.
      budget.beginPortion(Math.max(1, Math.ceilDiv(order.parallelism(), Math.max(1, sessions))));
    }
    Errors error = acquirer.acquire(window, budget, into);
    budget.endPortion();
    error = error == Errors.NONE ? acquirer.readKeys(window) : error;
    recordChanges(window);
    if (into.ranges().isEmpty()) {
      drained = !budget.isUsed();
      return error;
    }
    partition.countSent(-1, into.records().sizeInBytes());
    return Errors.NONE;
  }

  /// The bytes that a fetch could acquire, counted up to about `enough`.
  public int availableBytes(int enough) {
    DeliveryWindow window = state.window();
    if (window != null && window.order() != null) {
      acquirer.readKeys(window);
      recordChanges(window);
    }
    return window == null ? 0 : acquirer.availableBytes(window, enough);
  }

  /// @param then receives [Errors#NONE] only after the result is committed
  public void acknowledge(String member, List<Acknowledgement> batches, Consumer<Errors> then) {
    DeliveryWindow window = state.window();
    Errors error =
        window == null
            ? Errors.INVALID_RECORD_STATE
            : window.acknowledge(member, batches, loop.nanos());
    if (error == Errors.NONE) {
      state.whenStored(then);
      onChange();
    } else {
      then.accept(error);
    }
  }

  /// @param lost whether the member may still be processing its records
  public void releaseAll(String member, boolean lost) {
    DeliveryWindow window = state.window();
    if (window != null) {
      window.releaseAll(member, lost, loop.nanos());
      onChange();
    }
  }

  /// Applies the order, and a shorter back-off or delay, to the records that are already waiting.
  public void onQueueSettingsChanged() {
    DeliveryWindow window = state.window();
    if (window != null) {
      window.updateOrder();
      window.shortenBackoffs(loop.nanos());
      onChange();
    }
  }

  /// Runs `fetch` whenever it may be able to acquire records, and when this is closed.
  public void addWaiter(Runnable fetch) {
    waiting.add(fetch);
  }

  public void removeWaiter(Runnable fetch) {
    waiting.remove(fetch);
  }

  /// Starts the work that follows from a change, and wakes only as many fetches as can be served.
  void onChange() {
    DeliveryWindow window = state.window();
    if (window == null || isClosed()) {
      return;
    }
    recordChanges(window);
    archiver.maybeStart(window);
    drained = false;
    for (int left = waiting.size(); left > 0 && !drained && !waiting.isEmpty(); left--) {
      Runnable fetch = waiting.getFirst();
      fetch.run();
      if (!drained && waiting.remove(fetch)) {
        // It waits for its minimum of bytes, which must not delay the others.
        waiting.add(fetch);
      }
    }
  }

  private void recordChanges(DeliveryWindow window) {
    RangeMap ranges = window.ranges();
    long orderBytes = 0;
    if (window.order() instanceof KeyOrder order) {
      order.skipUndeliverable();
      wakeAt(order.nextDeadlineNanos());
      orderBytes = order.heapBytes();
    }
    state.flush();
    wakeAt(ranges.nextDeadlineNanos());
    rangeCharge.set((long) ranges.size() * ShareLimits.RANGE_BYTES + orderBytes);
    long held = ranges.size() == 0 ? -1 : ranges.start();
    if (held != heldOffset) {
      heldOffset = held;
      heldSinceNanos = loop.nanos();
    }
  }

  /// One timer serves all locks, back-offs, holds and delays. It is only ever moved to an earlier
  /// time.
  private void wakeAt(long nanos) {
    if (nanos >= timerNanos || isClosed()) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    timerNanos = nanos;
    timer =
        loop.mailbox()
            .loop()
            .schedule(
                Math.max(0, nanos - loop.nanos()),
                () -> {
                  timerNanos = DeliveryRange.NO_DEADLINE;
                  Invariant.present(state.window(), "window").expire(loop.nanos());
                  onChange();
                });
  }

  /// Unfinished records keep an unused share-partition loaded, because loading it again would
  /// restart their back-off.
  private void checkIdle() {
    idleCheck = loop.scheduleMs(IDLE_CHECK_MS, this::checkIdle);
    if (sessions == 0 && rangeCharge.amount() == 0 && !state.isWriting()) {
      close(Errors.FENCED_STATE_EPOCH);
    } else if (sessions == 0) {
      state.verify();
    }
  }

  /// Translates a final error of the coordinator into one after which clients fetch again.
  void onStateError(Errors error) {
    if (isClosed()) {
      return;
    }
    close(
        switch (error) {
          case FENCED_STATE_EPOCH -> error;
          case FENCED_LEADER_EPOCH -> Errors.NOT_LEADER_OR_FOLLOWER;
          // INVALID_REQUEST means that the group has no state for this partition.
          case INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
          default -> {
            LOG.warn("{}: the share state cannot be read or written: {}", this, error);
            yield Errors.UNKNOWN_SERVER_ERROR;
          }
        });
  }

  /// @param reason for waiting fetches; after [Errors#FENCED_STATE_EPOCH] they load the state again
  ///   instead
  public void close(Errors reason) {
    if (isClosed()) {
      return;
    }
    closeReason = reason;
    partition.unwatch(watcher);
    idleCheck.cancel();
    if (timer != null) {
      timer.cancel();
    }
    rangeCharge.close();
    if (state.window() instanceof DeliveryWindow window
        && window.order() instanceof KeyOrder order) {
      loop.handover().onClosed(key, order, loop.nanos());
    }
    onClosed.run();
    state.failWaiters(reason == Errors.FENCED_STATE_EPOCH ? Errors.INVALID_RECORD_STATE : reason);
    List.copyOf(waiting).forEach(Runnable::run);
  }

  public boolean isClosed() {
    return closeReason != Errors.NONE;
  }

  public Errors closeReason() {
    return closeReason;
  }

  /// Empty while the state is loading.
  public Optional<SharePartitionStatus> status() {
    String failure =
        state.isUnavailable() ? "the share coordinator is unavailable" : archiver.failure();
    long heldMs = heldOffset < 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(loop.nanos() - heldSinceNanos);
    return Optional.ofNullable(state.window())
        .map(window ->
            WindowStatus.of(
                key.groupId(),
                partition,
                window,
                heldMs,
                archiver.incompleteLetters(),
                failure,
                orderStatus(window)));
  }

  /// A backlog fills the read-ahead too, which does no harm while all workers are busy.
  private @Nullable KeyOrderStatus orderStatus(DeliveryWindow window) {
    return window.order() instanceof KeyOrder order
        ? order.status(acquirer.isAtLimit(order) && order.parallelism() < Math.max(1, sessions))
        : null;
  }

  private boolean isLeader() {
    return partition.isLeader() && partition.leaderEpoch() == leaderEpoch;
  }

  SharePartitionKey key() {
    return key;
  }

  Partition partition() {
    return partition;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  ShareSettings settings() {
    return settings.get();
  }

  @Override
  public String toString() {
    return "Share group " + key.groupId() + ", partition " + partition.topicPartition();
  }
}
