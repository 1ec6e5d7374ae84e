package io.millrace.admin.health;

import io.millrace.admin.report.CorruptRange;
import io.millrace.admin.report.TieredPartition;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/// Finds corrupt records on local disks and failures of tiered storage.
final class StorageHealth {

  private static final String NAME = "storage";

  private static final String GIVE_UP =
      "export the earlier records and delete them with the unreadable ones by millrace topic trim."
          + " A compact-only topic needs cleanup.policy=compact,delete retention.ms=-1 retention.bytes=-1 during the trim."
          + " On a mirror, follow millrace link status instead. If the mirror stays unreadable, export the records that its source lacks, delete the mirror topic,"
          + " purge it from the trash, and delete and create the link once the topic's objects have left the store";

  private StorageHealth() {}

  static void check(HealthSnapshot snapshot, Findings findings) {
    findings.runOrSkip(
        NAME, snapshot.stored(), stored -> check(snapshot.cluster(), stored, findings));
  }

  private static void check(ClusterFacts cluster, StoredRecords stored, Findings findings) {
    stored
        .corrupt()
        .forEach((broker, ranges) -> {
          if (!ranges.isEmpty()) {
            findings.add(ofDisk(broker, ranges));
          }
        });
    Map<TopicPartition, String> failing = stored.storeFailures();
    if (!failing.isEmpty()) {
      findings.add(ofStore(failing));
    }
    checkReadable(stored, findings);
    for (Node broker : cluster.brokers().values()) {
      if (!broker.isFenced() && !stored.covers(broker.id())) {
        findings.skip(NAME, "broker " + broker.id() + " did not report on its stored records");
      }
    }
  }

  private static void checkReadable(StoredRecords stored, Findings findings) {
    List<TopicPartition> partitions =
        stored.tiered().values().stream()
            .flatMap(List::stream)
            .filter(TieredPartition::unreadable)
            .map(TieredPartition::id)
            .toList();
    if (partitions.isEmpty()) {
      return;
    }
    findings.unreadable(partitions);
    findings.add(
        Problem.of(
                ProblemKind.REMOTE_UNREADABLE,
                "some remote records cannot be read",
                "millrace tier status and millrace tier verify show why; put missing objects back, or "
                    + GIVE_UP)
            .on(partitions));
  }

  private static Problem ofDisk(int broker, List<CorruptRange> ranges) {
    CorruptRange worst =
        ranges.stream().filter(CorruptRange::lost).findFirst().orElse(ranges.getFirst());
    String text =
        String.format(
            Locale.ROOT,
            "offsets %d to %d of %s are corrupt on broker %d, and no %s has them%s",
            worst.firstOffset(),
            worst.lastOffset(),
            worst.partition(),
            broker,
            worst.lost() ? "other replica" : "responding replica",
            ranges.size() == 1 ? "" : ". The broker has " + ranges.size() + " corrupt ranges");
    String remedy =
        worst.lost()
            ? "restore the bytes that the broker's log names, or " + GIVE_UP
            : "start the brokers of the other replicas";
    return Problem.of(ProblemKind.CORRUPT_RECORDS, text, remedy)
        .on(ranges.stream().map(CorruptRange::partition).distinct().toList())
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
    return Problem.of(
            ProblemKind.STORE_FAILING,
            text,
            "check the store: without it disks fill, and old records cannot be read")
        .on(failing.keySet());
  }
}
