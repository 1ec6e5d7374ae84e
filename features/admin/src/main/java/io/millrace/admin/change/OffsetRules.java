package io.millrace.admin.change;

import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.admin.text.Counts;
import io.millrace.admin.topic.PartitionOffsets;
import io.millrace.admin.trash.UndoReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/// The rules for resetting and deleting the offsets of a group.
final class OffsetRules {
  private OffsetRules() {}

  static Review review(Change.OfGroup change, Facts facts, Usage usage) {
    if (!usage.knows(change.group())) {
      Review unknown =
          Review.of(
              change.risk(Kind.LOSES_OFFSETS, "The group's current offsets are unavailable."));
      return change instanceof ResetOffsets
          ? unknown.and(Review.of(change.risk(Kind.SKIPS_RECORDS, "The group may skip records.")))
          : unknown;
    }
    LagReport.Group group = usage.groups().get(change.group());
    if (group == null) {
      return Review.SAFE;
    }
    Map<TopicPartition, Long> committed = new TreeMap<>(PartitionOffsets.ORDER);
    for (LagReport.Partition row : group.partitions()) {
      var partition = new TopicPartition(row.topic(), row.partition());
      if (row.committed() instanceof Long offset && change.covers(partition)) {
        committed.put(partition, offset);
      }
    }
    Optional<Risk> risk =
        change instanceof ResetOffsets reset
            ? reset(reset, group.type(), committed)
            : deletion(change, committed.size());
    Map<TopicPartition, Long> former =
        change instanceof ResetOffsets reset ? replaced(reset, committed, group.type()) : committed;
    return new Review(
        refusals(change, group),
        risk
            .map(it ->
                former.isEmpty()
                    ? Undo.impossible(it)
                    : Undo.ofOffsets(it, change.group(), former, facts))
            .stream()
            .toList());
  }

  /// The former offsets of the partitions that a reset changes, as the trash saves them.
  private static Map<TopicPartition, Long> replaced(
      ResetOffsets reset, Map<TopicPartition, Long> committed, GroupType type) {
    Map<TopicPartition, Long> former = new HashMap<>(committed);
    if (type != GroupType.SHARE) {
      reset.offsets().keySet().forEach(it -> former.putIfAbsent(it, UndoReference.NO_OFFSET));
    }
    reset.offsets().forEach(former::remove);
    return former;
  }

  /// The topics whose protection can apply to the change.
  static List<String> topics(Change.OfGroup change, Facts facts, Usage usage) {
    return switch (change) {
      case ResetOffsets reset -> reset.topics();
      case DeleteOffsets deletion -> deletion.topics();
      case DeleteGroup(String id) ->
          usage.knows(id) && usage.groups().get(id) instanceof LagReport.Group group
              ? group.partitions().stream().map(LagReport.Partition::topic).distinct().toList()
              : facts.protectedTopics();
    };
  }

  /// An active consumer group may delete the offsets of topics that it does not subscribe to.
  private static List<String> refusals(Change change, LagReport.Group group) {
    boolean allowed =
        group.state() == GroupState.EMPTY
            || group.state() == GroupState.DEAD
            || (change instanceof DeleteOffsets && group.type() != GroupType.SHARE);
    return allowed ? List.of() : List.of("The group has active members. Stop its consumers first.");
  }

  private static Optional<Risk> deletion(Change change, int offsets) {
    return offsets == 0
        ? Optional.empty()
        : Optional.of(
            change.risk(
                Kind.LOSES_OFFSETS,
                "Deletes "
                    + Counts.of(offsets, "committed offset")
                    + ". Consumers that return can skip or repeat records."));
  }

  private static Optional<Risk> reset(
      ResetOffsets change, GroupType type, Map<TopicPartition, Long> committed) {
    List<Risk.Range> skipped = new ArrayList<>();
    List<Risk.Range> repeated = new ArrayList<>();
    committed.forEach((partition, from) -> {
      long to = change.offsets().getOrDefault(partition, from);
      if (to > from) {
        skipped.add(new Risk.Range(partition, from, to));
      } else if (to < from || type == GroupType.SHARE) {
        // A share group also loses the acknowledgements above its start offset.
        repeated.add(new Risk.Range(partition, to, from));
      }
    });
    if (!skipped.isEmpty()) {
      // Saturates, since a client can commit any offset.
      long records = (long) skipped.stream().mapToDouble(it -> (double) it.to() - it.from()).sum();
      return Optional.of(
          change
              .risk(Kind.SKIPS_RECORDS, "Skips up to " + Counts.of(records, "record") + ".")
              .withRanges(skipped));
    }
    return repeated.isEmpty()
        ? Optional.empty()
        : Optional.of(
            change
                .risk(Kind.LOSES_OFFSETS, "The group receives processed records again.")
                .withRanges(repeated));
  }
}
