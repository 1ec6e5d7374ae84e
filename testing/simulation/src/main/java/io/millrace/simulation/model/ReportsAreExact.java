package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.Record;

/// After a failover by the runbook, a side topic presents no mirrored record as diverged, and a
/// complete report accounts for each unmirrored one. Both hold whichever records a trim, retention
/// or compaction has removed in either cluster.
final class ReportsAreExact {

  private ReportsAreExact() {}

  static void check(FinalState end) {
    if (end.operator.followedRunbook()) {
      end.views().forEach(view -> checkSideTopics(end, view));
      end.operator.all("links/failover").forEach(failover -> checkLosses(end, failover));
    }
  }

  private static void checkSideTopics(FinalState end, ClusterView view) {
    for (TopicPartition partition : view.logs().keySet()) {
      if (!end.program.topicNames().contains(partition.topic())
          || end.operator.replaced(partition.topic())) {
        continue;
      }
      for (Record record : view.sideLog(partition).records()) {
        Write.Item item = end.clients.item(record);
        boolean unverified =
            new RecordHeaders(record.headers()).lastHeader(LinkReport.UNVERIFIED_HEADER) != null;
        if (!end.mayBeSaved(item) && !(unverified && mayBeUncompared(end, partition))) {
          throw broken(item, "was mirrored, but " + view.name() + " has saved it as diverged");
        }
      }
    }
  }

  private static void checkLosses(FinalState end, Attempt failover) {
    List<LinkReport> complete =
        end.views().stream()
            .map(view -> view.reports().get(failover.step.options().text("link")))
            .filter(report -> report != null && report.complete())
            .toList();
    for (Write.Item item : end.clients.items.values()) {
      if (isUnmirrored(item.write(), failover)
          && isGone(end, item)
          && complete.stream().anyMatch(report -> !hasGap(report, item))) {
        throw broken(item, "was deleted before it was saved, which a complete report omits");
      }
    }
  }

  private static boolean isUnmirrored(Write write, Attempt failover) {
    return !failover.isAt(write.cluster)
        && write.beganNanos > failover.acceptedNanos
        && write.acknowledgedNanos < failover.healedNanos;
  }

  /// A value that a later one has replaced is no loss.
  private static boolean isGone(FinalState end, Write.Item item) {
    String topic = item.write().topic();
    return end.views().stream().noneMatch(view -> view.keeps(item) || view.saved(item))
        && !end.operator.replaced(topic)
        && end.sideRemovals(item).findAny().isEmpty()
        && !(end.mayBeCompacted(topic)
            && (item.isTombstone() || end.clients.successors(item).findAny().isPresent()));
  }

  private static boolean hasGap(LinkReport report, Write.Item item) {
    return report.gaps().stream()
        .anyMatch(gap ->
            new TopicPartition(gap.topic(), gap.partition()).equals(item.partition())
                && (item.offset() < 0
                    || (gap.fromOffset() <= item.offset() && item.offset() < gap.toOffset())));
  }

  /// Whether a report may say that the loss is unknown, because a removal has destroyed the
  /// evidence.
  static boolean mayBeUncertain(FinalState end, LinkReport report) {
    return report.pending().size() == 1
        && report.tails().stream()
            .filter(LinkReport.SavedTail::uncertain)
            .map(tail -> new TopicPartition(tail.topic(), tail.partition()))
            .anyMatch(partition -> mayBeUncompared(end, partition));
  }

  /// Whether a cluster may have removed records that healing would compare.
  private static boolean mayBeUncompared(FinalState end, TopicPartition partition) {
    return end.grant(
        Excuse.UNCOMPARED_TAIL,
        partition,
        end.mayBeCompacted(partition.topic())
            || end.views().stream().anyMatch(it -> it.log(partition).startOffset() > 0));
  }

  private static InvariantBroken broken(Write.Item item, String message) {
    return new InvariantBroken(ReportsAreExact.class, item + " " + message).at(item.partition());
  }
}
