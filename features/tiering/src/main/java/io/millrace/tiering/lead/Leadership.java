package io.millrace.tiering.lead;

import io.millrace.log.hosted.Impairment;
import io.millrace.runtime.Backoff;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.PartitionTier;
import io.millrace.tiering.host.TieringSettings;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.EmptyStoreException;
import io.millrace.tiering.store.NotOwnerException;
import io.millrace.tiering.store.StoreMetadata;
import io.millrace.trash.TrashRules;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the duties of a partition's leader, one task at a time and each duty in its turn. A duty
/// that fails pauses alone: a store that refuses deletions still gets uploads.
public final class Leadership {

  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  private final Reign reign;
  private final Turns turns;

  private final Gaps gaps;
  private final Manifests manifests;
  private final StoreAudit audit;
  private final StoreMetadata store;
  private final Compactions compactions;
  private final ArrayDeque<Slot> slots = new ArrayDeque<>();
  private boolean busy;
  private boolean holdsTurn;
  private boolean ownerCheckDue;
  private @Nullable IOException lastRefusal;

  /// A duty, and how it has fared.
  private static final class Slot {
    final String name;
    final Duty duty;
    int failures;
    String lastFailure = "";
    boolean pausing;

    Slot(String name, Duty duty) {
      this.name = name;
      this.duty = duty;
    }
  }

  /// @param turns shared by the tasks of all partitions
  /// @param compacting shared by their compactions
  public Leadership(
      Reign reign,
      RemoteCache cache,
      Turns turns,
      Turns compacting,
      LeaderCheck leader,
      TrashRules trash) {
    this.reign = reign;
    this.turns = turns;

    this.gaps = new Gaps(reign, TrashDownload.saver(reign, leader));
    this.compactions = new Compactions(reign, cache, compacting, this::look);
    this.manifests = new Manifests(reign, gaps, leader);
    this.audit = new StoreAudit(reign, gaps, manifests);
    this.store = reign.host().store().metadata();
    slots.add(new Slot("find its remote segments", gaps));
    if (!store.isReadOnly()) {
      Copies copies = new Copies(reign);
      var garbage = new LiveCollection(reign, manifests, copies, trash);
      slots.add(new Slot("write its manifest", manifests));
      slots.add(
          new Slot(
              "copy a segment to remote storage",
              view -> gaps.isManifestDivergent() ? null : copies.decide(view)));
      slots.add(new Slot("store a compacted segment", compactions));
      slots.add(new Slot("delete remote segments", garbage::decideSegments));
      slots.add(new Slot("delete orphaned objects", garbage::decideOrphans));
    }
    slots.add(new Slot("list its remote segments", audit));
  }

  public Reign reign() {
    return reign;
  }

  /// Whether a task is under way, or waits for its turn.
  public boolean isBusy() {
    return busy;
  }

  /// What has failed in its last attempt, and why. Null where no duty has.
  public @Nullable String failure() {
    return slots.stream()
        .filter(slot -> slot.failures > 0)
        .max(Comparator.comparingInt(slot -> slot.failures))
        .map(slot -> "cannot " + slot.name + ": " + slot.lastFailure)
        .orElse(null);
  }

  /// Why some remote records cannot be read; null if no reason is known.
  public @Nullable String unreadable(TierView view) {
    if (lastRefusal instanceof EmptyStoreException empty && hasRemoteRecords(view)) {
      return "cannot read a remote segment: " + empty.getMessage();
    }
    if (gaps.isSaving()) {
      return failure() instanceof String cause
          ? cause
          : "is saving undone records in the trash; wait for that";
    }
    if (view.missing() == 0) {
      return audit.problem(view);
    }
    return "cannot read "
        + view.missing()
        + " offsets below "
        + ReplicaSearch.Gap.lastOf(view).to()
        + ", which have no remote segment"
        + (failure() instanceof String cause ? ". It " + cause : "");
  }

  /// Applies retention. It needs no store, so it does not wait for one that hangs.
  public void expire() {
    TierView view = reign.view();
    if (view != null) {
      Expiry.apply(view, reign.host().expiryMs());
    }
  }

  /// Begins what there is to do.
  public void look() {
    TierView view = yieldIfStalled() ? null : reign.view();
    if (view == null) {
      return;
    }
    if (mayCompact(view)) {
      compactions.maybeBegin(view);
    }
    if (!busy && (ownerCheckDue || slots.stream().anyMatch(slot -> decide(slot, view) != null))) {
      busy = true;
      turns.take(this::checkOwner);
    }
  }

  /// Reads the owner record even if no task is due.
  public void recheckOwner() {
    ownerCheckDue = true;
    look();
  }

  /// The manifest stays within one pass of the catalog. Otherwise a recovery could join a value
  /// from the manifest with a segment that has already dropped the value's tombstone.
  private boolean mayCompact(TierView view) {
    // The trash cannot keep what remote compaction replaces.
    return view.config().compact()
        && Boolean.FALSE.equals(
            TierView.ask(
                view.partition(),
                _ -> view.partition().tierable().removalListener().isCompactionChanged()))
        && !store.isReadOnly()
        && gaps.isReconciled()
        && view.segments().all().stream()
            .filter(RemoteSegment::isDiscarded)
            .allMatch(manifests.obsolete(view));
  }

  /// Precedes every task, so a takeover stops this leader after the task that is under way.
  private void checkOwner() {
    holdsTurn = true;
    ownerCheckDue = false;
    if (store.isReadOnly() || !reign.lasts()) {
      beginNext(null);
    } else if (!(reign.view() instanceof TierView view) || hasRemoteRecords(view)) {
      claim(true);
    } else if (!view.uncopied().isEmpty() && reign.catalog().hasLiveSegments()) {
      // Before a first upload, only the segments of other partitions reveal a bare mount point.
      store.checkHasSegments(reign.host().control().then(_ -> claim(false), this::beginNext));
    } else {
      claim(false);
    }
  }

  private void claim(boolean hasRemoteRecords) {
    store.claim(
        reign.partition().id(),
        reign.host().settings().clusterId(),
        reign.leaderEpoch(),
        hasRemoteRecords,
        reign.host().control().then(_ -> onClaimed(), this::onClaimFailed));
  }

  private void onClaimed() {
    new PartitionTier(reign.partition()).setTakenOver(false);
    beginNext(null);
  }

  /// An unavailable store neither stops producers nor admits them again.
  private void onClaimFailed(IOException failure) {
    if (failure instanceof NotOwnerException refusal && refusal.isTakenOver()) {
      new PartitionTier(reign.partition()).setTakenOver(true);
      // Makes a task due, whose failure is reported and repeats the check.
      gaps.invalidate();
    }
    beginNext(failure);
  }

  /// A gap alone counts only if the catalog may have lost its segments; see [Gaps].
  private boolean hasRemoteRecords(TierView view) {
    return view.log().logStartOffset() < view.copiedBelow()
        && !(view.chain().links().isEmpty() && reign.catalog().isOriginal(view.partition().id()));
  }

  /// The leader epoch is over. A task under way comes to its end.
  public void close() {
    yieldIfStalled();
    compactions.close();
  }

  private Duty.@Nullable Task decide(Slot slot, TierView view) {
    if (slot.pausing || !(slot.duty.equals(gaps) || gaps.isReconciled())) {
      return null;
    }
    Duty.Task task = slot.duty.decide(view);
    if (task == null) {
      slot.failures = 0;
    }
    return task;
  }

  /// @param refusal why ownership is not confirmed; the next task then fails without starting
  private void beginNext(@Nullable IOException refusal) {
    lastRefusal = refusal;
    TierView view = reign.view();
    for (int i = 0; view != null && i < slots.size(); i++) {
      Slot slot = slots.remove();
      slots.add(slot);
      Duty.Task task = decide(slot, view);
      if (task != null && refusal != null) {
        onFailed(slot, refusal);
        return;
      }
      if (task != null) {
        task.begin(
            reign.host().control().then(_ -> onDone(slot), failure -> onFailed(slot, failure)));
        return;
      }
    }
    endTurn();
  }

  private void onDone(Slot slot) {
    slot.failures = 0;
    endTurn();
  }

  private void onFailed(Slot slot, IOException failure) {
    TieringSettings settings = reign.host().settings();
    long pauseMs =
        new Backoff(settings.firstBackoffMs(), settings.longestBackoffMs()).delayMs(slot.failures);
    // Ever more seldom: thousands of partitions fail with their store.
    if (Integer.bitCount(++slot.failures) == 1 && reign.lasts()) {
      LOG.warn(
          "{} cannot {} (attempt {}): {}",
          reign.partition().topicPartition(),
          slot.name,
          slot.failures,
          failure.getMessage());
    }
    slot.lastFailure = String.valueOf(failure.getMessage());
    slot.pausing = true;
    if (failure instanceof NotOwnerException || failure instanceof EmptyStoreException) {
      gaps.invalidate();
    }
    if (!gaps.isReconciled()) {
      // A result that cannot be stored would block the compaction of all other partitions.
      compactions.close();
    }
    reign
        .host()
        .control()
        .after(
            pauseMs,
            () -> {
              slot.pausing = false;
              look();
            });
    endTurn();
  }

  private void endTurn() {
    busy = false;
    releaseTurn();
    look();
  }

  private void releaseTurn() {
    if (holdsTurn) {
      holdsTurn = false;
      turns.giveBack();
    }
  }

  /// A task that waits for a hanging disk must not delay the uploads of other disks.
  private boolean yieldIfStalled() {
    boolean stalled = reign.partition().hosted().directory().has(Impairment.STALLED);
    if (stalled) {
      releaseTurn();
    }
    return stalled;
  }
}
