package io.millrace.connect.rest;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.rest.WorkerEndpoint.Response;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Poll;
import io.millrace.toolkit.TerminalText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends requests to one worker. Failures are thrown as [CommandFailure]s.
public final class ConnectClient {
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);
  private static final int MAX_ERROR_CHARS = 2_000;

  /// A worker reports a connector as running just before it creates the tasks. Nothing in the API
  /// tells that moment from a connector that needs no tasks.
  private static final Duration TASKS_GRACE = Duration.ofSeconds(5);

  private final WorkerEndpoint worker;
  private final Duration timeout;
  private final Duration tasksGrace;

  /// @param address `[http[s]://][USER:PASSWORD@]HOST:PORT[/PATH]`
  /// @param tlsFile `ssl.*` properties; null for the JVM's certificates
  public ConnectClient(String address, @Nullable Path tlsFile, Duration timeout) {
    this(address, tlsFile, timeout, timeout.compareTo(TASKS_GRACE) < 0 ? timeout : TASKS_GRACE);
  }

  ConnectClient(String address, @Nullable Path tlsFile, Duration timeout, Duration tasksGrace) {
    this.worker = new WorkerEndpoint(address, tlsFile, timeout);
    this.tasksGrace = tasksGrace;
    this.timeout = timeout;
  }

  /// Without credentials.
  public String url() {
    return worker.url();
  }

  /// The path of a connector's resource.
  public static String path(String connector) {
    if (connector.isBlank()) {
      throw CommandFailure.usage("the connector's name is empty", "see millrace connect list");
    }
    // The server would resolve these to another resource.
    if (connector.equals(".") || connector.equals("..")) {
      throw unaddressable(connector);
    }
    return "/connectors/"
        + URLEncoder.encode(connector, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// A worker creates a connector of almost any name, but its HTTP server or a proxy may then
  /// refuse every request for it, even the deletion. That depends on the version, so the worker is
  /// asked.
  public void requireAddressable(String connector) throws InterruptedException {
    String path = path(connector);
    // Workers use the name as a URI template when they respond to a creation or forward a request.
    if (connector.contains("{")) {
      throw unaddressable(connector);
    }
    if (!connector.matches("[\\w.-]{1,200}")) {
      Response response = exchange("GET", path + "/status", null);
      boolean refused = response.status() == 400 || response.status() == 414;
      if (refused || (response.status() == 404 && !mentions(response, connector))) {
        throw unaddressable(connector);
      }
    }
  }

  private static boolean mentions(Response error, String connector) {
    try {
      return JSON.readTree(error.body()).path("message").asText().contains(connector);
    } catch (IOException _) {
      return false;
    }
  }

  private static CommandFailure unaddressable(String connector) {
    return CommandFailure.usage(
        "the worker's REST API cannot address a connector named " + TerminalText.oneLine(connector),
        "choose a short name of letters, digits, '.', '_' and '-'");
  }

  public String kafkaClusterId() throws InterruptedException {
    return get("/").path("kafka_cluster_id").asText();
  }

  /// Sorted by name.
  public List<ConnectorStatus> list() throws InterruptedException {
    return get("/connectors?expand=status")
        .valueStream()
        .map(each -> ConnectorStatus.of(each.path("status")))
        .sorted(Comparator.comparing(ConnectorStatus::name))
        .toList();
  }

  public ConnectorStatus status(String connector) throws InterruptedException {
    return ConnectorStatus.of(get(path(connector) + "/status"));
  }

  public Map<String, String> config(String connector) throws InterruptedException {
    return JSON.convertValue(get(path(connector) + "/config"), new TypeReference<>() {});
  }

  /// The offset of a connector with one source partition; a missing node before its first commit.
  public JsonNode firstOffset(String connector) throws InterruptedException {
    return get(path(connector) + "/offsets").at("/offsets/0/offset");
  }

  public void create(String connector, Map<String, String> config) throws InterruptedException {
    requireAddressable(connector);
    send("POST", "/connectors", Map.of("name", connector, "config", config));
  }

  /// Creates a connector without tasks, so that its offsets can be inspected first. Needs Connect
  /// 3.7.
  public void createStopped(String connector, Map<String, String> config)
      throws IOException, InterruptedException {
    requireAddressable(connector);
    send(
        "POST",
        "/connectors",
        Map.of("name", connector, "config", config, "initial_state", ConnectorStatus.STOPPED));
    await(connector, ConnectorStatus.STOPPED);
  }

  /// Connect applies changes asynchronously. Waits until the connector and its tasks have reached
  /// `state`, or one has failed. The connector may have no tasks.
  public ConnectorStatus await(String connector, String state)
      throws IOException, InterruptedException {
    return await(connector, state, true);
  }

  /// Like [#await], for a connector that always has a task.
  public ConnectorStatus awaitRunningTasks(String connector)
      throws IOException, InterruptedException {
    return await(connector, ConnectorStatus.RUNNING, false);
  }

  private ConnectorStatus await(String connector, String state, boolean mayLackTasks)
      throws IOException, InterruptedException {
    if (!Poll.until(timeout, () -> hasSettled(connector, state, mayLackTasks))) {
      throw CommandFailure.failed(
          "the request was accepted, but "
              + connector
              + " is not "
              + state
              + " after "
              + timeout.toSeconds()
              + " s",
          "see millrace connect status, and the worker's log");
    }
    return status(connector);
  }

  private boolean hasSettled(String connector, String state, boolean mayLackTasks)
      throws IOException, InterruptedException {
    Response response = exchange("GET", path(connector) + "/status", null);
    if (response.status() == 404) {
      return false;
    }
    ConnectorStatus status = ConnectorStatus.of(body(response));
    if (!state.equals(ConnectorStatus.RUNNING) || status.failed() || !status.tasks().isEmpty()) {
      return status.hasSettled(state);
    }
    return mayLackTasks
        && status.hasSettled(state)
        && !Poll.until(tasksGrace, () -> !get(path(connector) + "/tasks").isEmpty());
  }

  public JsonNode get(String path) throws InterruptedException {
    return send("GET", path, null);
  }

  /// Retries while the workers rebalance.
  public JsonNode send(String method, String path, @Nullable Object body)
      throws InterruptedException {
    long startNs = System.nanoTime();
    Response response = exchange(method, path, body);
    while (isRebalancing(response) && System.nanoTime() - startNs < timeout.toNanos()) {
      Thread.sleep(RETRY_BACKOFF);
      response = exchange(method, path, body);
    }
    return body(response);
  }

  private static boolean isRebalancing(Response response) {
    return (response.status() == 409 && !response.body().contains("already exists"))
        || (response.status() == 500 && response.body().contains("rebalance is expected"));
  }

  private Response exchange(String method, String path, @Nullable Object body)
      throws InterruptedException {
    return worker.exchange(method, path, body == null ? null : JSON.valueToTree(body).toString());
  }

  private JsonNode body(Response response) {
    int status = response.status();
    if (status == 401) {
      throw CommandFailure.failed(
          url() + " requires valid credentials",
          "name the worker's --dir, or set MILLRACE_CONNECT_URL=https://USER:PASSWORD@HOST:PORT;"
              + " all workers of a group need the same DIR/secrets/rest-credentials");
    }
    JsonNode body;
    try {
      body = JSON.readTree(response.body());
    } catch (IOException _) {
      throw CommandFailure.failed(
          url() + " returned HTTP " + status + " without JSON",
          "check that this is the REST port of a Connect worker");
    }
    if (status / 100 == 2) {
      return body;
    }
    String message =
        body.path("message")
            .asText("HTTP " + status)
            .replaceFirst("(?s), available connectors are.*|\nYou can also find.*", "");
    throw new CommandFailure(
        status == 400 ? ExitCode.USAGE : ExitCode.FAILED,
        message.substring(0, Math.min(message.length(), MAX_ERROR_CHARS)),
        message.contains("Failed to find any class")
            ? "add its plug-in to the worker: millrace connect start --plugin ..."
            : "");
  }
}
