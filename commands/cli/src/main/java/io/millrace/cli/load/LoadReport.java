package io.millrace.cli.load;

import io.millrace.admin.plot.Html;
import io.millrace.admin.plot.Page;
import io.millrace.admin.plot.TimePlot;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.Timeline;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The outcome of a load, as text, JSON or a page.
final class LoadReport {
  private static final String GENERATOR_REMEDY =
      "the cluster may do better: raise --threads, or run the load on a larger or idler machine";

  /// Without the warm-up.
  final List<Step> steps = new ArrayList<>();

  RateSearch.@Nullable Result search;

  /// What has ended the load early.
  @Nullable CommandFailure failure;

  private final String topic;
  private final LoadShape shape;
  private final int replicas;

  LoadReport(String topic, LoadShape shape, int replicas) {
    this.topic = topic;
    this.shape = shape;
    this.replicas = replicas;
  }

  String description() {
    return "topic %s: %s x %s"
        .formatted(topic, shape.description(), Counts.of(replicas, "replica"));
  }

  /// The step at the fixed rate or at the rate that was found, or else the last one tried.
  private Optional<Step> result() {
    return steps.isEmpty() || failure != null ? Optional.empty() : Optional.of(steps.getLast());
  }

  private boolean isLimitedByGenerator() {
    return search != null
        ? search.isLimitedByGenerator()
        : result().filter(Step::isLimitedByGenerator).isPresent();
  }

  /// The reason for a failing exit status.
  Optional<CommandFailure> problem(Verdict verdict) {
    if (failure != null) {
      return Optional.of(failure);
    }
    if (!verdict.passed()) {
      return failed("the check of the records has failed", "");
    }
    if (search != null) {
      return search.best() == null ? failed("the latency was not reached", "") : Optional.empty();
    }
    return result().filter(step -> step.unsent() > 0).isPresent()
        ? failed("the rate was not reached", "lower --rate, or find a rate with --p99")
        : Optional.empty();
  }

  private static Optional<CommandFailure> failed(String message, String remedy) {
    return Optional.of(CommandFailure.failed(message, remedy));
  }

  List<String> lines(Verdict verdict) {
    List<String> lines = new ArrayList<>();
    if (search != null) {
      lines.add(search.description());
    }
    result().ifPresent(step -> lines.add(step.description()));
    if (isLimitedByGenerator()) {
      lines.add(GENERATOR_REMEDY);
    }
    lines.add(verdict.description());
    return lines;
  }

  Map<String, Object> json(Verdict verdict) {
    Optional<CommandFailure> problem = problem(verdict);
    Map<String, Object> json =
        Json.object(
            "ok", problem.isEmpty(),
            "topic", topic,
            "producers", shape.producers(),
            "consumers", shape.consumers(),
            "partitions", shape.partitions(),
            "replication_factor", replicas,
            "record_bytes", shape.recordBytes(),
            "limited_by_generator", isLimitedByGenerator());
    problem.ifPresent(found -> json.put("error", found.message()));
    if (search != null) {
      json.put("target_p99_ms", search.targetMs());
      json.put("highest_rate", search.rate());
    }
    result().ifPresent(step -> json.put("result", json(step)));
    json.put("steps", steps.stream().map(LoadReport::json).toList());
    json.put(
        "check",
        Json.object(
            "acknowledged", verdict.acknowledged(),
            "lost", verdict.lost(),
            "duplicated", verdict.duplicated(),
            "reordered", verdict.reordered(),
            "corrupt", verdict.corrupt(),
            "unread", verdict.unread()));
    return json;
  }

  private static Map<String, Object> json(Step step) {
    Map<String, Object> json =
        Json.object(
            "rate", step.rate(),
            "seconds", step.seconds(),
            "acknowledged", step.acknowledged(),
            "unsent", step.unsent(),
            "retries", step.retries(),
            "throttled", step.throttled(),
            "p50_ms", step.p50Ms(),
            "p99_ms", step.p99Ms(),
            "p999_ms", step.p999Ms(),
            "max_ms", step.maxMs(),
            "send_delay_p99_ms", step.sendDelayP99Ms(),
            "generator_busy", step.generatorBusy(),
            "limited_by_generator", step.isLimitedByGenerator());
    json.values().removeIf(value -> value instanceof Double number && number.isNaN());
    return json;
  }

  Page page(Verdict verdict, Timeline timeline) {
    Optional<CommandFailure> problem = problem(verdict);
    var page = new Page("Load test");
    problem.ifPresent(found -> page.lead(found.message(), false));
    lines(verdict).forEach(line -> page.lead(line, problem.isEmpty()));
    page.note(description());
    page.section("Latency").plot(timeline.latency());
    page.section("Throughput").plot(timeline.throughput());
    List<TimePlot.Mark> marks = timeline.latency().marks();
    page.note(
        IntStream.range(0, marks.size())
            .mapToObj(i -> (i + 1) + ": " + marks.get(i).text())
            .collect(Collectors.joining("; ")));
    List<List<Html>> rows =
        steps.stream().map(step -> List.of(Html.text(step.description()))).toList();
    return page.section("Steps").table(1, List.of("after the warm-up"), rows);
  }
}
