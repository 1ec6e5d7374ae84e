package io.millrace.console.health;

import io.millrace.console.report.TieredPartition;
import io.millrace.replication.repair.Unrepaired;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What brokers report of old records, on their disks and in remote storage. Kafka's APIs tell
/// nothing of it, and writes go on whatever is wrong here.
///
/// @param tiered by the leader's id
/// @param corrupt by the broker's id
public record StoredRecords(
    Map<Integer, List<TieredPartition>> tiered, Map<Integer, List<Unrepaired>> corrupt) {

  static final String STORE_FAILS = "store_failing";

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
    List<TieredPartition> failing =
        tiered.values().stream()
            .flatMap(Collection::stream)
            .filter(partition -> !partition.failure().isEmpty())
            .filter(partition -> seen.test(partition.id().topic()))
            .toList();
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
    return Problem.warning("corrupt_records", text, remedy)
        .on(ranges.stream().map(Unrepaired::partition).distinct().toList())
        .at(List.of(broker));
  }

  /// One problem for all, since partitions mostly fail together with their store.
  private static Problem ofStore(List<TieredPartition> failing) {
    TieredPartition first = failing.getFirst();
    String text =
        String.format(
            Locale.ROOT,
            "tiered storage fails for %,d %s. The leader of %s %s",
            failing.size(),
            failing.size() == 1 ? "partition" : "partitions",
            first.id(),
            first.failure());
    return Problem.warning(
            STORE_FAILS,
            text,
            "check the store: without it disks fill, and old records cannot be read")
        .on(failing.stream().map(TieredPartition::id).toList());
  }
}
