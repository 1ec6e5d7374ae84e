package io.millrace.cli.command;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Prints the plans of `--dry-run`, with the rows and JSON keys that the console uses.
public final class PlanOutput {
  private PlanOutput() {}

  /// Prints the rows, indented below the command's own result line.
  public static void print(Console console, Plan plan) {
    for (Plan.Row row : plan.rows()) {
      String effects =
          Stream.of(row.means(), row.loses())
              .filter(Objects::nonNull)
              .map(text -> "  " + text)
              .collect(Collectors.joining());
      console.line(
          TerminalText.oneLine(
              "  %s: %s -> %s%s"
                  .formatted(
                      row.what(),
                      Objects.toString(row.now(), "none"),
                      Objects.toString(row.then(), "none"),
                      effects)));
    }
    if (plan.blocked() != null) {
      console.note(plan.blocked());
    }
  }

  /// Prints refusals and risks to standard error.
  public static void print(Console console, Review review) {
    review.refusals().forEach(reason -> console.note(TerminalText.oneLine(reason)));
    for (Risk risk : review.risks()) {
      console.note(
          TerminalText.oneLine(
              "risk "
                  + risk.describe()
                  + (risk.consentRequired() ? " Requires --accept " + risk.kind() + "." : "")
                  + (risk.undo() == null ? "" : " To undo: " + risk.undo())));
    }
  }

  public static Map<String, Object> json(Plan plan) {
    Map<String, Object> json =
        Json.object(
            "title", plan.title(), "rows", plan.rows().stream().map(PlanOutput::json).toList());
    put(json, "blocked", plan.blocked());
    json.put("review", ApiJson.toMap(plan.review()));
    return json;
  }

  /// For output with one line per partition: omits the ranges of other partitions.
  public static Map<String, Object> json(Review review, TopicPartition partition) {
    return ApiJson.toMap(
        new Review(
            review.refusals(),
            review.risks().stream()
                .map(risk ->
                    risk.withRanges(
                        risk.ranges().stream()
                            .filter(it -> it.partition().equals(partition))
                            .toList()))
                .toList()));
  }

  private static Map<String, Object> json(Plan.Row row) {
    Map<String, Object> json = Json.object("what", row.what());
    put(json, "now", row.now());
    put(json, "then", row.then());
    put(json, "means", row.means());
    put(json, "loses", row.loses());
    return json;
  }

  private static void put(Map<String, Object> json, String key, @Nullable String value) {
    if (value != null) {
      json.put(key, value);
    }
  }

  /// Prints the result of a deletion, or its plan in a dry run.
  ///
  /// @param type `topic` or `group`
  public static void result(
      Console console,
      boolean json,
      String type,
      String name,
      String result,
      Review review,
      @Nullable Plan plan) {
    if (json) {
      Map<String, Object> line =
          Json.object(type, name, "result", result, "review", ApiJson.toMap(review));
      if (plan != null) {
        line.put("plan", json(plan));
      }
      console.json(line);
    } else {
      console.line(type + " " + name + " " + result);
      if (plan != null) {
        print(console, plan);
      }
    }
  }
}
