package io.millrace.tiering.catalog;

import static java.util.function.Predicate.not;

import io.millrace.log.history.Comparison;
import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Decision.Keep;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Policy;
import io.millrace.log.history.Role;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.StoreMetadata;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the segments to a partition's catalog that the store has and the catalog has lost.
///
/// ```
///  read the manifest --> confirm the catalog --> compare lost segments with the log
///    --> save undone records --> read and compare pending copies --> write the difference
/// ```
///
/// An interrupted recovery can be repeated. Runs once, on the control lane.
public final class CatalogRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(CatalogRecovery.class);

  /// What the store says about offsets that still have no live segment.
  ///
  /// @param deletedBelow the manifest's log start; 0 without a manifest
  /// @param vanished listed segments that are neither in the catalog nor in the store
  /// @param divergentEpoch the leader epoch of a manifest that may list records which the log
  ///   lacks, or -1
  /// @param undonePending pending copies with records that the log lacks
  public record Result(
      int generation,
      boolean hasManifest,
      boolean isLatestManifestDamaged,
      int divergentEpoch,
      long deletedBelow,
      List<RemoteLogSegmentMetadata> vanished,
      List<RemoteLogSegmentMetadata> undonePending) {}

  private final TierHost host;
  private final StoreMetadata store;
  private final Catalog catalog;
  private final TopicIdPartition partition;
  private final int leaderEpoch;
  private final int generation;
  private final LocalLog log;
  private final Completion<Result> then;

  private StoredSegments stored;
  private int damagedEpoch = -1;

  /// Below this offset the manifest has the history of the log.
  private long commonEnd = Long.MAX_VALUE;

  /// Unless it is to continue, the listed segments from there on stay out of the catalog.
  private Decision decision = Keep.CONTINUE;

  /// Lost segments are restored only for offsets below this one.
  private long neededBelow = Long.MAX_VALUE;

  private List<RemoteLogSegmentMetadata> pending = List.of();

  public CatalogRecovery(
      TierHost host,
      Catalog catalog,
      TopicIdPartition partition,
      int leaderEpoch,
      LocalLog log,
      Completion<Result> then) {
    this.host = host;
    this.store = host.store().metadata();
    this.catalog = catalog;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.generation = catalog.generation(partition);
    this.log = log;
    this.then = then;
    this.stored = new StoredSegments(Optional.empty(), log, leaderEpoch, Long.MAX_VALUE);
  }

  public void begin() {
    store.readManifest(
        partition,
        step((found, _) -> {
          stored = new StoredSegments(found.intact(), log, leaderEpoch, Long.MAX_VALUE);
          damagedEpoch = found.damagedEpoch();
          catalog.confirm(partition, step((_, plan) -> saveTruncated(plan)));
        }));
  }

  private void saveTruncated(RecoveryPlan plan) {
    var undone = new UndoneRecords(store, plan.catalog(), log);
    undone
        .saveTruncated()
        .flatMap(affected -> undone.saveUnresolved().map(_ -> affected))
        .start(step((affected, now) -> markUncompacted(affected, now, this::compareListed)));
  }

  /// Keeps the next leader from saving the same records again.
  private void markUncompacted(
      List<RemoteSegment> segments, RecoveryPlan plan, Consumer<RecoveryPlan> next) {
    write(segments.stream().map(each -> Change.of(host, each, each.state())).toList(), plan, next);
  }

  private void compareListed(RecoveryPlan plan) {
    long known = plan.lastLiveStart();
    log.comparer()
        .compare(
            plan.lost().stream().filter(each -> each.endOffset() >= known).toList(),
            step((byRecords, now) -> {
              commonEnd = Math.max(known, byRecords.verifiedEnd());
              stored = stored.comparedByEpochs(now);
              long rewritten = stored.rewrittenFrom();
              decide(
                  rewritten < Long.MAX_VALUE ? Diverged.byEpochs(rewritten) : byRecords,
                  now.catalog());
            }));
  }

  private void decide(Comparison comparison, PartitionSegments segments) {
    decision =
        Policy.decide(
            Role.TIERING, comparison, Facts.ofCommitted(log.logStartOffset(), Long.MAX_VALUE));
    if (isUnverified()) {
      LOG.warn(
          "The remote segments of {} {} its log from offset {} on. The local records are kept, and those segments stay in the store",
          partition.topicPartition(),
          decision == Keep.COPY ? "cannot be compared with" : "do not match",
          comparison.verifiedEnd());
    }
    boolean mayMissDeletions = damagedEpoch >= 0 || stored.deletedBelow() > log.logStartOffset();
    if (isUnverified() || (mayMissDeletions && !log.isEmpty())) {
      findDeletedCopies(segments);
    } else {
      findExisting(plan(segments));
    }
  }

  private boolean isUnverified() {
    return decision != Keep.CONTINUE;
  }

  /// Compaction may have merged live segments into one that is not restored. Copies of local
  /// records must then be uploaded again before local retention relies on them.
  ///
  /// A lost segment may also lack values that only undone records have replaced. It is therefore
  /// restored only if neither the disk nor the catalog's own segments have its offsets.
  private void findDeletedCopies(PartitionSegments segments) {
    // The predecessor of a damaged manifest may list deleted segments.
    var current =
        new RecoveryPlan(segments, damagedEpoch < 0 ? stored.listed() : List.of(), log.epochs());
    List<RemoteLogSegmentMetadata> unlisted = current.unlisted(log.logStartOffset());
    store.complete(
        unlisted,
        step((complete, now) -> {
          List<RemoteLogSegmentMetadata> deleted =
              unlisted.stream().filter(not(Set.copyOf(complete)::contains)).toList();
          long expiredEnd = stored.expiredEnd(deleted);
          List<RemoteLogSegmentMetadata> remoteOnly =
              deleted.stream()
                  .filter(each -> !stored.isLocal(each) && each.endOffset() >= expiredEnd)
                  .toList();
          if (isUnverified() && stored.isCompacted()) {
            neededBelow =
                remoteOnly.isEmpty() && stored.hasRemoteOffsets(now) ? 0 : log.localStartOffset();
          }
          write(
              Stream.concat(
                      unlisted.stream().filter(each -> each.endOffset() < expiredEnd),
                      deleted.stream().filter(stored::isLocal))
                  .distinct()
                  .map(this::discard)
                  .toList(),
              plan(now.catalog()),
              next -> requireReplacements(remoteOnly, next));
        }));
  }

  /// A damaged manifest may be the only list of the replacements, and be readable later.
  private void requireReplacements(List<RemoteLogSegmentMetadata> deleted, RecoveryPlan plan) {
    if (damagedEpoch < 0) {
      write(shorten(deleted), plan, this::findExisting);
      return;
    }
    store.complete(
        plan.lost(),
        step((complete, now) -> {
          if (Set.copyOf(now.outdated(complete, List.of(), log.logStartOffset()))
              .containsAll(deleted)) {
            findExisting(now);
          } else {
            then.onFailed(
                new IOException(
                    "the store lacks segments, and its latest manifest is damaged. Put the objects back, or give the offsets up with millrace topic trim"));
          }
        }));
  }

  /// A deleted segment that spans the divergence would hide the stored records below it.
  private List<Change> shorten(List<RemoteLogSegmentMetadata> deleted) {
    return deleted.stream()
        .filter(stored::spansDivergence)
        .map(each -> RemoteSegment.of(partition, each, 0))
        .flatMap(
            each -> Change.replacing(host, each, each.remainder(stored.rewrittenFrom())).stream())
        .toList();
  }

  /// The manifest may have been outdated, so only segments that still exist are restored.
  private void findExisting(RecoveryPlan plan) {
    store.existing(plan.lost(), step(this::saveUndone));
  }

  private void saveUndone(List<RemoteLogSegmentMetadata> existing, RecoveryPlan plan) {
    if (existing.isEmpty() || !stored.isCompacted() || store.isReadOnly()) {
      findPending(existing);
      return;
    }
    // Matching records may belong to a transaction whose commit was undone.
    long from =
        decision == Keep.EXCLUDE || (isUnverified() && stored.mayHaveCompactedLocalOffsets())
            ? Math.max(plan.lastLiveStart(), log.localStartOffset())
            : Long.MAX_VALUE;
    PartitionManifest listed = stored.undoneFrom(from, plan);
    var undone = new UndoneRecords(store, plan.catalog(), log);
    // A catalog that lacks the remote offsets cannot show whether they were compacted since.
    boolean mayMissCompaction =
        !plan.outdated(existing, List.of(), log.logStartOffset()).isEmpty()
            || (!log.isEmpty() && !stored.hasRemoteOffsets(plan));
    // In this order, a list whose upload was interrupted is written again before it is read.
    undone
        .saveListed(listed)
        .flatMap(done ->
            mayMissCompaction ? undone.saveEarlier(!listed.segments().isEmpty()) : Call.of(done))
        .start(step((_, _) -> findPending(existing)));
  }

  private void findPending(List<RemoteLogSegmentMetadata> existing) {
    store.readPending(
        partition,
        step((found, plan) -> {
          pending = found;
          if (existing.isEmpty() && stored.hasRemoteOffsets(plan)) {
            finish(plan);
          } else {
            comparePending(
                existing,
                plan.continuation(
                    stored.usable(found, plan), stored.startOffset(), log.localStartOffset()),
                plan);
          }
        }));
  }

  private void comparePending(
      List<RemoteLogSegmentMetadata> existing,
      List<RemoteLogSegmentMetadata> copies,
      RecoveryPlan plan) {
    log.comparer()
        .compare(
            copies.stream().filter(plan::isLost).toList(),
            step((found, now) ->
                restore(
                    existing,
                    now.limitedTo(copies, log.logStartOffset(), found.verifiedEnd()),
                    now)));
  }

  /// Outdated segments are discarded first: after an interruption, the next attempt must still find
  /// listed segments lost.
  private void restore(
      List<RemoteLogSegmentMetadata> existing,
      List<RemoteLogSegmentMetadata> copies,
      RecoveryPlan plan) {
    List<Change> changes = new ArrayList<>();
    plan.outdated(existing, copies, log.logStartOffset())
        .forEach(each -> changes.add(discard(each)));
    changes.addAll(
        announce(Stream.concat(copies.stream().filter(plan::isLost), existing.stream()).toList()));
    plan.replacedBy(copies, log.logStartOffset()).stream()
        .filter(each -> !plan.isLost(each) || existing.contains(each))
        .forEach(each -> changes.add(discard(each)));
    write(changes, plan, isUnverified() ? this::finishDivergent : this::finish);
  }

  /// A restored segment with undone records looks like the result of an unclean election.
  private void finishDivergent(RecoveryPlan plan) {
    markUncompacted(new UndoneRecords(store, plan.catalog(), log).affected(), plan, this::finish);
  }

  private Change discard(RemoteLogSegmentMetadata segment) {
    return Change.discarding(host, RemoteSegment.of(partition, segment, 0));
  }

  /// Trimmed segments return even if the trash no longer needs them, so that they are deleted.
  private void finish(RecoveryPlan plan) {
    store.complete(
        stored.trimmed(pending, plan),
        step((trimmed, now) -> write(announce(trimmed), now, this::markDiverged)));
  }

  /// The listed segments that stay out of the catalog would otherwise be collected as orphans.
  private void markDiverged(RecoveryPlan plan) {
    boolean later = stored.manifest().filter(it -> it.leaderEpoch() > leaderEpoch).isPresent();
    if ((isUnverified() || (later && leaderEpoch >= 0))
        && !store.isReadOnly()
        && stored.listed().stream().anyMatch(plan::isLost)) {
      store.markDiverged(partition, step((_, now) -> findUndonePending(now)));
    } else {
      findUndonePending(plan);
    }
  }

  /// A later recovery could restore an undone upload for offsets that have left the disk.
  private void findUndonePending(RecoveryPlan plan) {
    List<RemoteLogSegmentMetadata> unknown =
        pending.stream()
            .filter(plan::isUnknown)
            .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::endOffset))
            .toList();
    log.comparer()
        .compare(
            unknown,
            step((found, now) ->
                then.onDone(
                    new Result(
                        generation,
                        stored.manifest().isPresent(),
                        damagedEpoch >= 0,
                        divergentEpoch(),
                        stored.deletedBelow(),
                        now.lost(),
                        unknown.stream()
                            .filter(each ->
                                each.endOffset() >= found.verifiedEnd() || stored.isRewritten(each))
                            .toList()))));
  }

  private int divergentEpoch() {
    int epoch = stored.manifest().map(PartitionManifest::leaderEpoch).orElse(-1);
    return Math.max(damagedEpoch, isUnverified() || epoch > leaderEpoch ? epoch : -1);
  }

  private List<Change> announce(List<RemoteLogSegmentMetadata> segments) {
    if (!segments.isEmpty()) {
      LOG.warn(
          "{} lacks {} remote segments of {}. They are restored from the store",
          Catalog.TOPIC,
          segments.size(),
          partition.topicPartition());
    }
    return segments.stream().flatMap(segment -> Change.announcing(segment).stream()).toList();
  }

  private void write(List<Change> changes, RecoveryPlan plan, Consumer<RecoveryPlan> next) {
    if (changes.isEmpty()) {
      next.accept(plan);
      return;
    }
    List<Change> batch = changes.subList(0, Math.min(changes.size(), Catalog.MOST_CHANGES));
    catalog.write(
        partition,
        leaderEpoch,
        batch,
        step((_, now) -> {
          if (isApplied(batch, now.catalog())) {
            write(changes.subList(batch.size(), changes.size()), now, next);
          } else {
            then.onFailed(new IOException("another broker has written to " + Catalog.TOPIC));
          }
        }));
  }

  /// A batch counts whole or not at all, so its last records about each segment show that.
  private static boolean isApplied(List<Change> batch, PartitionSegments segments) {
    Map<Uuid, RemoteLogSegmentState> states = new HashMap<>();
    for (Change change : batch) {
      if (change.record() instanceof RemoteLogSegmentMetadataUpdate update) {
        states.put(update.remoteLogSegmentId().id(), update.state());
      } else if (change.record() instanceof RemoteLogSegmentMetadata begun
          && segments.get(begun.remoteLogSegmentId().id()) instanceof RemoteSegment known
          && known.startOffset() != begun.startOffset()) {
        return false;
      }
    }
    return states.entrySet().stream()
        .allMatch(it ->
            segments.get(it.getKey()) instanceof RemoteSegment segment
                && segment.state().id() >= it.getValue().id());
  }

  /// Continues with the catalog as it is by then, unless it has lost records again.
  private <T> Completion<T> step(BiConsumer<T, RecoveryPlan> next) {
    return host.control()
        .then(
            result -> {
              PartitionSegments segments = catalog.segmentsOf(partition);
              if (segments == null || catalog.generation(partition) != generation) {
                then.onFailed(Catalog.notRead());
              } else {
                next.accept(result, plan(segments));
              }
            },
            then::onFailed);
  }

  private RecoveryPlan plan(PartitionSegments segments) {
    var all = new RecoveryPlan(segments, stored.listed(), log.epochs());
    return new RecoveryPlan(
        segments,
        all.limitedTo(
            stored.usable(all.listed(), all),
            log.logStartOffset(),
            Math.min(commonEnd, neededBelow)),
        log.epochs());
  }
}
