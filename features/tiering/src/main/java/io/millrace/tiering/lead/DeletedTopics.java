package io.millrace.tiering.lead;

import static io.millrace.tiering.lead.LiveCollection.add;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.lead.Garbage.Stop;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.NotOwnerException;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.trash.TrashRules;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gathers the facts about the [Garbage] of deleted topics, which have no leader. The leader of a
/// partition's catalog shard collects it, and finds it in the catalog or in a listing. Its former
/// replicas follow up, because their last uploads may have ended later.
public final class DeletedTopics {

  private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

  private static final class Progress {
    int leaderEpoch;
    boolean busy;
    boolean marked;
    boolean foreign;
    boolean ended;
  }

  private final TierHost host;
  private final Catalog catalog;
  private final Turns turns;
  private final Supplier<TrashRules> trash;
  private final Map<TopicIdPartition, Progress> partitions = new LinkedHashMap<>();

  public DeletedTopics(TierHost host, Catalog catalog, Turns turns, Supplier<TrashRules> trash) {
    this.host = host;
    this.catalog = catalog;
    this.turns = turns;
    this.trash = trash;
  }

  /// @param leaderEpoch the last that is known. An owner record may require it
  public void track(TopicIdPartition partition, int leaderEpoch) {
    Progress progress = partitions.computeIfAbsent(partition, _ -> new Progress());
    progress.leaderEpoch = Math.max(progress.leaderEpoch, leaderEpoch);
    progress.ended = false;
    maybeBegin(partition, progress);
  }

  public void look() {
    partitions.entrySet().removeIf(it -> it.getValue().ended || exists(it.getKey().topicId()));
    catalog.keptHere().stream()
        .filter(it -> !it.all().isEmpty() && it.isDeletedIn(catalog.image()))
        .forEach(it -> track(it.partition(), it.lastKnownEpoch()));
    partitions.forEach(this::maybeBegin);
  }

  /// Lists the store after each grace period, for late uploads and for what the catalog has lost.
  public void listPeriodically() {
    host.control().after(host.settings().uploadGraceMs(), this::list);
  }

  private void list() {
    Map<Uuid, String> deleted = new HashMap<>();
    TopicDeletion.TABLE.rows(catalog.image()).forEach((id, row) -> deleted.put(id, row.topic()));
    deleted.keySet().removeIf(this::exists);
    host.store()
        .metadata()
        .partitionsOf(
            deleted,
            host.control()
                .then(
                    found -> {
                      found.stream().filter(catalog::isKeptHere).forEach(it -> track(it, 0));
                      listPeriodically();
                    },
                    _ -> listPeriodically()));
  }

  private boolean exists(Uuid topicId) {
    return catalog.image().topics().getTopic(topicId) != null;
  }

  private boolean isInTrash(TopicIdPartition partition) {
    return host.world().clock().finalExpiryMs() < trash.get().remoteExpiryMs(partition.topicId());
  }

  private Garbage find(TopicIdPartition partition, Progress progress) {
    if (!(catalog.segmentsOf(partition) instanceof PartitionSegments known)
        || !(known.all().isEmpty() || catalog.isKeptHere(partition))) {
      return Garbage.NONE;
    }
    boolean unproven =
        exists(partition.topicId())
            || !(known.all().isEmpty() || known.isDeletedIn(catalog.image()));
    Set<Stop> stops = EnumSet.noneOf(Stop.class);
    add(stops, Stop.UNCONFIRMED_RESTORE, MetadataRestores.isUnconfirmed(catalog.image()));
    add(stops, Stop.UNPROVEN_DELETION, unproven);
    add(stops, Stop.FOREIGN_OWNER, progress.foreign);
    return Garbage.find(new Garbage.Deleted(known.all(), stops, isInTrash(partition)));
  }

  private boolean needsMarker(TopicIdPartition partition, Progress progress) {
    return !progress.marked
        && !progress.foreign
        && !exists(partition.topicId())
        && catalog.segmentsOf(partition) != null
        && isInTrash(partition);
  }

  private void maybeBegin(TopicIdPartition partition, Progress progress) {
    if (!progress.busy
        && !progress.ended
        && (needsMarker(partition, progress) || !find(partition, progress).isEmpty())) {
      progress.busy = true;
      Call<Done> confirm = then -> catalog.confirm(partition, then);
      untilDone(
          partition,
          then ->
              confirm
                  .flatMap(_ -> isOwner(partition, progress.leaderEpoch))
                  .start(
                      host.control()
                          .then(owner -> step(partition, progress, owner, then), then::onFailed)),
          () -> {
            progress.busy = false;
            maybeBegin(partition, progress);
          });
    }
  }

  private void step(
      TopicIdPartition partition, Progress progress, boolean owner, Completion<Done> then) {
    progress.foreign = !owner;
    if (needsMarker(partition, progress)) {
      Call<Done> mark =
          done -> host.store().metadata().markDeleted(partition, progress.leaderEpoch, done);
      mark.start(
          host.control()
              .then(
                  done -> {
                    progress.marked = true;
                    then.onDone(done);
                  },
                  then::onFailed));
      return;
    }
    Garbage garbage = find(partition, progress);
    boolean last = garbage.segments().isEmpty() && (garbage.wholePartition() || !owner);
    new Collector(host, catalog, partition, -1)
        .collect(
            garbage,
            host.control()
                .then(
                    done -> {
                      progress.ended = last;
                      then.onDone(done);
                    },
                    then::onFailed));
  }

  /// Ends the saving of undone records by later leaders.
  public void resolve(TopicIdPartition partition, Uuid id) {
    if (catalog.image().topics().getPartition(partition.topicId(), partition.partition())
        instanceof PartitionRegistration state) {
      Call<Done> delete = then -> host.store().metadata().deleteUnresolved(partition, id, then);
      untilDone(
          partition,
          isOwner(partition, state.leaderEpoch).flatMap(it -> it ? delete : Call.of(Done.DONE)),
          () -> {});
    }
  }

  /// False in a drill, and in a fenced cluster.
  private Call<Boolean> isOwner(TopicIdPartition partition, int leaderEpoch) {
    String cluster = host.settings().clusterId();
    Call<Done> check =
        then -> host.store().metadata().checkOwner(partition, cluster, leaderEpoch, then);
    return check.map(_ -> true).recover(NotOwnerException.class, Call.of(false));
  }

  private void untilDone(TopicIdPartition partition, Call<Done> task, Runnable next) {
    Completion<Done> end =
        host.control()
            .then(
                _ -> {
                  turns.giveBack();
                  next.run();
                },
                failure -> {
                  turns.giveBack();
                  LOG.warn(
                      "Deleted segments of {} cannot be removed from remote storage yet: {}",
                      partition,
                      failure.getMessage());
                  host.control()
                      .after(
                          host.settings().longestBackoffMs(),
                          () -> untilDone(partition, task, next));
                });
    turns.take(() -> task.start(end));
  }
}
