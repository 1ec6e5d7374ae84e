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
import org.HdrHistogram.Histogram;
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

  @Nullable Expectation expectation;
  Verdict verdict = new Verdict(0, 0, 0, 0, 0, 0);
  long commits;

  /// Of the last step.
  @Nullable Histogram latencyMicros;

  /// Null in a merged report.
  @Nullable Timeline timeline;

  final String description;
  private final Map<String, Object> setup;

  /// @param setup the fields of the JSON that describe the load
  LoadReport(String description, Map<String, Object> setup) {
    this.description = description;
    this.setup = setup;
  }

  static LoadReport of(String topic, LoadShape shape, int replicas, Map<String, String> settings) {
    Map<String, Object> setup = Json.object("topic", topic);
    setup.put("producers", shape.producers());
    setup.put("consumers", shape.consumers());
    setup.put("groups", shape.groups());
    setup.put("partitions", shape.partitions());
    setup.put("replication_factor", replicas);
    setup.put("record_bytes", shape.recordBytes());
    setup.put("batch_records", shape.batch().records());
    setup.put("keys", shape.batch().keys());
    setup.put("compression", shape.batch().compression().name);
    setup.put("checkout", shape.isCheckout());
    setup.put("config", settings);
    return new LoadReport(
        "topic %s: %s x %s".formatted(topic, shape.description(), Counts.of(replicas, "replica")),
        setup);
  }

  /// The step at the fixed rate or at the rate that was found, or else the last one tried.
  private Optional<Step> result() {
    return latencyMicros == null ? Optional.empty() : Optional.of(steps.getLast());
  }

  private boolean isLimitedByGenerator() {
    return search != null
        ? search.isLimitedByGenerator()
        : result().filter(Step::isLimitedByGenerator).isPresent();
  }

  /// The reason for a failing exit status.
  Optional<CommandFailure> problem() {
    if (failure != null) {
      return Optional.of(failure);
    }
    if (!verdict.passed()) {
      return failed("the check of the records has failed", "");
    }
    if (search != null) {
      return search.best() == null ? failed("the latency was not reached", "") : Optional.empty();
    }
    if (expectation != null && result().filter(expectation::isMetBy).isEmpty()) {
      return failed("expected " + expectation.description(), "");
    }
    return result().filter(step -> step.unsent() > 0).isPresent()
        ? failed("the rate was not reached", "lower --rate, or find a rate with --p99")
        : Optional.empty();
  }

  private static Optional<CommandFailure> failed(String message, String remedy) {
    return Optional.of(CommandFailure.failed(message, remedy));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (search != null) {
      lines.add(search.description());
    }
    result().ifPresent(step -> lines.add(step.description()));
    if (isLimitedByGenerator()) {
      lines.add(GENERATOR_REMEDY);
    }
    lines.add(verdict.description());
    if (commits > 0) {
      lines.add(
          Counts.of(
              commits,
              Boolean.TRUE.equals(setup.get("checkout")) ? "transaction" : "offset commit"));
    }
    if (expectation != null) {
      lines.add((problem().isEmpty() ? "met: " : "not met: ") + expectation.description());
    }
    return lines;
  }

  Map<String, Object> json() {
    Optional<CommandFailure> problem = problem();
    Map<String, Object> json = Json.object("ok", problem.isEmpty());
    json.putAll(setup);
    json.put("commits", commits);
    json.put("limited_by_generator", isLimitedByGenerator());
    if (expectation != null) {
      json.put("expected", Json.object("rate", expectation.rate(), "p99_ms", expectation.p99Ms()));
    }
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
    if (latencyMicros != null) {
      json.put("started_ms", latencyMicros.getStartTimeStamp());
      json.put("latency_histogram", SavedResult.encode(latencyMicros));
    }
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

  Page page() {
    Optional<CommandFailure> problem = problem();
    var page = new Page("Load test");
    problem.ifPresent(found -> page.lead(found.message(), false));
    lines().forEach(line -> page.lead(line, problem.isEmpty()));
    page.note(description);
    if (timeline != null) {
      page.section("Latency").plot(timeline.latency());
      page.section("Throughput").plot(timeline.throughput());
      List<TimePlot.Mark> marks = timeline.latency().marks();
      page.note(
          IntStream.range(0, marks.size())
              .mapToObj(i -> (i + 1) + ": " + marks.get(i).text())
              .collect(Collectors.joining("; ")));
    }
    List<List<Html>> rows =
        steps.stream().map(step -> List.of(Html.text(step.description()))).toList();
    return page.section("Steps").table(1, List.of("after the warm-up"), rows);
  }
}
