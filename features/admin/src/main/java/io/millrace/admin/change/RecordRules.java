package io.millrace.admin.change;

import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.admin.text.Counts;
import io.millrace.admin.topic.LogRange;
import io.millrace.log.config.SystemTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/// The rules for deleting, trimming and expanding topics.
final class RecordRules {
  private RecordRules() {}

  static Review delete(DeleteTopic change, Facts facts, Usage usage) {
    if (Topic.isInternal(change.topic())) {
      return Review.of(Undo.ofInternalTopic(coordinatorState(change), facts));
    }
    Map<Integer, Long> all = wholeTopic(change.topic(), facts);
    return Review.of(Undo.ofTopic(loss(change, all, usage), change.topic(), facts))
        .and(unread(change.topic(), all, usage));
  }

  static Review trim(Trim change, Facts facts, Usage usage) {
    if (Topic.isInternal(change.topic())) {
      return Review.refused("An internal topic cannot be trimmed.");
    }
    String policy = facts.setting(change.resource(), TopicConfig.CLEANUP_POLICY_CONFIG);
    if (SettingChange.includes(policy, TopicConfig.CLEANUP_POLICY_COMPACT)
        && !SettingChange.includes(policy, TopicConfig.CLEANUP_POLICY_DELETE)) {
      return Review.refused(
          "A compacted topic can be trimmed only if its cleanup.policy includes delete. To add that without expiring records, also set retention.ms=-1 and retention.bytes=-1.");
    }
    if (change.offsets().isEmpty()) {
      return Review.SAFE;
    }
    Risk loss = loss(change, change.offsets(), usage);
    return Review.of(
            isRoutine(change) || SystemTopics.contains(change.topic())
                ? Undo.erasureOfRecords(loss, facts)
                : Undo.ofTrim(loss, change.resource(), facts))
        .and(unread(change.topic(), change.offsets(), usage));
  }

  /// Coordinators find their state by a hash modulo the partition count. [QueueRules] covers share
  /// state.
  static Review addPartitions(AddPartitions change, Facts facts) {
    if (change.count() <= facts.partitions(change.topic()).size()
        || change.topic().equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
      return Review.SAFE;
    }
    if (Topic.isInternal(change.topic())) {
      return Review.of(coordinatorState(change));
    }
    String policy = facts.setting(change.resource(), TopicConfig.CLEANUP_POLICY_CONFIG);
    String detail =
        "Keys move to other partitions, so consumers can receive a key's new records before its old ones.";
    if (SettingChange.includes(policy, TopicConfig.CLEANUP_POLICY_COMPACT)) {
      detail +=
          " The topic is compacted: new values and tombstones of a moved key no longer replace its old value.";
    }
    Risk keys = Undo.impossible(change.risk(Kind.WEAKENS_GUARANTEE, detail));
    return facts.initializesAddedPartitions()
        ? Review.of(keys)
        : Review.of(
            keys,
            change.risk(
                Kind.SKIPS_RECORDS,
                "In this cluster, groups with auto.offset.reset=latest can skip the first records of the added partitions."));
  }

  /// Kafka Streams trims its repartition topics continuously.
  static boolean isRoutine(Trim trim) {
    return trim.topic().endsWith("-repartition");
  }

  /// The caller has named a topic, but none of the groups or transactions in it.
  static Risk coordinatorState(Change change) {
    return Undo.impossible(
            change.resource().name().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
                ? change.risk(
                    Kind.LOSES_RECORDS,
                    "All transactions can lose their state, which this internal topic stores.")
                : change.risk(
                    Kind.LOSES_OFFSETS,
                    "All groups can lose their offsets, which this internal topic stores."))
        .requiringConsent();
  }

  static Map<Integer, Long> wholeTopic(String topic, Facts facts) {
    Map<Integer, Long> offsets = new TreeMap<>();
    facts
        .partitions(topic)
        .keySet()
        .forEach(index -> offsets.put(index, DeleteRecordsRequest.HIGH_WATERMARK));
    return offsets;
  }

  private static Risk loss(Change.OfTopic change, Map<Integer, Long> offsets, Usage usage) {
    List<Risk.Range> ranges = new ArrayList<>();
    offsets.forEach((index, offset) -> {
      var partition = new TopicPartition(change.topic(), index);
      if (usage.ranges().get(partition) instanceof LogRange log) {
        ranges.add(new Risk.Range(partition, log.start(), end(log, offset)));
      }
    });
    String count = Counts.of(ranges.stream().mapToLong(it -> it.to() - it.from()).sum(), "record");
    String amount =
        ranges.isEmpty()
            ? "an unknown number of records"
            : ranges.size() < offsets.size() ? "at least " + count : count;
    return change.risk(Kind.LOSES_RECORDS, "Deletes " + amount + ".").withRanges(ranges);
  }

  private static long end(LogRange log, long offset) {
    return offset < 0 ? log.end() : Math.clamp(offset, log.start(), log.end());
  }

  /// The groups that have not processed all records below these offsets.
  static Review unread(String topic, Map<Integer, Long> offsets, Usage usage) {
    List<Risk> risks = new ArrayList<>();
    for (LagReport.Group group : usage.groups().values()) {
      List<Risk.Range> ranges = new ArrayList<>();
      long records = 0;
      for (LagReport.Partition row : group.partitions()) {
        var partition = new TopicPartition(row.topic(), row.partition());
        if (row.topic().equals(topic)
            && offsets.get(row.partition()) instanceof Long offset
            && usage.ranges().get(partition) instanceof LogRange log) {
          long from = Math.max(log.start(), Objects.requireNonNullElse(row.committed(), 0L));
          long count =
              Math.min(
                  end(log, offset) - from, Objects.requireNonNullElse(row.lag(), Long.MAX_VALUE));
          if (count > 0) {
            ranges.add(new Risk.Range(partition, from, end(log, offset)));
            records += count;
          }
        }
      }
      if (records > 0) {
        String noun = group.type() == GroupType.SHARE ? "unfinished job" : "unread record";
        risks.add(
            Risk.of(
                    Kind.LOSES_RECORDS,
                    "group " + group.group(),
                    "The group can lose " + Counts.of(records, noun) + ".")
                .withRanges(ranges));
      }
    }
    if (!usage.complete()) {
      risks.add(
          Risk.of(Kind.UNKNOWN, "topic " + topic, "The offsets of some groups are unavailable."));
    }
    return Review.of(risks);
  }
}
