package io.millrace.management.clients;

import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.NextRecord;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.topic.LogRange;
import io.millrace.management.clients.GroupHealth.Retention;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the records that a group has lost to retention, or soon will.
final class ExpiringRecords {
  private static final double RETENTION_SHARE = 0.8;
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  /// By group, the first offset with a record after each committed one. Once the log is deleted,
  /// only this tells lost records from transaction markers.
  private final Map<String, Map<Waiting, Long>> firstUnread = new HashMap<>();

  void retainAll(Set<String> groups) {
    firstUnread.keySet().retainAll(groups);
  }

  void observe(GroupFacts facts) {
    Map<Waiting, Long> before = firstUnread.getOrDefault(facts.id(), Map.of());
    Map<Waiting, Long> known = new HashMap<>();
    for (PartitionLag lag : facts.behind()) {
      if (lag.committed() instanceof Long committed) {
        var position = new Waiting(lag.partition(), committed);
        if (lag.nextRecord() instanceof NextRecord next && next.from() == committed) {
          known.put(position, next.offset());
        } else if (before.get(position) instanceof Long offset) {
          known.put(position, offset);
        }
      }
    }
    firstUnread.compute(facts.id(), (_, _) -> known.isEmpty() ? null : known);
  }

  /// @param ageMs of the next record
  /// @param logBytes 0 if unknown
  @Nullable Problem problem(
      GroupFacts facts,
      PartitionLag lag,
      @Nullable Long ageMs,
      long logBytes,
      Retention limit,
      long nowMs) {
    if (!(lag.committed() instanceof Long committed && lag.range() instanceof LogRange range)) {
      return null;
    }
    boolean isUsed =
        (!facts.group().members().isEmpty() && lag.hasUnreadRecord())
            || !isAbandoned(nowMs - facts.lastCommitMs(), limit);
    long lost = lost(facts.id(), new Waiting(lag.partition(), committed), range);
    // Assumes records of equal size.
    long offsets = range.end() - committed;
    long unreadBytes = (long) ((double) logBytes * offsets / Math.max(offsets, range.records()));
    String text;
    String remedy;
    if (lost > 0) {
      if (!isUsed) {
        return null;
      }
      text =
          "has not committed %s that retention or a trim has deleted"
              .formatted(Counts.of(lost, "record"));
      remedy =
          "start or add consumers, or raise retention.ms and retention.bytes. To see its lag, run: "
              + facts.describe();
    } else if (!lag.hasUnreadRecord()) {
      return null;
    } else if (ageMs != null && limit.ms() > 0 && ageMs > limit.ms() * RETENTION_SHARE) {
      text =
          "has unread records that are %s old, and retention deletes them after %s"
              .formatted(Durations.rounded(ageMs), Durations.rounded(limit.ms()));
      remedy =
          "start or add consumers. To keep the records longer, run: "
              + raise(lag, "retention.ms", limit.ms(), ageMs);
    } else if (isUsed && limit.bytes() > 0 && unreadBytes > limit.bytes() * RETENTION_SHARE) {
      text =
          "has about %s unread in a partition, and retention keeps %s"
              .formatted(ByteCount.text(unreadBytes), ByteCount.text(limit.bytes()));
      remedy =
          "start or add consumers. To keep more records, run: "
              + raise(lag, "retention.bytes", limit.bytes(), unreadBytes);
    } else {
      return null;
    }
    return Problem.of(
            ProblemKind.GROUP_RECORDS_EXPIRING, "group " + facts.id() + " " + text, remedy)
        .on(List.of(lag.partition()))
        .inGroup(facts.id());
  }

  /// A stopped group would otherwise be reported until its offsets expire. It counts for two days,
  /// which covers a nightly job, and again for a day when its first unread records expire by age.
  private static boolean isAbandoned(long idleMs, Retention limit) {
    return idleMs > 2 * DAY_MS
        && (limit.ms() <= 0 || idleMs < limit.ms() || idleMs - limit.ms() > DAY_MS);
  }

  private long lost(String group, Waiting committed, LogRange range) {
    if (firstUnread.getOrDefault(group, Map.of()).get(committed) instanceof Long first) {
      return range.start() - first;
    }
    long offsets = range.start() - committed.offset();
    return offsets > 1 ? offsets : 0; // One offset may have been a marker.
  }

  private static ShellCommand raise(PartitionLag lag, String key, long limit, long used) {
    return new ShellCommand(
        "config set", "topic", lag.partition().topic(), key + "=" + limit * (2 * used / limit + 1));
  }
}
