package io.millrace.admin.link;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The records that failovers have removed from the topics of a link, in both clusters.
///
/// @param complete false while more records may be added to the report
/// @param pending why the report is not complete
/// @param records the distinct saved records, except those of transactions that were still open
public record LinkReport(
    String name, boolean complete, List<String> pending, long records, List<SavedTail> tails) {

  /// A side topic has the name of its topic with this suffix, and the same partitions.
  public static final String SIDE_TOPIC_SUFFIX = ".diverged";

  private static final int MAX_BASE_NAME = 230;

  // Headers that follow a saved record's own. Their values are text.
  public static final String OFFSET_HEADER = "millrace.link.offset";
  public static final String LEADER_EPOCH_HEADER = "millrace.link.leader.epoch";
  public static final String PRODUCER_HEADER = "millrace.link.producer.id";

  /// `none`, `committed` or `open`. Records of aborted transactions are not saved.
  public static final String TRANSACTION_HEADER = "millrace.link.transaction";

  /// One truncation of one partition.
  ///
  /// @param clusterId the cluster that has the side topic
  /// @param fromOffset the offset at which the log was truncated
  /// @param toOffset the log end before that
  /// @param records the number saved, including records below `fromOffset` whose transaction the
  ///   failover aborted
  /// @param recordsByLeaderEpoch without open transactions; the 100th epoch includes all later ones
  /// @param producerIds at most 100
  public record SavedTail(
      String clusterId,
      String topic,
      int partition,
      long fromOffset,
      long toOffset,
      long records,
      Map<Integer, Long> recordsByLeaderEpoch,
      long committedTransactions,
      List<Long> producerIds,
      String sideTopic,
      long savedAtMs) {}

  /// Both clusters save the records that a closed cut removes. A leader epoch has one writer and
  /// both truncate at the same offset, so the larger copy of an epoch contains the smaller.
  public static LinkReport of(String name, List<String> pending, List<SavedTail> tails) {
    record Epoch(String topic, int partition, int leaderEpoch) {}
    Map<Epoch, Map<String, Long>> copies = new HashMap<>();
    for (SavedTail tail : tails) {
      tail.recordsByLeaderEpoch.forEach((epoch, count) ->
          copies
              .computeIfAbsent(new Epoch(tail.topic, tail.partition, epoch), _ -> new HashMap<>())
              .merge(tail.clusterId, count, Long::sum));
    }
    long records =
        copies.values().stream().mapToLong(byCluster -> Collections.max(byCluster.values())).sum();
    return new LinkReport(name, pending.isEmpty(), pending, records, tails);
  }

  public static String sideTopicOf(String topic) {
    return (topic.length() <= MAX_BASE_NAME
            ? topic
            : topic.substring(0, MAX_BASE_NAME) + Integer.toHexString(topic.hashCode()))
        + SIDE_TOPIC_SUFFIX;
  }
}
