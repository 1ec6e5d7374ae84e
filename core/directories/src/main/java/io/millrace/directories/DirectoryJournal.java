package io.millrace.directories;

import io.millrace.log.PartitionLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.journal.Extent;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalFigures;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Group commit over all logs of one directory, through its [Journal].
///
/// A thread of its own copies what the waiting logs lack, syncs once, and ends their waits. What is
/// appended meanwhile is the next group, which [SyncPacing] may delay. Thread and file are made
/// with the first log that syncs. A log that the journal cannot take syncs its segment instead
/// (J8), and so does one that takes [BulkWrites].
///
/// When half of the ring is used, a worker syncs the segments behind it, and that part is trimmed.
final class DirectoryJournal {

  /// The journal takes one part in so many of the volume's free room, at most.
  private static final int SHARE_OF_ROOM = 16;

  private static final long NO_GAP = Long.MAX_VALUE;

  private final World world;
  private final LogDirectory directory;
  private final long wantedBytes;
  private final LogDirectories owner;
  private final FlushQueue flushes;
  private final AtomicLong claimIds = new AtomicLong();
  private final AtomicLong bypasses = new AtomicLong();

  private final Object guard = new Object();
  private final Set<LogEntry> waiting = new LinkedHashSet<>();
  private final Set<EventLoop> waking = new LinkedHashSet<>();
  private int requests;
  private boolean committing;

  /// When the journal was last woken, and how much later the next request came.
  private long wakeNanos;

  private long gapNanos = NO_GAP;
  private volatile @Nullable EventLoop loop;

  /// Held by each step of the loop, for all below. Only [#close] competes for it.
  private final Object steps = new Object();

  private volatile @Nullable Journal journal;
  private final List<Member> group = new ArrayList<>();
  private final Set<LogEntry> postponed = new LinkedHashSet<>();

  /// Logs with entries since the last trim began.
  private final Set<LogEntry> journaled = new LinkedHashSet<>();

  private final SyncPacing pacing = new SyncPacing();
  private final BulkWrites bulk = new BulkWrites();
  private @Nullable EarlyClaims earlyClaims;
  private int groupRequests;
  private boolean trimming;
  private boolean closed;

  /// What an earlier process left is in the segments.
  private volatile boolean replayed;

  // Written by the loop, read by anybody.
  private final AtomicLong syncs = new AtomicLong();
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final AtomicLong syncNanos = new AtomicLong();
  private volatile long usedBytes;

  /// @param extent null if the log is durable, or needs a flush
  private record Unsynced(boolean isDurable, @Nullable Extent extent, long logEndOffset) {}

  private record Member(LogEntry entry, LogOwner owner, Extent extent) {}

  DirectoryJournal(
      World world,
      LogDirectory directory,
      long wantedBytes,
      LogDirectories owner,
      FlushQueue flushes) {
    this.world = world;
    this.directory = directory;
    this.wantedBytes = wantedBytes;
    this.owner = owner;
    this.flushes = flushes;
  }

  /// Has all that was appended to a log made durable. Any thread; does not wait.
  void request(LogEntry entry) {
    if (journal == null) {
      begin();
      bypass(entry);
      return;
    }
    EventLoop caller;
    synchronized (guard) {
      waiting.add(entry);
      requests++;
      if (committing) {
        if (gapNanos == NO_GAP) {
          gapNanos = world.clock().nanos() - wakeNanos;
        }
        return;
      }
      caller = callingLoop();
      if (!waking.add(caller)) {
        return;
      }
    }
    // Behind what the caller's loop is reading now: all partitions of a request or of a follower's
    // fetch share the sync.
    caller.execute(() -> wake(caller));
  }

  /// The journal's own for a thread that serves no connections.
  private EventLoop callingLoop() {
    for (EventLoop candidate : world.loops()) {
      if (candidate.inLoop()) {
        return candidate;
      }
    }
    return Objects.requireNonNull(loop);
  }

  private void wake(EventLoop caller) {
    long nowNanos = world.clock().nanos();
    long previousGapNanos;
    synchronized (guard) {
      waking.remove(caller);
      if (committing || waiting.isEmpty()) {
        return;
      }
      committing = true;
      previousGapNanos = gapNanos;
      gapNanos = NO_GAP;
      wakeNanos = nowNanos;
    }
    post(() -> {
      pacing.onWake(nowNanos, previousGapNanos);
      commitWhenDue();
    });
  }

  /// Gives ids for new claims; null while there is no journal. Any thread.
  @Nullable LongSupplier claimIds() {
    return journal == null ? null : claimIds::incrementAndGet;
  }

  /// Trims a journal that is little used, or tries again to make one. Any thread.
  void onBackgroundFlush() {
    post(() -> {
      if (journal == null) {
        create();
      } else {
        beginTrim();
      }
    });
  }

  /// Overwrites the journal's copies of all records so far. Any thread; does not wait.
  void erase() {
    post(() -> {
      if (journal != null) {
        journal().requestWipe();
        beginTrim();
        wipe();
      }
    });
  }

  private void wipe() throws IOException {
    if (journal().wipe()) {
      post(this::wipe);
    }
  }

  /// The directory has failed: the file stays for the next start. Any thread.
  void onOffline() {
    if (loop != null) {
      loop.execute(this::close);
    }
  }

  /// All logs are open. The entries of the last process are voided before any log is used, since
  /// the deletion of its claim may not be durable. The new journal is ready before the broker
  /// serves. Blocks.
  void onLoaded() throws IOException {
    Journal.empty(world.disk(), directory.path());
    replayed = true;
    if (owner.entriesIn(directory).stream().anyMatch(it -> it.hosted.log().awaitsSyncs())) {
      startLoop();
      run(this::create);
    }
  }

  /// All logs that were opened are closed (J7). A node that stops during its start keeps the file.
  void delete() throws IOException {
    if (replayed) {
      world.disk().delete(directory.path().resolve(Journal.FILE));
    }
  }

  /// Nothing is written once this returns. Blocks.
  void close() {
    synchronized (steps) {
      closed = true;
      if (journal != null) {
        journal.close();
        journal = null;
      }
    }
  }

  JournalFigures figures() {
    Journal open = journal;
    return new JournalFigures(
        syncs.get(),
        entries.get(),
        writtenBytes.get(),
        syncNanos.get(),
        bypasses.get(),
        usedBytes,
        open == null ? 0 : open.ringBytes());
  }

  /// Has the log flushed soon, so that the journal takes its first write. Any thread.
  void claimEarly(TopicPartition partition) {
    begin();
    post(() -> {
      if (earlyClaims == null) {
        earlyClaims = new EarlyClaims(Objects.requireNonNull(loop), flushes);
      }
      earlyClaims.add(partition);
    });
  }

  /// Has the journal created, unless that was asked before. Any thread; does not wait.
  private void begin() {
    if (startLoop()) {
      post(this::create);
    }
  }

  private boolean startLoop() {
    synchronized (guard) {
      if (loop != null) {
        return false;
      }
      loop = world.dedicatedLoop("journal-" + owner.directories().indexOf(directory));
      return true;
    }
  }

  private void bypass(LogEntry entry) {
    bypasses.incrementAndGet();
    flushes.request(entry.hosted.partition());
  }

  private void post(LogDirectories.DiskStep step) {
    if (loop != null) {
      loop.execute(() -> run(step));
    }
  }

  /// J5: an I/O error takes the directory offline, and no step follows.
  private void run(LogDirectories.DiskStep step) {
    try {
      synchronized (steps) {
        if (!closed && directory.isOnline()) {
          step.run();
        }
      }
    } catch (IOException e) {
      owner.fail(directory, e);
    }
  }

  private Journal journal() {
    return Objects.requireNonNull(journal);
  }

  private void create() throws IOException {
    long bytes = Math.min(wantedBytes, world.disk().usableBytes(directory.path()) / SHARE_OF_ROOM);
    if (journal == null && bytes >= Journal.MIN_BYTES) {
      UUID random = world.entropy().uuid();
      claimIds.set(random.getMostSignificantBits());
      journal =
          Journal.create(world.disk(), directory.path(), random.getLeastSignificantBits(), bytes);
    } else if (journal == null) {
      Journal.createWithoutRing(world.disk(), directory.path());
    }
  }

  private void commitWhenDue() throws IOException {
    long delayNanos = postponed.isEmpty() ? pacing.delayNanos(world.clock().nanos()) : 0;
    if (delayNanos > 0) {
      Objects.requireNonNull(loop).schedule(delayNanos, () -> run(this::commit));
    } else {
      commit();
    }
  }

  private void commit() throws IOException {
    for (LogEntry entry : takeWaiting()) {
      try {
        if (!journal().takesMore()) {
          postponed.add(entry);
        } else if (!add(entry)) {
          bypass(entry);
        }
      } catch (ShortageException e) {
        bypass(entry);
      }
    }
    if (!group.isEmpty()) {
      sync();
    }
    // A step of its own, so that the simulator lets the world go on while the device works.
    post(this::acknowledge);
  }

  /// Those first that the last group had no room for.
  private List<LogEntry> takeWaiting() {
    List<LogEntry> taken;
    synchronized (guard) {
      taken = new ArrayList<>(waiting);
      waiting.clear();
      groupRequests = requests;
      requests = 0;
    }
    if (!postponed.isEmpty()) {
      postponed.addAll(taken);
      taken = new ArrayList<>(postponed);
      postponed.clear();
    }
    return taken;
  }

  /// @return false where the log has to sync its segment
  private boolean add(LogEntry entry) throws IOException {
    LogOwner guardian = entry.owner;
    if (guardian == null) {
      return false;
    }
    Unsynced unsynced = guardian.compute(log -> unsyncedOf(entry, log));
    if (unsynced == null || unsynced.extent == null) {
      return unsynced != null && unsynced.isDurable;
    }
    Extent extent = unsynced.extent;
    try {
      boolean fewFlushes = flushes.isShort(entry.hosted.partition());
      if (bulk.bypassesJournal(extent.length(), fewFlushes, world.clock().nanos())
          || !journal().add(extent)) {
        return false;
      }
    } finally {
      extent.file().release();
    }
    group.add(new Member(entry, guardian, extent));
    journaled.add(entry);
    if (extent.endOffset() < unsynced.logEndOffset) {
      // The rest is in the next segment.
      postponed.add(entry);
    }
    return true;
  }

  /// Under the log's guard.
  private static Unsynced unsyncedOf(LogEntry entry, PartitionLog log) throws IOException {
    boolean durable = log.durableEnd() == log.logEndOffset();
    Extent extent = durable || entry.moving ? null : log.flusher().unjournaled();
    return new Unsynced(durable, extent, log.logEndOffset());
  }

  private void sync() throws IOException {
    long begun = world.clock().nanos();
    try {
      int bytes = journal().commit();
      writtenBytes.addAndGet(bytes);
      pacing.onSync(begun, world.clock().nanos(), Math.max(groupRequests, group.size()), bytes);
      directory.setAwaitsBursts(pacing.awaitsBursts());
    } catch (ShortageException e) {
      group.forEach(member -> bypass(member.entry()));
      group.clear();
      return;
    }
    syncNanos.addAndGet(world.clock().nanos() - begun);
    syncs.incrementAndGet();
    entries.addAndGet(group.size());
    usedBytes = journal().usedBytes();
  }

  private void acknowledge() throws IOException {
    for (Member member : group) {
      member.owner().makeDurable(log -> log.flusher().onJournaled(member.extent()));
    }
    // A busy directory keeps its timer, so that the next append need not wake this thread.
    boolean expectsMore = !group.isEmpty() && pacing.isBusy();
    group.clear();
    if (usedBytes >= journal().ringBytes() / 2) {
      beginTrim();
    }
    synchronized (guard) {
      committing = expectsMore || !waiting.isEmpty() || !postponed.isEmpty();
      if (!committing) {
        return;
      }
    }
    commitWhenDue();
  }

  private void beginTrim() {
    if (trimming || usedBytes == 0) {
      return;
    }
    trimming = true;
    Journal.Mark mark = journal().mark();
    FlushRound round =
        new FlushRound(
            world,
            owner,
            directory,
            journaled,
            _ -> false,
            missed -> post(() -> endTrim(mark, missed)));
    int files = journaled.size();
    journaled.clear();
    owner.workers(directory).execute(() -> round.run(files));
  }

  /// @param missed logs that could not be synced just now; the next trim tries again (J4)
  private void endTrim(Journal.Mark mark, List<LogEntry> missed) throws IOException {
    trimming = false;
    journaled.addAll(missed);
    if (missed.isEmpty()) {
      journal().trim(mark);
      usedBytes = journal().usedBytes();
      wipe();
    }
  }
}
