package io.millrace.connect.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.report.ConnectFailure;
import io.millrace.toolkit.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state of a connector and its tasks.
public record ConnectorStatus(String name, String type, Instance connector, List<Instance> tasks) {
  public static final String RUNNING = "RUNNING";
  public static final String PAUSED = "PAUSED";
  public static final String STOPPED = "STOPPED";
  private static final String FAILED = "FAILED";

  /// @param id null for the connector
  /// @param cause the root cause in `trace`; both are empty unless the instance has failed
  public record Instance(
      @Nullable Integer id, String state, String worker, String cause, String trace) {
    static Instance of(JsonNode json) {
      String trace = json.path("trace").asText("");
      return new Instance(
          json.has("id") ? json.path("id").asInt() : null,
          json.path("state").asText(),
          json.path("worker_id").asText(),
          ConnectFailure.rootCause(trace),
          trace);
    }
  }

  static ConnectorStatus of(JsonNode json) {
    return new ConnectorStatus(
        json.path("name").asText(),
        json.path("type").asText(),
        Instance.of(json.path("connector")),
        json.path("tasks").valueStream().map(Instance::of).toList());
  }

  private Stream<Instance> instances() {
    return Stream.concat(Stream.of(connector), tasks.stream());
  }

  public boolean failed() {
    return instances().anyMatch(each -> each.state.equals(FAILED));
  }

  /// Connect itself reports a connector as RUNNING even if all its tasks have failed.
  public String state() {
    return failed() ? FAILED : connector.state;
  }

  boolean hasSettled(String target) {
    return instances().allMatch(each -> each.state.equals(target))
        || (failed() && !target.equals(STOPPED));
  }

  public Map<String, Object> toJson() {
    Map<String, Object> json = ApiJson.toMap(this);
    json.put("state", state());
    return json;
  }

  public String summary() {
    long running = tasks.stream().filter(task -> task.state.equals(RUNNING)).count();
    return "%s  %s  %s  %s of %s tasks running"
        .formatted(TerminalText.oneLine(name), type, state(), running, tasks.size());
  }

  /// The summary, then a line for each instance.
  public List<String> lines(boolean withTraces) {
    List<String> lines = new ArrayList<>(List.of(summary()));
    instances()
        .map(each ->
            "  %s  %s  on %s  %s"
                .formatted(
                    each.id == null ? "connector" : "task " + each.id,
                    each.state,
                    each.worker,
                    withTraces ? each.trace : each.cause)
                .stripTrailing())
        .forEach(lines::add);
    // A connector that fails to configure its tasks has the same status as one that needs none.
    if (tasks.isEmpty() && state().equals(RUNNING)) {
      lines.add("  If it should have tasks, see the worker's log.");
    }
    return lines;
  }
}
