package io.millrace.cli.group;

import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.OffsetReset;
import io.millrace.admin.plan.Review;
import io.millrace.admin.topic.OffsetTarget;
import io.millrace.admin.topic.TargetOffsets;
import io.millrace.cli.client.Change;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.cli.client.TopicWords;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.input.TimeText;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group reset-offsets`.
@Command(
    name = "reset-offsets",
    description = {
      "Reset a group's committed offsets; the group must have no members.",
      "Applies at once and prints the old and new offsets; --dry-run only prints them."
    })
public final class GroupResetOffsets extends ReviewedCommand {
  @Parameters(paramLabel = "GROUP", description = "The group.")
  String group = "";

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC[:N]",
      description = "A topic, or one partition of it (default: all that the group has committed).")
  List<String> topics = List.of();

  @ArgGroup(multiplicity = "1")
  Target target = new Target();

  @Mixin Change change = new Change();

  /// Where to; exactly one.
  static final class Target {
    @Option(names = "--to-earliest", description = "The oldest record.")
    boolean earliest;

    @Option(names = "--to-latest", description = "The latest offset.")
    boolean latest;

    @Option(names = "--to-offset", paramLabel = "N", description = "This offset.")
    @Nullable Long offset;

    @Option(
        names = "--to-time",
        paramLabel = "TIME",
        description = "The first record at or after a time: 2026-12-21T10:00, 10:00 or -2h.")
    @Nullable String time;

    @Option(
        names = "--shift-by",
        paramLabel = "N",
        description = "Forward by N offsets, or backward if N is negative.")
    @Nullable Long shift;

    OffsetTarget parse() {
      if (time != null) {
        return new OffsetTarget.Time(TimeText.require("--to-time", time, ZonedDateTime.now()));
      }
      if (offset != null) {
        return new OffsetTarget.Offset(offset);
      }
      if (shift != null) {
        return new OffsetTarget.Shift(shift);
      }
      return latest ? new OffsetTarget.Latest() : new OffsetTarget.Earliest();
    }
  }

  public GroupResetOffsets(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    boolean acts = change.acts();
    GroupSnapshot snapshot = Failures.call("group " + group, () -> snapshot(admin));
    List<TopicPartition> partitions =
        topics.isEmpty()
            ? List.copyOf(snapshot.committed().keySet())
            : TopicWords.partitions(admin, topics);
    if (partitions.isEmpty()) {
      throw CommandFailure.failed(
          "group " + group + " has no committed offsets", "name topics by --topic");
    }
    OffsetReset reset =
        OffsetReset.of(snapshot, TargetOffsets.read(admin, partitions, target.parse()));
    Review review = review(admin, ResetOffsets.of(reset), acts);
    if (acts) {
      commit(admin, reset);
    }
    reset.moves().forEach(move -> print(move, review, acts));
    String blocked = acts ? null : reset.plan().blocked();
    if (blocked != null) {
      console.note(blocked);
    }
    return ExitCode.OK;
  }

  private void commit(Admin admin, OffsetReset reset) {
    try {
      Failures.await("group " + group, reset.apply(admin));
    } catch (CommandFailure e) {
      if (e.getCause() instanceof UnknownMemberIdException
          || e.getCause() instanceof GroupNotEmptyException) {
        throw new CommandFailure(
            e.exitCode(),
            "group " + group + " has members, which would overwrite the new offsets",
            "stop the group's consumers first: millrace group describe " + group,
            e);
      }
      throw e;
    }
  }

  private void print(OffsetReset.Move move, Review review, boolean acted) {
    TopicPartition partition = move.partition();
    if (json.wanted()) {
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("group", group);
      line.put("topic", partition.topic());
      line.put("partition", partition.partition());
      line.put("from", move.from());
      line.put("offset", move.to());
      line.put("skipped", move.skipped());
      line.put("committed", acted);
      line.put("review", PlanOutput.json(review, partition));
      console.json(line);
    } else {
      String from = Objects.toString(move.from(), "none");
      console.line(
          partition
              + (acted ? " is at " : " would go to ")
              + move.to()
              + "  (from "
              + from
              + ")"
              + (acted ? "" : "  " + move.effect()));
    }
  }

  /// A group that does not exist is created by the reset, as in Kafka.
  private GroupSnapshot snapshot(Admin admin) {
    try {
      return new GroupReader(admin).read(group);
    } catch (GroupIdNotFoundException _) {
      return GroupSnapshot.empty(group, GroupType.CLASSIC, Map.of());
    }
  }
}
