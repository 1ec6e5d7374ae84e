package io.millrace.cli.topic;

import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.plan.Review;
import io.millrace.admin.topic.OffsetTarget;
import io.millrace.admin.topic.RecordDeletion;
import io.millrace.admin.topic.TargetOffsets;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.cli.client.TopicWords;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.input.TimeText;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic trim`.
@Command(
    name = "trim",
    description = "Delete the oldest records of topics, up to an offset or a time.")
public final class TopicTrim extends ReviewedCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "TOPIC[:N]",
      description = "The topics, or single partitions of them.")
  List<String> names = List.of();

  @ArgGroup(multiplicity = "1")
  Target target = new Target();

  @Option(names = "--execute", description = "Delete them; otherwise the plan is only shown.")
  boolean execute;

  /// Up to where; exactly one.
  static final class Target {
    @Option(
        names = {"-o", "--to-offset"},
        paramLabel = "N",
        description = "The new log start offset; -1 deletes all records.")
    @Nullable Long offset;

    @Option(
        names = "--to-time",
        paramLabel = "TIME",
        description = "Delete records before this time, e.g. 2026-12-21T10:00 or -2d.")
    @Nullable String time;

    OffsetTarget parse() {
      if (time != null) {
        return new OffsetTarget.Time(TimeText.require("--to-time", time, ZonedDateTime.now()));
      }
      long first = Objects.requireNonNull(offset);
      if (first < -1) {
        throw CommandFailure.usage(
            "--to-offset " + offset + " is not a valid offset", "-1 is the end");
      }
      return first == -1 ? new OffsetTarget.Latest() : new OffsetTarget.Offset(first);
    }
  }

  public TopicTrim(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    List<TopicPartition> partitions = TopicWords.partitions(admin, names);
    var deletion = RecordDeletion.of(TargetOffsets.read(admin, partitions, target.parse()));
    Map<String, Review> reviews = new HashMap<>();
    partitions.forEach(it ->
        reviews.computeIfAbsent(
            it.topic(), topic -> review(admin, Trim.of(topic, deletion), execute)));
    var allowed =
        new RecordDeletion(
            deletion.partitions().stream()
                .filter(it ->
                    reviews.getOrDefault(it.partition().topic(), Review.SAFE).refusals().isEmpty())
                .toList());
    Map<TopicPartition, KafkaFuture<DeletedRecords>> responses =
        execute ? allowed.apply(admin).lowWatermarks() : Map.of();
    int status =
        each(
            deletion.partitions(),
            trim -> {
              Review review = reviews.getOrDefault(trim.partition().topic(), Review.SAFE);
              if (trim.records() > 0 && !review.refusals().isEmpty()) {
                throw CommandFailure.failed(
                    "partition " + trim.partition() + ": " + String.join(" ", review.refusals()),
                    "");
              }
              boolean trimmed = responses.containsKey(trim.partition());
              if (trimmed) {
                Failures.await("partition " + trim.partition(), responses, trim.partition());
              }
              print(trim.partition(), trim.from(), trim.to(), trimmed, review);
            });
    if (!execute && !json.wanted() && status == ExitCode.OK) {
      console.note(
          deletion.records() == 0
              ? "There is nothing to delete."
              : "Nothing was deleted. Add --execute to delete the records.");
    }
    return status == ExitCode.OK ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(TopicPartition partition, long from, long to, boolean trimmed, Review review) {
    if (json.wanted()) {
      console.json(
          Json.object(
              "topic",
              partition.topic(),
              "partition",
              partition.partition(),
              "from",
              from,
              "to",
              to,
              "trimmed",
              trimmed,
              "review",
              PlanOutput.json(review, partition)));
    } else {
      console.line(
          partition
              + (trimmed ? "  began at " : "  begins at ")
              + from
              + (trimmed ? ", begins at " : ", would begin at ")
              + to
              + (to == from
                  ? "  (nothing to delete)"
                  : "  (offsets deleted: " + (to - from) + ")"));
    }
  }
}
