package io.millrace.admin.link;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The records that failovers have removed from the topics of a link, in both clusters.
///
/// @param complete false while more records may be added to the report, or a loss is unknown
/// @param pending why the report is not complete
/// @param records the distinct saved records, except unverified ones and those of transactions that
///   were still open
public record LinkReport(
    String name,
    boolean complete,
    List<String> pending,
    long records,
    List<SavedTail> tails,
    List<LinkGap> gaps,
    List<SwitchOffsets> switches) {

  /// A side topic has the name of its topic with this suffix, and the same partitions.
  public static final String SIDE_TOPIC_SUFFIX = ".diverged";

  private static final int MAX_BASE_NAME = 230;

  // Headers that follow a saved record's own. Their values are text.
  public static final String OFFSET_HEADER = "millrace.link.offset";
  public static final String LEADER_EPOCH_HEADER = "millrace.link.leader.epoch";
  public static final String PRODUCER_HEADER = "millrace.link.producer.id";

  /// `none`, `committed` or `open`. Records of aborted transactions are not saved.
  public static final String TRANSACTION_HEADER = "millrace.link.transaction";

  /// `true` on a record below the divergence whose offset the source has compacted or deleted. It
  /// was mirrored, unless its tail is uncertain, or a cluster has reused its leader epoch after a
  /// restore.
  public static final String UNVERIFIED_HEADER = "millrace.link.unverified";

  /// One truncation of one partition.
  ///
  /// @param clusterId the cluster that has the side topic; `ID/INCARNATION` if both have that id
  /// @param fromOffset the offset at which the log was truncated
  /// @param toOffset the log end before that
  /// @param records the number saved, including records below `fromOffset` whose transaction the
  ///   failover aborted
  /// @param unverifiedRecords those of `records` that have the [#UNVERIFIED_HEADER]
  /// @param recordsByLeaderEpoch without open transactions and unverified records; the 100th epoch
  ///   includes all later ones
  /// @param producerIds at most 100
  /// @param unreadableOffsets the number given up with missing or damaged remote segments
  /// @param compactedOffsets the number of diverged offsets that compaction had emptied
  /// @param uncertain whether a trim or compaction has made it unknown which records diverged
  /// @param ownWrites whether the cluster had mirrored none of `recordsByLeaderEpoch`; omitted if
  ///   false, and by earlier releases
  public record SavedTail(
      String clusterId,
      String topic,
      int partition,
      long fromOffset,
      long toOffset,
      long records,
      long unverifiedRecords,
      Map<Integer, Long> recordsByLeaderEpoch,
      long committedTransactions,
      List<Long> producerIds,
      String sideTopic,
      long savedAtMs,
      long unreadableOffsets,
      long compactedOffsets,
      boolean uncertain,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ownWrites) {}

  /// The part of one cluster.
  public static LinkReport of(
      String name,
      List<String> pending,
      List<SavedTail> tails,
      List<LinkGap> gaps,
      List<SwitchOffsets> switches) {
    return new LinkReport(
        name, pending.isEmpty(), pending, count(List.of(tails)), tails, gaps, switches);
  }

  public static LinkReport of(String name, List<String> pending) {
    return of(name, pending, List.of(), List.of(), List.of());
  }

  /// For the part of one cluster.
  public LinkReport filter(Predicate<String> topics) {
    return of(
        name,
        pending,
        tails.stream().filter(it -> topics.test(it.topic)).toList(),
        gaps.stream().filter(it -> topics.test(it.topic())).toList(),
        switches.stream().map(it -> it.filter(topics)).toList());
  }

  /// Adds the parts of the other clusters.
  public LinkReport and(List<LinkReport> others) {
    List<LinkReport> parts = concat(List.of(this), others);
    return new LinkReport(
        name,
        parts.stream().allMatch(LinkReport::complete),
        parts.stream().flatMap(it -> it.pending.stream()).distinct().toList(),
        count(parts.stream().map(LinkReport::tails).toList()),
        parts.stream().flatMap(it -> it.tails.stream()).toList(),
        parts.stream().flatMap(it -> it.gaps.stream()).toList(),
        parts.stream().flatMap(it -> it.switches.stream()).toList());
  }

  public LinkReport withPending(List<String> reasons) {
    return new LinkReport(
        name,
        complete && reasons.isEmpty(),
        concat(pending, reasons),
        records,
        tails,
        gaps,
        switches);
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /// Both clusters save the records that a closed cut removes. A leader epoch has one writer and
  /// both truncate at the same offset, so the larger copy of an epoch contains the smaller.
  private static long count(List<List<SavedTail>> byCluster) {
    record Epoch(String topic, int partition, int leaderEpoch) {}
    Map<Epoch, Long> largest = new HashMap<>();
    for (List<SavedTail> tails : byCluster) {
      Map<Epoch, Long> saved = new HashMap<>();
      for (SavedTail tail : tails) {
        tail.recordsByLeaderEpoch.forEach((epoch, count) ->
            saved.merge(new Epoch(tail.topic, tail.partition, epoch), count, Long::sum));
      }
      saved.forEach((epoch, count) -> largest.merge(epoch, count, Math::max));
    }
    return largest.values().stream().mapToLong(Long::longValue).sum();
  }

  public static String sideTopicOf(String topic) {
    return (topic.length() <= MAX_BASE_NAME
            ? topic
            : topic.substring(0, MAX_BASE_NAME) + Integer.toHexString(topic.hashCode()))
        + SIDE_TOPIC_SUFFIX;
  }
}
