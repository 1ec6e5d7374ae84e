package io.millrace.sharing.window;

import io.millrace.admin.report.KeyOrderStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.server.share.fetch.RecordState;
import org.jspecify.annotations.Nullable;

/// Selects the offsets that a window with `share.order=key` may deliver. It is rebuilt from the log
/// and the stored ranges.
///
/// Invariants, for each key:
/// 1. A record is ready only when all earlier ones are finished, and that is stored.
/// 2. So at most one record is locked.
/// 3. If a lock is lost before its deadline, the record's successor waits for that deadline.
///
/// A chain is always in one of these places, and [#advance] moves it on:
///
/// ```
///  heads     --its first record is finished--> unwritten
///  unwritten --a write begins----------------> writing
///  writing   --the write is committed--------> heads, parked, or removed if it is empty
///  parked    --its hold ends-----------------> heads, or removed
/// ```
public final class KeyOrder {
  /// Bounds the unfinished records that are read ahead. The window has at most twice as many
  /// ranges, which still fit into one batch of the state topic.
  public static final int MAX_RECORDS = 1 << 17;

  /// Keys are read ahead while fewer records are ready.
  private static final int WANTED_READY = 500;

  private static final int RECORD_BYTES = 16;
  private static final int CHAIN_BYTES = 320;
  private static final int ENTRY_BYTES = 96;

  /// Stands for all records of unreadable batches.
  private static final byte[] UNREADABLE_KEY = {0};

  private final DeliveryWindow window;
  private final RangeMap ranges;
  private final KeyHolds holds = new KeyHolds();
  private final Map<Long, KeyChain> byKey = new LinkedHashMap<>();
  private final TreeMap<Long, KeyChain> heads = new TreeMap<>();
  private final TreeSet<Long> ready = new TreeSet<>();
  private final UndeliverableOffsets undeliverable;
  private List<KeyChain> unwritten = new ArrayList<>();
  private List<KeyChain> writing = new ArrayList<>();

  // A removed record may have any key, and another replica may still have it.
  private boolean removalUnwritten;
  private boolean removalWriting;

  /// Whether the window's records must finish or lose their locks before keys are read.
  private boolean draining;

  private boolean behindUnreadable;
  private long readEnd;
  private long recordsRead;
  private int records;

  /// @param draining whether the window has delivered records without an order
  KeyOrder(DeliveryWindow window, boolean draining) {
    this.window = window;
    this.ranges = window.ranges();
    this.undeliverable = new UndeliverableOffsets(window);
    this.draining = draining;
  }

  /// @param heldKeys as they were stored
  public void assume(LostLocks locks, BitSet heldKeys) {
    holds.assume(locks, heldKeys);
  }

  public boolean wantsKeys() {
    draining = draining && (ranges.count(RecordState.ACQUIRED) > 0 || !window.isStored());
    behindUnreadable = behindUnreadable && !byKey.isEmpty();
    return !draining && !behindUnreadable && ready.size() < WANTED_READY;
  }

  /// The first unfinished offset whose key is unknown.
  public long nextUnread() {
    long offset = Math.max(readEnd, ranges.start());
    return ranges.at(offset).isFinished() ? ranges.at(offset).last() + 1 : offset;
  }

  /// @param entries ascending from [#nextUnread]; compaction has removed the offsets between them
  /// @param end the offset after those that were read
  public void add(List<LogEntry> entries, long end) {
    for (LogEntry entry : entries) {
      skipRemoved(entry.first());
      switch (entry) {
        case LogEntry.Key key -> add(key);
        case LogEntry.Undeliverable offsets -> undeliverable.add(offsets);
      }
      readEnd = entry.last() + 1;
    }
    skipRemoved(end);
  }

  private void skipRemoved(long end) {
    if (end > readEnd) {
      window.skip(readEnd, end - 1);
      readEnd = end;
    }
  }

  /// A record of an unreadable batch may have any key, so it is delivered when it is the first, and
  /// alone. Returns false until then.
  public boolean addUnreadable() {
    if (records > 0 || nextDeadlineNanos() != DeliveryRange.NO_DEADLINE) {
      return false;
    }
    long offset = nextUnread();
    add(List.of(LogEntry.Key.of(offset, UNREADABLE_KEY)), offset + 1);
    behindUnreadable = true;
    return true;
  }

  private void add(LogEntry.Key key) {
    if (ranges.isFinished(key.first())) {
      return;
    }
    records++;
    recordsRead++;
    if (key.prefix() != null && byKey.get(key.hash()) instanceof KeyChain known) {
      known.add(key.first());
      return;
    }
    KeyChain chain = new KeyChain(key);
    chain.add(key.first());
    if (chain.hasKey()) {
      byKey.put(chain.hash, chain);
      holds.onNewKey(chain, recordsRead <= 2 * MAX_RECORDS);
    }
    advance(chain);
  }

  private void advance(KeyChain chain) {
    if (removalUnwritten || removalWriting) {
      (removalUnwritten ? unwritten : writing).add(chain);
      return;
    }
    while (chain.size() > 0 && ranges.isFinished(chain.first())) {
      holds.onFinished(chain);
      chain.removeFirst();
      records--;
    }
    if (chain.held) {
      chain.parked = true;
    } else if (chain.size() == 0) {
      byKey.remove(chain.hash, chain);
    } else {
      heads.put(chain.first(), chain);
      if (ranges.at(chain.first()).isDeliverable()) {
        ready.add(chain.first());
      }
    }
  }

  /// The range has taken this state.
  void onTransition(DeliveryRange range) {
    var affected = heads.subMap(range.first(), true, range.last(), true);
    for (Long head : affected.keySet()) {
      if (range.isDeliverable()) {
        ready.add(head);
      } else {
        ready.remove(head);
      }
    }
    if (range.isFinished()) {
      while (!affected.isEmpty()) {
        awaitCommit(affected.pollFirstEntry().getValue());
      }
      undeliverable.onFinished(range);
    }
  }

  private void awaitCommit(KeyChain chain) {
    holds.onFinished(chain);
    unwritten.add(chain);
  }

  /// Retention or compaction has finished offsets.
  void onRemoval() {
    removalUnwritten = true;
  }

  void onLockLost(DeliveryRange lock) {
    if (draining) {
      holds.assume(new LostLocks(lock.deadlineNanos(), lock.last() + 1, null), new BitSet());
    }
    heads.subMap(lock.first(), true, lock.last(), true).values().stream()
        .filter(KeyChain::hasKey)
        .forEach(chain -> holds.onLockLost(chain, lock.deadlineNanos()));
  }

  void onWrite() {
    writing.addAll(unwritten);
    unwritten = new ArrayList<>();
    removalWriting = removalUnwritten;
    removalUnwritten = false;
  }

  void onStored() {
    List<KeyChain> stored = writing;
    writing = new ArrayList<>();
    removalWriting = false;
    stored.forEach(this::advance);
  }

  void expire(long nowNanos) {
    holds.expire(nowNanos).forEach(this::advance);
  }

  /// To be called after each change of the window.
  public void skipUndeliverable() {
    undeliverable.skipPassed();
  }

  public long nextDeadlineNanos() {
    return holds.nextDeadlineNanos();
  }

  /// The first ready offset from `from` on, or -1.
  long nextReady(long from) {
    return ready.ceiling(from) instanceof Long offset ? offset : -1;
  }

  /// The number of consecutive ready offsets from `first` on, up to `max`.
  long readyRun(long first, long max) {
    long run = 0;
    for (long offset : ready.tailSet(first)) {
      if (run == max || offset != first + run) {
        break;
      }
      run++;
    }
    return run;
  }

  /// The number of records that workers have, or can have after the next commit.
  public long parallelism() {
    return ready.size() + ranges.count(RecordState.ACQUIRED) + unwritten.size() + writing.size();
  }

  /// The unfinished records that have been read ahead.
  public int records() {
    return records;
  }

  public long heapBytes() {
    return (long) records * RECORD_BYTES
        + (long) Math.max(byKey.size(), heads.size()) * CHAIN_BYTES
        + (long) undeliverable.size() * ENTRY_BYTES;
  }

  /// To be stored with each write. The caller must not change it.
  public BitSet heldKeys() {
    return holds.heldKeys();
  }

  /// Gives up all locks, and returns what the next window must assume; null for nothing.
  public @Nullable LostLocks close() {
    ranges.byDeadline().stream()
        .filter(range -> range.state() == RecordState.ACQUIRED)
        .forEach(this::onLockLost);
    return holds.all(ranges.end());
  }

  /// Visits each key, so it is not for the path of a fetch.
  public KeyOrderStatus status(boolean limitReached) {
    long waiting = 0;
    long held = 0;
    KeyChain longest = null;
    for (KeyChain chain : byKey.values()) {
      waiting += waiting(chain);
      held += chain.held ? 1 : 0;
      if (waiting(chain) > (longest == null ? 0 : waiting(longest))) {
        longest = chain;
      }
    }
    return new KeyOrderStatus(
        waiting, held, limitReached, longest == null ? null : blocker(longest));
  }

  private static int waiting(KeyChain chain) {
    return chain.parked ? chain.size() : Math.max(0, chain.size() - 1);
  }

  private KeyOrderStatus.Blocker blocker(KeyChain chain) {
    long offset = chain.first();
    // Until its acknowledgement is stored, a record counts as locked.
    DeliveryRange range =
        ranges.isFinished(offset)
            ? DeliveryRange.of(offset, offset, RecordState.ACQUIRED, 1)
            : ranges.at(offset);
    return new KeyOrderStatus.Blocker(
        chain.name(),
        offset,
        chain.parked ? "held" : range.stateName(),
        range.deliveries(),
        waiting(chain));
  }
}
