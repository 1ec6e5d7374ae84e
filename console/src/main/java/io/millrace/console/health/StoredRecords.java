package io.millrace.console.health;

import io.millrace.console.report.Reports;
import io.millrace.console.report.TieredPartition;
import io.millrace.replication.repair.Unrepaired;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What brokers report of old records, on their disks and in remote storage. Kafka's APIs tell
/// nothing of it, and writes go on whatever is wrong here.
///
/// @param tiered by the leader's id
/// @param corrupt by the broker's id
public record StoredRecords(
    Map<Integer, List<TieredPartition>> tiered, Map<Integer, List<Unrepaired>> corrupt) {

  static final String STORE_FAILS = "store_failing";
  static final String CORRUPT = "corrupt_records";

  /// Where nobody tells.
  public static final StoredRecords UNKNOWN = new StoredRecords(Map.of(), Map.of());

  /// Blocks.
  public static StoredRecords ask(Reports reports) throws InterruptedException {
    return new StoredRecords(reports.tiered(), reports.unrepaired());
  }

  /// What the leaders of tiered partitions cannot do with the store, and why.
  public Map<TopicPartition, String> storeFailures() {
    Map<TopicPartition, String> failures = new LinkedHashMap<>();
    tiered.values().stream()
        .flatMap(Collection::stream)
        .filter(partition -> !partition.failure().isEmpty())
        .forEach(partition -> failures.put(partition.id(), partition.failure()));
    return failures;
  }

  /// Null for a topic that is not tiered.
  public @Nullable Long remoteBytes(String topic) {
    return tiered.values().stream()
        .flatMap(Collection::stream)
        .filter(partition -> partition.id().topic().equals(topic))
        .map(TieredPartition::remoteBytes)
        .reduce(Long::sum)
        .orElse(null);
  }

  /// @param seen the topics that count
  public List<Problem> problems(Predicate<String> seen) {
    List<Problem> problems = new ArrayList<>();
    corrupt.forEach((broker, all) -> {
      List<Unrepaired> ranges =
          all.stream().filter(it -> seen.test(it.partition().topic())).toList();
      if (!ranges.isEmpty()) {
        problems.add(ofDisk(broker, ranges));
      }
    });
    Map<TopicPartition, String> failing = storeFailures();
    failing.keySet().removeIf(partition -> !seen.test(partition.topic()));
    if (!failing.isEmpty()) {
      problems.add(ofStore(failing));
    }
    return problems;
  }

  private static Problem ofDisk(int broker, List<Unrepaired> ranges) {
    Unrepaired worst =
        ranges.stream().filter(Unrepaired::lost).findFirst().orElse(ranges.getFirst());
    String text =
        String.format(
            Locale.ROOT,
            "offsets %d to %d of %s are corrupt on broker %d, and no %s has them%s",
            worst.firstOffset(),
            worst.lastOffset(),
            worst.partition(),
            broker,
            worst.lost() ? "other replica" : "replica that answers",
            ranges.size() == 1 ? "" : ". The broker has " + ranges.size() + " corrupt ranges");
    String remedy =
        worst.lost()
            ? "restore the bytes that the broker's log names, or delete the records by millrace topic trim"
            : "start the brokers of the other replicas";
    return Problem.warning(CORRUPT, text, remedy)
        .on(ranges.stream().map(Unrepaired::partition).distinct().toList())
        .at(List.of(broker));
  }

  /// One problem for all, since partitions mostly fail together with their store.
  private static Problem ofStore(Map<TopicPartition, String> failing) {
    Map.Entry<TopicPartition, String> first = failing.entrySet().iterator().next();
    String text =
        String.format(
            Locale.ROOT,
            "tiered storage fails for %,d %s. The leader of %s %s",
            failing.size(),
            failing.size() == 1 ? "partition" : "partitions",
            first.getKey(),
            first.getValue());
    return Problem.warning(
            STORE_FAILS,
            text,
            "check the store: without it disks fill, and old records cannot be read")
        .on(failing.keySet());
  }
}
