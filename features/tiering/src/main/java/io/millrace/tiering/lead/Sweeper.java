package io.millrace.tiering.lead;

import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.Leftover;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.NotOwnerException;
import io.millrace.tiering.store.SegmentStore.Done;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes what deleted topics have left in the store. Such a partition has no leader, so the
/// leader of its shard does it, and goes on after any crash. It also deletes each [Leftover].
public final class Sweeper {

  private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);

  /// An upload that is still under way after so many of the longest pauses is not reckoned with.
  private static final int LEFTOVER_PAUSES = 20;

  private static final Duty.Task SKIP = then -> then.onDone(Done.DONE);

  private final TierHost host;
  private final Catalog catalog;
  private final Turns turns;
  private final Set<TopicIdPartition> sweeping = new HashSet<>();

  private final Predicate<Uuid> inTrash;

  /// The deleted partitions whose objects the trash keeps, with their last leader epochs.
  private final Map<TopicIdPartition, Integer> kept = new LinkedHashMap<>();

  /// Those among them whose objects belong to another cluster. Their catalog entries become
  /// outdated, so they are dropped at once.
  private final Set<TopicIdPartition> foreign = new HashSet<>();

  public Sweeper(TierHost host, Catalog catalog, Turns turns, Predicate<Uuid> inTrash) {
    this.inTrash = inTrash;
    this.host = host;
    this.catalog = catalog;
    this.turns = turns;
  }

  public void look() {
    new LinkedHashMap<>(kept)
        .forEach((partition, leaderEpoch) -> {
          if (catalog.image().topics().getTopic(partition.topicId()) != null) {
            kept.remove(partition);
          } else if (!inTrash.test(partition.topicId())) {
            kept.remove(partition);
            forget(partition, leaderEpoch);
          }
        });
    foreign.retainAll(kept.keySet());
    catalog
        .takeLeftovers(LEFTOVER_PAUSES * host.settings().longestBackoffMs())
        .forEach(this::deleteAgain);
    for (PartitionSegments segments : catalog.keptHere()) {
      TopicIdPartition partition = segments.partition();
      if (isLeftOver(segments) && sweeping.add(partition)) {
        inTurn(
            partition,
            ifOwner(
                partition,
                segments.lastKnownEpoch(),
                then -> sweep(partition, true, then),
                then -> sweep(partition, false, then)),
            () -> sweeping.contains(partition));
      }
    }
  }

  private void deleteAgain(Leftover leftover) {
    TopicIdPartition partition = leftover.partition();
    if (leftover.segment() instanceof RemoteSegment segment) {
      inTurn(
          partition,
          ifOwner(partition, leftover.leaderEpoch(), then -> deleteAbandoned(segment, then), SKIP),
          () -> false);
    } else if (catalog.segmentsOf(partition) instanceof PartitionSegments restored
        && restored.all().isEmpty()) {
      forget(partition, leftover.leaderEpoch());
    }
  }

  private void deleteAbandoned(RemoteSegment segment, Completion<Done> then) {

    if (catalog.segmentsOf(segment.partition()) instanceof PartitionSegments known
        && !known.isLive(segment.id())) {
      RemoteRemoval.discarded(host, segment, then);
    } else {
      then.onDone(Done.DONE);
    }
  }

  /// Removes the manifest of a deleted partition that had a replica here. The catalog knows nothing
  /// of a partition without segments.
  public void forget(TopicIdPartition partition, int leaderEpoch) {
    if (keep(partition, leaderEpoch)) {
      return;
    }
    inTurn(
        partition,
        ifOwner(partition, leaderEpoch, then -> deletePartition(partition, then), SKIP),
        () -> false);
  }

  /// Ends the saving of undone records by later leaders.
  public void resolve(TopicIdPartition partition, Uuid id) {
    if (catalog.image().topics().getPartition(partition.topicId(), partition.partition())
        instanceof PartitionRegistration state) {
      Duty.Task delete = then -> host.store().metadata().deleteUnresolved(partition, id, then);
      inTurn(partition, ifOwner(partition, state.leaderEpoch, delete, SKIP), () -> false);
    }
  }

  /// Unless a restore has brought the topic back.
  private void deletePartition(TopicIdPartition partition, Completion<Done> then) {
    if (catalog.image().topics().getTopic(partition.topicId()) == null) {
      RemoteRemoval.topicDeleted(host, catalog, partition, then);
    } else {
      then.onDone(Done.DONE);
    }
  }

  /// Deleting a topic in a drill or in a fenced cluster leaves its objects alone.
  private Duty.Task ifOwner(
      TopicIdPartition partition, int leaderEpoch, Duty.Task task, Duty.Task otherwise) {
    return then ->
        host.store()
            .metadata()
            .checkOwner(
                partition,
                host.settings().clusterId(),
                leaderEpoch,
                host.control()
                    .then(
                        _ -> task.begin(then),
                        failure -> {
                          if (failure instanceof NotOwnerException) {
                            otherwise.begin(then);
                          } else {
                            then.onFailed(failure);
                          }
                        }));
  }

  /// Runs the task until it has succeeded and there is no more to do.
  private void inTurn(TopicIdPartition partition, Duty.Task task, BooleanSupplier more) {
    Runnable again = () -> inTurn(partition, task, more);
    Completion<Done> end =
        host.control()
            .then(
                _ -> {
                  turns.giveBack();
                  if (more.getAsBoolean()) {
                    again.run();
                  }
                },
                failure -> {
                  turns.giveBack();
                  LOG.warn(
                      "Deleted segments of {} cannot be removed from remote storage yet: {}",
                      partition,
                      failure.getMessage());
                  host.control().after(host.settings().longestBackoffMs(), again);
                });
    turns.take(() -> task.begin(end));
  }

  private boolean isLeftOver(PartitionSegments segments) {
    return !segments.all().isEmpty()
        && segments.isDeletedIn(catalog.image())
        && !keep(segments.partition(), segments.lastKnownEpoch());
  }

  /// Leaves a partition in the store while its topic is in the trash, and marks it as deleted
  /// there.
  ///
  /// @return whether it is kept
  private boolean keep(TopicIdPartition partition, int leaderEpoch) {
    boolean keeps = inTrash.test(partition.topicId());
    if (keeps && kept.put(partition, leaderEpoch) == null) {
      Duty.Task mark =
          then -> {
            if (kept.containsKey(partition)) {
              host.store().metadata().markDeleted(partition, leaderEpoch, then);
            } else {
              then.onDone(Done.DONE);
            }
          };
      inTurn(
          partition,
          ifOwner(
              partition,
              leaderEpoch,
              mark,
              then -> {
                foreign.add(partition);
                then.onDone(Done.DONE);
              }),
          () -> false);
    }
    return keeps && !foreign.contains(partition);
  }

  /// The manifest goes before the segments, so that no restore finds half a topic.
  ///
  /// @param owned false if the segments only leave the catalog
  private void sweep(TopicIdPartition partition, boolean owned, Completion<Done> then) {
    PartitionSegments segments = catalog.segmentsOf(partition);
    if (segments == null || !isLeftOver(segments)) {
      sweeping.remove(partition);
      then.onDone(Done.DONE);
      return;
    }
    BiConsumer<List<Change>, Completion<Done>> write =
        (changes, done) -> catalog.write(partition, -1, changes, done);
    List<Change> discards =
        segments.all().stream()
            .filter(segment -> !segment.isDiscarded())
            .limit(Catalog.MOST_CHANGES)
            .map(segment -> Change.of(host, segment, RemoteLogSegmentState.DELETE_SEGMENT_STARTED))
            .toList();
    if (discards.isEmpty() && !owned) {
      write.accept(
          segments.all().stream()
              .limit(Catalog.MOST_CHANGES)
              .map(segment ->
                  Change.of(host, segment, RemoteLogSegmentState.DELETE_SEGMENT_FINISHED))
              .toList(),
          then);
    } else if (discards.isEmpty()) {
      Deletion deletion =
          new Deletion(host, write, segments.all().stream().limit(Deletion.AT_ONCE).toList(), then);
      RemoteRemoval.topicDeleted(
          host, catalog, partition, host.control().then(_ -> deletion.begin(), then::onFailed));
    } else {
      write.accept(discards, then);
    }
  }
}
