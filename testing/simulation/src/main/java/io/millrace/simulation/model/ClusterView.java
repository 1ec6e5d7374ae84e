package io.millrace.simulation.model;

import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.client.SignIn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/// The responses of one cluster at the end of a run. Its statements were read before its records.
///
/// @param reports by link
/// @param logs of the shared topics and their side topics
/// @param acls the topics that [#PRINCIPAL] has an ACL for
/// @param listedTopics the topics that a subscription pattern can match
public record ClusterView(
    String name,
    HealthReport health,
    List<LinkStatus> links,
    Map<String, LinkReport> reports,
    Map<TopicPartition, Contents> logs,
    Set<String> acls,
    Set<String> listedTopics) {

  /// The subject of the operator's ACLs.
  public static final String PRINCIPAL = "User:" + SignIn.CONTRACTOR;

  public static final String REMOTE_UNREADABLE = "remote_unreadable";

  /// A partition, read with `read_committed`.
  ///
  /// @param stable whether no transaction is open
  /// @param offsets of the records, by value
  public record Contents(
      long startOffset, boolean stable, List<Record> records, Map<String, Long> offsets) {
    public static Contents of(long startOffset, boolean stable, List<Record> records) {
      Map<String, Long> offsets = new LinkedHashMap<>();
      records.forEach(record -> offsets.put(ClientHistory.valueOf(record), record.offset()));
      return new Contents(startOffset, stable, records, offsets);
    }
  }

  Contents log(TopicPartition partition) {
    return logs.get(partition) instanceof Contents log ? log : Contents.of(0, true, List.of());
  }

  boolean keeps(Write.Item item) {
    return log(item.partition()).offsets.containsKey(item.value());
  }

  boolean saved(Write.Item item) {
    var side =
        new TopicPartition(
            item.partition().topic() + LinkReport.SIDE_TOPIC_SUFFIX, item.partition().partition());
    return log(side).offsets.containsKey(item.value());
  }

  boolean lacksKeys(TopicPartition partition) {
    return reports(health, MissingKeysReturn.PROBLEM, partition);
  }

  /// The end of the offsets that are reported as unreadable, or were given up in a healing; or 0.
  long unreadableBelow(TopicPartition partition) {
    return reports.values().stream()
        .flatMap(report -> report.tails().stream())
        .filter(tail ->
            tail.unreadableOffsets() > 0
                && new TopicPartition(tail.topic(), tail.partition()).equals(partition))
        .mapToLong(LinkReport.SavedTail::toOffset)
        .reduce(
            reports(health, REMOTE_UNREADABLE, partition) ? log(partition).startOffset() : 0,
            Math::max);
  }

  public static boolean reports(HealthReport health, String kind, TopicPartition partition) {
    return health.problems().stream()
        .anyMatch(it -> it.kind().equals(kind) && it.partitions().contains(partition));
  }

  boolean warnsOfLinks() {
    return health.problems().stream().anyMatch(problem -> problem.kind().startsWith("link_"));
  }
}
