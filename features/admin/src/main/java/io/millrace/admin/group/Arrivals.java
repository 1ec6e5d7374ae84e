package io.millrace.admin.group;

import io.millrace.admin.topic.PartitionOffsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// When the record arrived that a group reads next. Nothing is read for it: the brokers' time index
/// is asked some times over, each time for half of the range that is left.
public final class Arrivals {

  /// Nine do for one group; more serve groups that wait at different records of one partition.
  private static final int MOST_ROUNDS = 27;

  /// A range of ages whose end is so many times its beginning is small enough.
  private static final double ENOUGH = 1.06;

  /// The number of new records whose timestamps one call looks up.
  private static final int MAX_LOOKUPS = 500;

  private static final double LEAST_MS = 500;
  private static final double MOST_MS = 45 * 86_400_000.0;

  /// The brokers' time index.
  @FunctionalInterface
  public interface TimeIndex {
    /// @param timesMs since 1970
    /// @return offsets of the first records of these times or later, -1 where there are none;
    ///   partitions that nobody answers for are missing
    Map<TopicPartition, Long> firstSince(Map<TopicPartition, Long> timesMs);
  }

  private Map<Waiting, Long> known = new HashMap<>();
  private Set<Waiting> waitedBefore = Set.of();

  /// The time index of the brokers that an admin client knows.
  public static TimeIndex index(Admin admin, int timeoutMs) {
    return timesMs ->
        PartitionOffsets.ask(
                admin,
                timesMs.keySet(),
                it -> OffsetSpec.forTimestamp(Objects.requireNonNull(timesMs.get(it))),
                new ListOffsetsOptions().timeoutMs(timeoutMs))
            .offsets();
  }

  /// A record that has not been read.
  public record Waiting(TopicPartition partition, long offset) {}

  /// The timestamps of the records that these groups read next. Large lags are looked up first.
  public Map<Waiting, Long> ofGroups(Collection<GroupProgress> groups, TimeIndex index) {
    List<Waiting> waiting =
        groups.stream()
            .flatMap(group -> group.partitions().stream())
            .sorted(Comparator.comparingLong(it -> -Objects.requireNonNullElse(it.lag(), 0L)))
            .flatMap(it -> Stream.ofNullable(it.next()))
            .distinct()
            .toList();
    return of(choose(waiting, MAX_LOOKUPS), index);
  }

  /// Those that are dated already, and so many more. Records that waited at the last choice, too,
  /// come first: busy groups must not keep one that stands still from being noticed.
  List<Waiting> choose(List<Waiting> waiting, int more) {
    Set<Waiting> before = waitedBefore;
    waitedBefore = new HashSet<>(waiting);
    return Stream.concat(
            waiting.stream().filter(known::containsKey),
            waiting.stream()
                .filter(each -> !known.containsKey(each))
                .sorted(Comparator.comparing(each -> !before.contains(each)))
                .limit(more))
        .toList();
  }

  /// Its time, within some 6 % of its age; missing where nobody knows.
  Map<Waiting, Long> of(Collection<Waiting> wanted, TimeIndex index) {
    Map<Waiting, Long> found = new HashMap<>();
    Map<Waiting, double[]> ages = new HashMap<>();
    for (Waiting each : wanted) {
      Long before = known.get(each);
      if (before == null) {
        ages.put(each, new double[] {LEAST_MS, MOST_MS});
      } else {
        found.put(each, before);
      }
    }
    long nowMs = System.currentTimeMillis();
    Map<TopicPartition, Double> questions = questions(ages);
    for (int round = 0; round < MOST_ROUNDS && !questions.isEmpty(); round++) {
      Map<TopicPartition, Long> asked = new HashMap<>();
      questions.forEach((partition, age) -> asked.put(partition, nowMs - age.longValue()));
      Map<TopicPartition, Long> answers = index.firstSince(asked);
      Map<TopicPartition, Double> answered = questions;
      ages.keySet()
          .removeIf(
              each -> answered.containsKey(each.partition) && !answers.containsKey(each.partition));
      ages.forEach((each, range) -> {
        Double age = answered.get(each.partition);
        Long first = answers.get(each.partition);
        if (age != null && first != null) {
          narrow(range, age, first >= 0 && first <= each.offset);
        }
      });
      questions = questions(ages);
    }
    ages.forEach((each, range) -> found.put(each, nowMs - (long) middle(range)));
    known = found;
    return found;
  }

  /// An age for each partition: what halves the widest range there. The others that wait in it
  /// learn from the answer, too.
  private static Map<TopicPartition, Double> questions(Map<Waiting, double[]> ages) {
    Map<TopicPartition, double[]> widest = new HashMap<>();
    ages.forEach((each, range) -> {
      if (range[1] > range[0] * ENOUGH) {
        widest.merge(
            each.partition,
            range,
            (one, other) -> one[1] / one[0] >= other[1] / other[0] ? one : other);
      }
    });
    Map<TopicPartition, Double> questions = new HashMap<>();
    widest.forEach((partition, range) -> questions.put(partition, middle(range)));
    return questions;
  }

  /// @param younger whether the record came at that age or later
  private static void narrow(double[] range, double age, boolean younger) {
    if (younger) {
      range[1] = Math.max(range[0], Math.min(range[1], age));
    } else {
      range[0] = Math.min(range[1], Math.max(range[0], age));
    }
  }

  /// Of ages, a minute more counts less the older they are.
  private static double middle(double[] range) {
    return Math.sqrt(range[0] * range[1]);
  }
}
