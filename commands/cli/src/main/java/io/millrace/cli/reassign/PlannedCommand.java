package io.millrace.cli.reassign;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.balance.Plan;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.plan.Review;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.reassign.Reassignment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Mixin;

/// A command that changes replicas by a plan: shown first, carried out with `--execute`.
public abstract class PlannedCommand extends ReviewedCommand {
  @Mixin protected Execution execution = new Execution();

  public PlannedCommand(Console console) {
    super(console);
  }

  /// Shows the plan, and carries it out if that was asked for.
  protected final int finish(Admin admin, Plan plan) {
    return finish(admin, plan, List.of());
  }

  /// The same.
  ///
  /// @param strayed partitions that get their preferred leaders back, beside those of the plan
  protected final int finish(Admin admin, Plan plan, List<TopicPartition> strayed) {
    Review review = reviewMoves(admin, plan);
    if (execution.execute && !json.wanted()) {
      PlanReport.print(console, plan, strayed, true);
      console.flush();
    }
    Reassignment.Outcome outcome = new Reassignment.Outcome(0, 0, List.of());
    if (execution.execute) {
      Map<TopicPartition, List<Integer>> current = new LinkedHashMap<>();
      Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
      for (Plan.Change change : plan.changes()) {
        current.put(change.partition(), change.from());
        target.put(change.partition(), change.to());
      }
      Reassignment reassignment = new Reassignment(admin, line -> progress = line, console::note);
      reassignment.electPreferred(Set.copyOf(strayed));
      outcome =
          reassignment.run(
              current, target, execution.throttle, execution.noWait, mayChangeFactor());
    }
    report(plan, review, strayed, outcome);
    if (!plan.stuck().isEmpty()) {
      throw CommandFailure.failed(
          plan.stuck().size() + " partitions have a replica that no eligible broker can take",
          "add a broker, or uncordon one: millrace broker list");
    }
    if (!outcome.outdated().isEmpty()) {
      onOutdated(outcome.outdated());
    }
    return ExitCode.OK;
  }

  private Review reviewMoves(Admin admin, Plan plan) {
    Map<String, Map<Integer, List<Integer>>> byTopic = new TreeMap<>();
    for (Plan.Change move : plan.changes()) {
      if (!Set.copyOf(move.from()).equals(Set.copyOf(move.to()))) {
        byTopic
            .computeIfAbsent(move.partition().topic(), _ -> new TreeMap<>())
            .put(move.partition().partition(), move.to());
      }
    }
    return byTopic.entrySet().stream()
        .map(it -> review(admin, new Reassign(it.getKey(), it.getValue()), execution.execute))
        .reduce(Review.SAFE, Review::and);
  }

  /// Whether the command may give a partition more or fewer replicas than it has.
  protected boolean mayChangeFactor() {
    return false;
  }

  /// Partitions have got another number of replicas since the plan was made, and keep what they
  /// have.
  protected void onOutdated(List<TopicPartition> partitions) {
    throw CommandFailure.failed(
        partitions + " changed since the plan was made", "run the command again");
  }

  private void report(
      Plan plan, Review review, List<TopicPartition> strayed, Reassignment.Outcome outcome) {
    if (json.wanted()) {
      Map<String, Object> fields =
          PlanReport.json(plan, strayed, execution.execute, outcome.pending());
      fields.put("review", ApiJson.toMap(review));
      console.json(fields);
    } else if (!execution.execute) {
      PlanReport.print(console, plan, strayed, false);
    } else if (outcome.pending() > 0) {
      console.line(
          outcome.pending() + " partitions are still being copied: millrace partition status");
    } else if (outcome.partitions() + strayed.size() > 0) {
      console.line("Done.");
    }
  }
}
