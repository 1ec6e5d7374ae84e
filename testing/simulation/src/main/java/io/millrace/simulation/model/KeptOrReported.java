package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Every acknowledged record has a [Fate] or an [Excuse]. The cluster that acknowledged it has it
/// once, at its offset, unless an event names it. A failover may move it to a side topic, if the
/// RPO did not cover it. A complete report then names that side topic.
final class KeptOrReported {
  private final FinalState end;
  private final Map<Write.Item, Outcome> fates = new LinkedHashMap<>();

  /// The records that only the trash can have, with the commands that name them.
  private final Map<Write.Item, List<Removal>> removed = new LinkedHashMap<>();

  private KeptOrReported(FinalState end) {
    this.end = end;
  }

  /// Checks what must hold in every read of a cluster, however the others lag.
  static void checkLogs(FinalState end, ClusterView view) {
    view.logs()
        .forEach((partition, log) -> {
          if (end.program.topicNames().contains(partition.topic())) {
            checkOrder(end, log);
          }
        });
    for (Write.Item item : end.clients.items.values()) {
      if (item.write().isAcknowledged()
          && item.write().cluster.equals(view.name())
          && !view.keeps(item)
          && !view.saved(item)
          && view.hasPassed(item)) {
        require(mayBeInTransit(end, item) || !end.isMissing(item, view), item, "is lost");
      }
    }
    TransactionsStayWhole.checkAborted(end, view);
  }

  /// Whether a link may be moving the record, or copying its replacement.
  private static boolean mayBeInTransit(FinalState end, Write.Item item) {
    return end.operator.mayMirror(item.write().cluster)
        && (end.mayBeSaved(item) || end.mayBeCompacted(item.write().topic()));
  }

  /// Assigns the fates, and tells the rules for the trash which records they must find.
  static void check(FinalState end) {
    var rule = new KeptOrReported(end);
    List<Write.Item> lost = new ArrayList<>();
    for (Write.Item item : end.clients.items.values()) {
      if (item.write().isAcknowledged()) {
        ClusterView home = end.view(item.write().cluster);
        if (rule.fate(item, home) instanceof Outcome fate) {
          rule.fates.put(item, fate);
        } else {
          lost.add(item);
          if (home.hasPassed(item)) {
            end.model.gaps.add(item);
          }
        }
      }
    }
    lost.forEach(item -> require(false, item, "is lost"));
    rule.checkUnreadable();
    end.model.fates = rule.fates;
    end.model.trash.expect(end, rule.removed);
    end.model.keys.expect(end);
  }

  /// @return null if the record is lost
  private @Nullable Outcome fate(Write.Item item, ClusterView home) {
    boolean saved = end.isSaved(item);
    if (home.keeps(item)) {
      require(!saved || mayBeInBoth(item, home), item, "is both kept and reported");
      return Fate.KEPT;
    }
    if (saved) {
      checkSaved(item, home);
      return Fate.SAVED;
    }
    if (end.isUnlisted(item) && end.unlistedNanos(item) != Write.NEVER) {
      return Fate.UNLISTED;
    }
    if (end.faults.undid(item)) {
      return Excuse.UNDONE;
    }
    // A mirror that has stopped can be incomplete. Its source then accounts for the record.
    boolean stopped =
        !end.operator.isPrimary(home.name()) && (home.warnsOfLinks() || home.links().isEmpty());
    if (stopped && home.hasUnstable(item)) {
      return Fate.UNSTABLE;
    }
    List<Removal> removals =
        Stream.concat(
                (stopped ? end.views().stream() : Stream.of(home))
                    .filter(view -> !view.keeps(item))
                    .flatMap(view -> end.removals(item, view)),
                end.sideRemovals(item))
            .toList();
    if ((stopped || !removals.isEmpty())
        && end.views().stream().anyMatch(view -> view.keeps(item) || view.hasUnstable(item))) {
      SwitchesKeepEarlierRecords.checkMirrored(end.operator, item, removals);
      return Fate.MIRRORED;
    }
    if (hasHandedOver(item, home)
        && end.views().stream()
            .anyMatch(view ->
                view.keeps(item) && view.warnsOfLinks() && !end.operator.isPrimary(view.name()))) {
      // That mirror cannot save the record yet.
      return Fate.MIRRORED;
    }
    for (Removal removal : removals) {
      if (removal.isRoutine()) {
        return removal.cause() instanceof Removal.Compaction ? Excuse.REPLACED : Excuse.EXPIRED;
      }
    }
    // A deletion that a restore has undone names later records too.
    if (!removals.isEmpty() && !end.isUnreadable(item, home)) {
      removed.put(item, removals);
      return RemovedRecordsReturn.fate(end, item, removals);
    }
    return reportedFate(item, home);
  }

  /// A cluster that failed over while it copied its log again has left its records to the other.
  private boolean hasHandedOver(Write.Item item, ClusterView home) {
    return end.operator.any(it -> it.isAt(home.name()) && it.warnedOfRecopy(item.partition()));
  }

  /// The losses of tiered records that a restore causes, and that the cluster reports.
  private @Nullable Excuse reportedFate(Write.Item item, ClusterView home) {
    if (MissingKeysReturn.explains(end, item, home)) {
      return Excuse.KEY_MISSING;
    }
    if ((hasHandedOver(item, home) ? end.views().stream() : Stream.of(home))
        .anyMatch(view -> end.isUnreadable(item, view))) {
      return Excuse.UNREADABLE;
    }
    return end.unlistedNanos(item) != Write.NEVER
            && item.partition().partition() >= end.topic(item.write().topic()).partitions()
            && end.model.copies.isIn(item, CopyLedger.Place.STORE)
        ? Excuse.UNLISTED_REMOTE
        : null;
  }

  /// A report that gives up some offsets of a tail excuses no more records than that. Records that
  /// compaction may have replaced with those do not count.
  private void checkUnreadable() {
    Map<TopicPartition, Long> counts = new LinkedHashMap<>();
    fates.forEach((item, fate) -> {
      TopicPartition partition = item.partition();
      if (fate == Excuse.UNREADABLE
          && end.views().stream()
              .noneMatch(view ->
                  ClusterView.reports(view.health(), ClusterView.REMOTE_UNREADABLE, partition))
          && !(end.mayBeCompacted(partition.topic())
              && end.clients.successors(item).findAny().isPresent())) {
        long reported =
            end.views().stream()
                .flatMap(view -> view.tails(partition))
                .distinct()
                .mapToLong(FinalState::unreadableOffsets)
                .sum();
        require(
            counts.merge(partition, 1L, Long::sum) <= reported,
            item,
            "is lost, beyond the " + reported + " offsets that are reported as unreadable");
      }
    });
  }

  private void checkSaved(Write.Item item, ClusterView home) {
    // Healing also saves the records that it cannot compare, because the source has removed them.
    if (!end.isMissing(item, home)) {
      end.grant(Excuse.UNCOMPARED_TAIL, item.partition(), !end.mayBeSaved(item));
      return;
    }
    if (end.mayHaveReturnedToFormerRole()) {
      return;
    }
    require(
        end.mayBeSaved(item),
        item,
        "was moved to a side topic, which no plan or RPO had announced");
    // The entries of a report last as long as their side topic.
    if (!home.reports().isEmpty()
        && home.reports().values().stream().allMatch(LinkReport::complete)
        && !isSideTopicChanged(item)
        && !end.operator.any(it -> it.is("links/delete"))) {
      require(
          home.tails(item.partition()).anyMatch(tail -> tail.records() > 0),
          item,
          "is in a side topic that the complete report omits");
    }
    Attempt last = end.operator.all("links/failover").toList().getLast();
    if (last.isAt(home.name()) && last.acceptedNanos < item.write().beganNanos) {
      require(!end.operator.isLastDecision(last), item, "left its topic after " + last);
    }
  }

  private static void checkOrder(FinalState end, ClusterView.Contents log) {
    Set<String> seen = new HashSet<>();
    long latestBeginNanos = 0;
    for (Record record : log.records()) {
      Write.Item item = end.clients.item(record);
      if (item.write().producer.kind() != ClientKind.PLAIN) {
        require(seen.add(item.value()), item, "is stored twice");
        require(
            item.offset() < 0
                || item.offset() == record.offset()
                || mayBeRetriedElsewhere(end, item.write()),
            item,
            "has changed its offset");
        require(
            item.write().storedNanos >= latestBeginNanos,
            item,
            "follows a record that was sent after its acknowledgement");
        latestBeginNanos = Math.max(latestBeginNanos, item.write().beganNanos);
      }
    }
  }

  /// A retry may be acknowledged by a new topic of the same name, by a restored log, or after a
  /// backup, while a mirror or the backup keeps the first attempt.
  private static boolean mayBeRetriedElsewhere(FinalState end, Write write) {
    return end.faults
            .diskRestores(write.cluster)
            .flatMapToLong(it -> LongStream.of(it.backupNanos(), it.restoreNanos()))
            .anyMatch(nanos -> write.beganNanos < nanos && nanos < write.acknowledgedNanos)
        || end.operator
            .all("create-topics")
            .anyMatch(it ->
                it.has("topic", write.topic())
                    && write.beganNanos < end.operator.doneNanos(it)
                    && it.sentNanos < write.acknowledgedNanos);
  }

  private boolean isSideTopicChanged(Write.Item item) {
    String side = item.write().topic() + LinkReport.SIDE_TOPIC_SUFFIX;
    return end.grant(Excuse.UNUSABLE_TOPIC, side, end.operator.any(it -> it.has("topic", side)));
  }

  /// A retry can store a saved record again, and healing saves the records that it cannot compare.
  /// A former primary keeps its tail while it warns of an unsafe side topic.
  private boolean mayBeInBoth(Write.Item item, ClusterView home) {
    Write write = item.write();
    return !end.operator.followedRunbook()
        || (isSideTopicChanged(item) && !end.operator.isPrimary(home.name()) && home.warnsOfLinks())
        || end.operator.replaced(write.topic())
        || end.operator.any(it ->
            it.isFailover()
                && write.beganNanos < it.healedNanos
                && it.healedNanos < write.acknowledgedNanos)
        || end.grant(
            Excuse.UNCOMPARED_TAIL,
            item.partition(),
            end.mayBeCompacted(write.topic()) || home.log(item.partition()).startOffset() > 0);
  }

  private static void require(boolean condition, Write.Item item, String otherwise) {
    if (!condition) {
      throw new InvariantBroken(KeptOrReported.class, item + " " + otherwise).at(item.partition());
    }
  }
}
