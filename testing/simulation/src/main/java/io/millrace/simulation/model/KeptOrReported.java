package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/// The cluster that acknowledged a record has it once, unless it was superseded, expired or
/// deleted. A failover may move it to a side topic instead, if the RPO did not cover it. A complete
/// report then names that side topic.
final class KeptOrReported {
  private KeptOrReported() {}

  static void checkLogs(FinalState end, ClusterView view) {
    view.logs()
        .forEach((partition, log) -> {
          if (end.program.topicNames().contains(partition.topic())) {
            checkOrder(end, log);
            if (end.operator.followedRunbook()
                && !end.operator.replaced(partition.topic())
                && !end.mayBeCompacted(partition.topic())) {
              checkGaps(end, view, partition);
            }
          }
        });
    TransactionsStayWhole.checkAborted(end, view);
  }

  /// A replica may lag, but then it lacks the later records too.
  private static void checkGaps(FinalState end, ClusterView view, TopicPartition partition) {
    long latestNanos =
        end.items(view, partition)
            .filter(it -> it.write().cluster.equals(view.name()))
            .mapToLong(it -> it.write().beganNanos)
            .max()
            .orElse(0);
    for (Write.Item item : end.clients.items.values()) {
      Write write = item.write();
      if (item.partition().equals(partition)
          && write.cluster.equals(view.name())
          && write.acknowledgedNanos < latestNanos
          && end.isMissing(item, view)) {
        require(!end.operator.failoversAffecting(write).isEmpty(), item, "is lost");
      }
    }
  }

  static void check(FinalState end) {
    for (Write.Item item : end.clients.items.values()) {
      if (item.write().isAcknowledged()) {
        check(end, item, end.view(item.write().cluster));
      }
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
            item.write().offset < 0
                || item.write().offset == record.offset()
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

  /// A retry may be acknowledged by a new topic of the same name, before a restore brings back the
  /// old topic with the first attempt.
  private static boolean mayBeRetriedElsewhere(FinalState end, Write write) {
    return end.restores.mayHaveDestroyed(write)
        && end.operator
            .all("create-topics")
            .anyMatch(it ->
                it.has("topic", write.topic())
                    && write.beganNanos < it.acceptedNanos
                    && it.sentNanos < write.acknowledgedNanos);
  }

  private static void check(FinalState end, Write.Item item, ClusterView home) {
    boolean saved = end.isSaved(item);
    if (home.keeps(item)) {
      require(!saved || mayBeInBoth(end, item, home), item, "is both kept and reported");
      return;
    }
    if (end.isCleanedUp(item, home) || end.isReportedUnreadable(item)) {
      return;
    }
    boolean failedOver = !end.operator.failoversAffecting(item.write()).isEmpty();
    if (end.isRemovedByOperator(item, home) || (failedOver && isSideTopicChanged(end, item))) {
      if (!saved && end.views().stream().noneMatch(view -> view.keeps(item))) {
        end.removed.add(item);
      }
    } else if (end.isAfterBackup(item) && (saved || isUndoneByRestore(end, item))) {
      return;
    } else if (saved) {
      require(failedOver, item, "was moved to a side topic, which no plan or RPO had announced");
      checkReports(end, item, home);
      Attempt last = end.operator.all("links/failover").toList().getLast();
      if (last.isAt(home.name()) && last.acceptedNanos < item.write().beganNanos) {
        require(!end.operator.isLastDecision(last), item, "left its topic after " + last);
      }
    } else if (MissingKeysReturn.explains(end, item, home)) {
      end.replaced.add(item);
    } else {
      // A mirror that has stopped can be incomplete.
      require(
          !end.operator.isPrimary(home.name())
              && (home.warnsOfLinks() || home.links().isEmpty())
              && (!home.log(item.partition()).stable()
                  || end.views().stream().anyMatch(view -> !end.isMissing(item, view))),
          item,
          "is lost");
    }
  }

  /// A restore excuses only the records of the restored cluster, and values that they have
  /// replaced.
  private static boolean isUndoneByRestore(FinalState end, Write.Item item) {
    return end.mayBeUnlisted(item)
        || end.restores.mayHaveDestroyed(item.write())
        || end.mayBeCleanedUp(item);
  }

  private static boolean isSideTopicChanged(FinalState end, Write.Item item) {
    return end.operator.any(
        it -> it.has("topic", item.write().topic() + LinkReport.SIDE_TOPIC_SUFFIX));
  }

  /// A retry can store a saved record again, and healing saves the records that it cannot compare.
  /// A former primary keeps its tail while it warns of an unsafe side topic.
  private static boolean mayBeInBoth(FinalState end, Write.Item item, ClusterView home) {
    Write write = item.write();
    return !end.operator.followedRunbook()
        || (isSideTopicChanged(end, item)
            && !end.operator.isPrimary(home.name())
            && home.warnsOfLinks())
        || end.operator.replaced(write.topic())
        || end.mayBeCompacted(write.topic())
        || home.log(item.partition()).startOffset() > 0
        || end.operator.any(it ->
            it.isFailover()
                && write.beganNanos < it.healedNanos
                && it.healedNanos < write.acknowledgedNanos);
  }

  private static void checkReports(FinalState end, Write.Item item, ClusterView home) {
    if (!home.reports().isEmpty()
        && home.reports().values().stream().allMatch(LinkReport::complete)
        && !end.operator.any(it -> it.is("links/delete"))) {
      require(
          home.reports().values().stream()
              .flatMap(report -> report.tails().stream())
              .anyMatch(tail ->
                  tail.records() > 0
                      && new TopicPartition(tail.topic(), tail.partition())
                          .equals(item.partition())),
          item,
          "is in a side topic that the complete report omits");
    }
  }

  private static void require(boolean condition, Write.Item item, String otherwise) {
    if (!condition) {
      throw new InvariantBroken(KeptOrReported.class, item + " " + otherwise).at(item.partition());
    }
  }
}
