package io.millrace.admin.group;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.OffsetTarget;
import io.millrace.admin.topic.TargetOffsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Resets the committed offsets of a group.
public record OffsetReset(GroupSnapshot group, OffsetTarget target, List<Move> moves) {
  private static final int MAX_ROWS = 1_000;

  /// The reset of one partition.
  ///
  /// @param from null if the group has no commit there
  /// @param skipped existing records that the group will not read; negative if it reads them again
  public record Move(TopicPartition partition, @Nullable Long from, long to, long skipped) {
    /// The effect, such as `Skips 5 records`.
    public String effect() {
      return skipped == 0
          ? "Skips no records"
          : (skipped > 0 ? "Skips " : "Replays ") + Counts.of(Math.abs(skipped), "record");
    }

    private Plan.Row row() {
      return new Plan.Row(
          partition.topic() + " " + partition.partition(),
          from == null ? null : from.toString(),
          Long.toString(to),
          skipped > 0 ? null : effect(),
          skipped > 0 ? effect() : null);
    }
  }

  public static OffsetReset of(GroupSnapshot group, TargetOffsets offsets) {
    List<Move> moves = new ArrayList<>();
    for (TopicPartition partition : offsets.partitions()) {
      Long from = group.committed().get(partition);
      LogRange range = offsets.range(partition);
      long to = offsets.resolve(partition, from);
      long position = from == null ? range.start() : Math.clamp(from, range.start(), range.end());
      moves.add(new Move(partition, from, to, to - position));
    }
    return new OffsetReset(group, offsets.target(), moves);
  }

  public Plan plan() {
    // A share group also forgets the states of the records above its start offset.
    List<Move> changed =
        moves.stream()
            .filter(move ->
                group.type() == GroupType.SHARE || move.from == null || move.from != move.to)
            .toList();
    List<Plan.Row> rows = new ArrayList<>(changed.stream().limit(MAX_ROWS).map(Move::row).toList());
    if (changed.size() > MAX_ROWS) {
      rows.add(
          new Plan.Row(
              Counts.of(changed.size() - MAX_ROWS, "more partition"), null, null, null, null));
    }
    return new Plan(
            "Reset offsets of group " + group.id(),
            rows,
            command(target),
            moves.stream().anyMatch(move -> move.skipped > 0) ? group.id() : null,
            changed.isEmpty() ? "The group is already at these offsets" : null)
        .blockedBy(group.blocked());
  }

  /// Names each partition, because `-t TOPIC` also covers partitions without a commit.
  private String command(OffsetTarget to) {
    var command = new ShellCommand("group reset-offsets", group.id());
    List<TopicPartition> partitions = moves.stream().map(Move::partition).toList();
    if (partitions.size() == 1 || !Set.copyOf(partitions).equals(group.committed().keySet())) {
      partitions.forEach(it -> command.option("-t", it.topic() + ":" + it.partition()));
    }
    switch (to) {
      case OffsetTarget.Earliest() -> command.flag("--to-earliest");
      case OffsetTarget.Latest() -> command.flag("--to-latest");
      case OffsetTarget.Offset(long offset) -> command.option("--to-offset", offset);
      case OffsetTarget.Time(Instant time) -> command.option("--to-time", time);
      case OffsetTarget.Shift(long records) -> command.option("--shift-by", records);
    }
    return command.toString();
  }

  /// Null if reverting takes more than one command.
  public @Nullable String undo() {
    Long from = moves.size() == 1 ? moves.getFirst().from : null;
    return from == null || group.type() == GroupType.SHARE
        ? null
        : command(new OffsetTarget.Offset(from));
  }

  public KafkaFuture<Void> apply(Admin admin) {
    if (group.type() == GroupType.SHARE) {
      return admin
          .alterShareGroupOffsets(
              group.id(), moves.stream().collect(Collectors.toMap(Move::partition, Move::to)))
          .all();
    }
    return admin
        .alterConsumerGroupOffsets(
            group.id(),
            moves.stream()
                .collect(Collectors.toMap(Move::partition, move -> new OffsetAndMetadata(move.to))))
        .all();
  }
}
