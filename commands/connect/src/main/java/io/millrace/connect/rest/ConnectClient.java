package io.millrace.connect.rest;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Sends requests to one worker. Failures are thrown as [CommandFailure]s.
public final class ConnectClient {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);
  private static final int MAX_RESPONSE_BYTES = 32 << 20;
  private static final int MAX_ERROR_CHARS = 2_000;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url;
  private final @Nullable String credentials;
  private final Duration timeout;

  /// @param address `[http[s]://][USER:PASSWORD@]HOST:PORT[/PATH]`
  public ConnectClient(String address, Duration timeout) {
    URI uri = parse(address);
    this.url = uri.toString().replace(uri.getRawUserInfo() + "@", "").replaceAll("/+$", "");
    this.credentials = uri.getUserInfo();
    this.timeout = timeout;
  }

  private static URI parse(String address) {
    try {
      URI uri = URI.create(address.contains("://") ? address : "http://" + address);
      if (uri.getHost() != null
          && uri.getPort() <= 0xFFFF
          && Set.of("http", "https").contains(String.valueOf(uri.getScheme()))) {
        return uri;
      }
    } catch (IllegalArgumentException _) {
      // Its message would show the password.
    }
    throw CommandFailure.usage(
        "the worker's URL is invalid", "expected http[s]://[USER:PASSWORD@]HOST:PORT");
  }

  /// Without credentials.
  public String url() {
    return url;
  }

  /// The path of a connector's resource.
  public static String path(String connector) {
    if (connector.isBlank()) {
      throw CommandFailure.usage("the connector's name is empty", "see millrace connect list");
    }
    return "/connectors/"
        + URLEncoder.encode(connector, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Whether the worker has joined its group and read its topics.
  public boolean isReady() throws InterruptedException {
    try {
      return exchange("GET", "/health", null).statusCode() == 200;
    } catch (CommandFailure _) {
      return false;
    }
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
    send("POST", "/connectors", Map.of("name", connector, "config", config));
  }

  /// Creates a connector without tasks, so that its offsets can be inspected first. Needs Connect
  /// 3.7.
  public void createStopped(String connector, Map<String, String> config)
      throws IOException, InterruptedException {
    send(
        "POST",
        "/connectors",
        Map.of("name", connector, "config", config, "initial_state", ConnectorStatus.STOPPED));
    await(connector, ConnectorStatus.STOPPED);
  }

  /// Connect applies changes asynchronously. Waits until the connector and its tasks have reached
  /// `state`, or one has failed.
  public ConnectorStatus await(String connector, String state)
      throws IOException, InterruptedException {
    boolean settled =
        Poll.until(
            timeout,
            () -> {
              HttpResponse<String> response = exchange("GET", path(connector) + "/status", null);
              return response.statusCode() != 404
                  && ConnectorStatus.of(body(response)).hasSettled(state);
            });
    if (!settled) {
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

  public JsonNode get(String path) throws InterruptedException {
    return send("GET", path, null);
  }

  /// Retries while the workers rebalance.
  public JsonNode send(String method, String path, @Nullable Object body)
      throws InterruptedException {
    long startNs = System.nanoTime();
    HttpResponse<String> response = exchange(method, path, body);
    while (isRebalancing(response) && System.nanoTime() - startNs < timeout.toNanos()) {
      Thread.sleep(RETRY_BACKOFF);
      response = exchange(method, path, body);
    }
    return body(response);
  }

  private static boolean isRebalancing(HttpResponse<String> response) {
    return (response.statusCode() == 409 && !response.body().contains("already exists"))
        || (response.statusCode() == 500 && response.body().contains("rebalance is expected"));
  }

  private HttpResponse<String> exchange(String method, String path, @Nullable Object body)
      throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Content-Type", "application/json")
            .method(
                method,
                HttpRequest.BodyPublishers.ofString(
                    body == null ? "" : JSON.valueToTree(body).toString()));
    if (credentials != null) {
      request.header(
          "Authorization",
          "Basic "
              + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    }
    // A request's own time-out ends when the headers arrive, so it would not cover the body.
    var response =
        http.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofString(), MAX_RESPONSE_BYTES));
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "timed out after " + timeout.toSeconds() + " s waiting for the Connect worker at " + url,
          "see the worker's log; --timeout waits longer",
          e);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "no Connect worker responds at "
              + url
              + ": "
              + Objects.requireNonNullElse(cause.getMessage(), "cannot connect"),
          "start one with millrace connect start, or select one with --url",
          cause);
    } finally {
      response.cancel(true);
    }
  }

  private JsonNode body(HttpResponse<String> response) {
    int status = response.statusCode();
    if (status == 401) {
      throw CommandFailure.failed(
          url + " requires valid credentials",
          "set MILLRACE_CONNECT_URL=https://USER:PASSWORD@HOST:PORT");
    }
    JsonNode body;
    try {
      body = JSON.readTree(response.body());
    } catch (IOException _) {
      throw CommandFailure.failed(
          url + " returned HTTP " + status + " without JSON",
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
