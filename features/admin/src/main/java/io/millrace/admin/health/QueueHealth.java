package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.ShareLimitUsage;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds share-partitions that cannot make progress or lose records to retention, and brokers at a
/// limit on share groups.
public final class QueueHealth {
  /// A busy queue has a full window, too, but its start offset keeps moving.
  private static final long STALLED_MS = 20_000;

  private static final int MAX_PROBLEMS = 20;

  private QueueHealth() {}

  public static List<FeatureCheck<?, ?>> checks() {
    return List.of(
        new FeatureCheck<>(
            "share groups",
            SharePartitionStatus.OPERATION,
            new SharePartitionStatus.Request(List.of()),
            QueueHealth::problems),
        new FeatureCheck<>(
            "share limits",
            ShareLimitUsage.OPERATION,
            new Operation.NoParameters(),
            QueueHealth::reachedLimits),
        new FeatureCheck<>(
            "share retention",
            ShareRetention.OPERATION,
            new SharePartitionStatus.Request(List.of()),
            QueueHealth::retentionProblems));
  }

  private static List<Problem> retentionProblems(ClusterReport<List<ShareRetention>> report) {
    List<ShareRetention> rows = report.brokers().values().stream().flatMap(List::stream).toList();
    return Stream.of(
            queues(rows, it -> it.failed() + it.failedLost()).map(QueueHealth::failedRecords),
            byQueue(
                rows,
                it -> it.recent() ? it.deleted() : 0,
                ProblemKind.SHARE_RECORDS_DELETED,
                "has lost %s to retention or a trim",
                "Look for them with: millrace trash list. "
                    + "This warning ends 24 hours after the group has passed them."),
            byQueue(
                rows,
                ShareRetention::expiring,
                ProblemKind.SHARE_RECORDS_EXPIRING,
                "has %s that retention will delete soon",
                "Start more workers, or raise the topic's retention.ms or retention.bytes."))
        .flatMap(problems -> problems)
        .toList();
  }

  /// One problem for each group and topic with a count above zero.
  private static Stream<Problem> byQueue(
      List<ShareRetention> rows,
      ToLongFunction<ShareRetention> count,
      ProblemKind kind,
      String text,
      String remedy) {
    return queues(rows, count)
        .map(queue -> {
          String group = queue.getFirst().group();
          String records = Counts.of(queue.stream().mapToLong(count).sum(), "unfinished record");
          return Problem.of(
                  kind,
                  "share group " + RequestParser.quote(group) + " " + text.formatted(records),
                  remedy)
              .on(queue.stream().map(ShareRetention::id).toList())
              .inGroup(group);
        });
  }

  private static Stream<List<ShareRetention>> queues(
      List<ShareRetention> rows, ToLongFunction<ShareRetention> count) {
    return rows.stream()
        .filter(it -> count.applyAsLong(it) > 0)
        .collect(
            Collectors.groupingBy(
                it -> List.of(it.group(), it.topic()), LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .limit(MAX_PROBLEMS);
  }

  private static Problem failedRecords(List<ShareRetention> queue) {
    String group = queue.getFirst().group();
    long kept = queue.stream().mapToLong(ShareRetention::failed).sum();
    long expiring = queue.stream().mapToLong(ShareRetention::failedExpiring).sum();
    long lost = queue.stream().mapToLong(ShareRetention::failedLost).sum();
    return Problem.of(
            ProblemKind.SHARE_RECORDS_FAILED,
            "share group %s has %s"
                    .formatted(RequestParser.quote(group), Counts.of(kept + lost, "failed record"))
                + (expiring > 0 ? "; retention will soon delete " + expiring : "")
                + (lost > 0 ? "; " + lost + " can no longer be delivered" : ""),
            "Fix the workers, then run: %s. With --discard, it gives the records up."
                .formatted(new ShellCommand("group retry", group).flag("--execute")))
        .on(queue.stream().map(ShareRetention::id).toList())
        .inGroup(group);
  }

  private static List<Problem> reachedLimits(ClusterReport<List<ShareLimitUsage>> report) {
    return report.brokers().entrySet().stream()
        .flatMap(broker ->
            broker.getValue().stream()
                .filter(ShareLimitUsage::reached)
                .map(usage -> reachedLimit(broker.getKey(), usage)))
        .toList();
  }

  private static Problem reachedLimit(int broker, ShareLimitUsage usage) {
    return Problem.of(
            ProblemKind.SHARE_LIMIT_REACHED,
            "broker %s has reached its limit of %s %s, so share consumers may get no records"
                .formatted(broker, usage.max(), usage.limit()),
            usage.limit().equals(ShareLimitUsage.SESSIONS)
                ? "Raise group.share.max.share.sessions."
                : "Give it a larger heap, or move leaders to other brokers.")
        .at(List.of(broker));
  }

  private static List<Problem> problems(ClusterReport<List<SharePartitionStatus>> report) {
    var rows = report.brokers().values().stream().flatMap(List::stream).toList();
    return Stream.concat(
            rows.stream().map(QueueHealth::problem),
            rows.stream().map(QueueHealth::incompleteLetters))
        .flatMap(Optional::stream)
        .limit(MAX_PROBLEMS)
        .toList();
  }

  public static Optional<Problem> incompleteLetters(SharePartitionStatus status) {
    if (status.incompleteLetters() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.of(
                ProblemKind.SHARE_LETTERS_INCOMPLETE,
                "share group %s has %s without a copy, because the record was too large, deleted or corrupt"
                    .formatted(
                        RequestParser.quote(status.group()),
                        Counts.of(status.incompleteLetters(), "dead letter")),
                "Check the dead-letter topic's max.message.bytes. Until the originals expire, "
                    + "millrace topic send-back reads them. This warning ends after 24 hours.")
            .on(List.of(status.id()))
            .inGroup(status.group()));
  }

  public static Optional<Problem> problem(SharePartitionStatus status) {
    String group = "share group " + RequestParser.quote(status.group());
    if (status.failure().equals(SharePartitionStatus.BEYOND_LOG_END)) {
      return Optional.of(
          Problem.of(
                  ProblemKind.SHARE_BEYOND_LOG_END,
                  group + ": " + status.failure(),
                  "Stop its members, then: millrace group reset-offsets GROUP")
              .on(List.of(status.id()))
              .inGroup(status.group()));
    }
    if (!status.failure().isEmpty()) {
      return Optional.of(
          Problem.of(
                  ProblemKind.SHARE_WRITE_FAILING,
                  group + ": " + status.failure(),
                  "The broker retries, and archives no record meanwhile.")
              .on(List.of(status.id()))
              .inGroup(status.group()));
    }
    if (status.order() instanceof KeyOrderStatus order && order.limitReached()) {
      // Those who see health may have no right to read keys.
      String cause =
          order.withoutKey().blocker() instanceof KeyOrderStatus.Blocker blocker
              ? ": " + blocker.describe()
              : "";
      return Optional.of(
          Problem.of(
                  ProblemKind.SHARE_WINDOW_FULL,
                  group
                      + " has reached the limit of waiting records, so later keys wait too"
                      + cause,
                  "See the key: millrace group describe GROUP")
              .on(List.of(status.id()))
              .inGroup(status.group()));
    }
    if (status.windowFull() && status.startAgeMs() >= STALLED_MS) {
      return Optional.of(
          Problem.of(
                  ProblemKind.SHARE_WINDOW_FULL,
                  group + " gets no new records, because " + status.describeStart(),
                  "See its members: millrace group describe GROUP")
              .on(List.of(status.id()))
              .inGroup(status.group()));
    }
    return Optional.empty();
  }
}
