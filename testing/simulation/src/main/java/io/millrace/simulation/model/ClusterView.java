package io.millrace.simulation.model;

import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.client.SignIn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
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

  /// A view without statements of the cluster.
  public static ClusterView of(String name, Map<TopicPartition, Contents> logs) {
    var health = new HealthReport(true, true, true, true, 0, 0, List.of(), List.of(), List.of());
    return new ClusterView(name, health, List.of(), Map.of(), logs, Set.of(), Set.of());
  }

  /// A partition.
  ///
  /// @param endOffset the end of the read: the last stable offset
  /// @param stable whether no transaction is open
  /// @param records as `read_committed` returns them
  /// @param offsets of those records, by value
  /// @param stored the offsets of all records by value, also of aborted and unstable ones
  public record Contents(
      Uuid topicId,
      long startOffset,
      long endOffset,
      boolean stable,
      List<Record> records,
      Map<String, Long> offsets,
      Map<String, Long> stored) {
    static final Contents ABSENT = of(Uuid.ZERO_UUID, 0, 0, true, List.of(), List.of());

    public static Contents of(
        Uuid topicId,
        long startOffset,
        long endOffset,
        boolean stable,
        List<Record> records,
        List<Record> stored) {
      return new Contents(
          topicId, startOffset, endOffset, stable, records, offsets(records), offsets(stored));
    }

    private static Map<String, Long> offsets(List<Record> records) {
      Map<String, Long> offsets = new LinkedHashMap<>();
      records.forEach(record -> offsets.put(ClientHistory.valueOf(record), record.offset()));
      return offsets;
    }
  }

  Contents log(TopicPartition partition) {
    return logs.getOrDefault(partition, Contents.ABSENT);
  }

  Contents sideLog(TopicPartition partition) {
    return log(
        new TopicPartition(
            partition.topic() + LinkReport.SIDE_TOPIC_SUFFIX, partition.partition()));
  }

  /// Whether the read has passed the record's offset, in the topic that acknowledged it.
  boolean hasPassed(Write.Item item) {
    Contents log = log(item.partition());
    return item.mayBeIn(log.topicId) && item.offset() >= 0 && item.offset() < log.endOffset;
  }

  boolean hasUnstable(Write.Item item) {
    Contents log = log(item.partition());
    return log.stored.getOrDefault(item.value(), -1L) >= log.endOffset;
  }

  boolean keeps(Write.Item item) {
    return log(item.partition()).offsets.containsKey(item.value());
  }

  boolean keepsAbove(Write.Item item, long offset) {
    return log(item.partition()).offsets.getOrDefault(item.value(), -1L) > offset;
  }

  boolean saved(Write.Item item) {
    return sideLog(item.partition()).offsets.containsKey(item.value());
  }

  boolean lacksKeys(TopicPartition partition) {
    return reports(health, MissingKeysReturn.PROBLEM, partition);
  }

  Stream<LinkReport.SavedTail> tails(TopicPartition partition) {
    return reports.values().stream()
        .flatMap(report -> report.tails().stream())
        .filter(tail -> new TopicPartition(tail.topic(), tail.partition()).equals(partition));
  }

  public static boolean reports(HealthReport health, String kind, TopicPartition partition) {
    return health.problems().stream()
        .anyMatch(it -> it.kind().equals(kind) && it.partitions().contains(partition));
  }

  /// A link with such a problem still works, so its warning excuses nothing.
  static boolean isAdvisory(String problem) {
    return problem.equals(LinkStatus.UNCERTAIN_TAIL) || problem.startsWith(LinkStatus.CAN_SKIP);
  }

  boolean warnsOfLinks() {
    List<String> problems = links.stream().flatMap(link -> link.problems().stream()).toList();
    boolean onlyAdvisory =
        !problems.isEmpty() && problems.stream().allMatch(ClusterView::isAdvisory);
    return health.problems().stream()
        .map(HealthReport.Entry::kind)
        .anyMatch(
            kind -> kind.startsWith("link_") && !(onlyAdvisory && kind.equals("link_failing")));
  }
}
