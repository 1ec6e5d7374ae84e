package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.stream.Stream;

/// Calls a console that needs no sign-in, as its pages do. An answer is its status, a blank and its
/// body.
record ConsoleCalls(int port) {

  private static final HttpClient BROWSER = HttpClient.newHttpClient();

  /// Waits until the answer has that part.
  void answers(String call, String part) {
    await(request(call), part);
  }

  /// The same for a plan.
  ///
  /// @param wish fields of JSON, with `'` for quotes
  void plans(String wish, String part) {
    await(
        request("plan")
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString("{" + wish.replace('\'', '"') + "}")),
        part);
  }

  /// The body of one answer.
  JsonNode json(String call) throws IOException, InterruptedException {
    return new ObjectMapper()
        .readTree(BROWSER.send(request(call).build(), BodyHandlers.ofString()).body());
  }

  /// The lines of an answer that goes on. The node has begun it when this returns.
  Stream<String> lines(String call) throws IOException, InterruptedException {
    return BROWSER.send(request(call).build(), BodyHandlers.ofLines()).body();
  }

  /// Of a node that serves them at the console's address.
  String metrics() throws IOException, InterruptedException {
    return answer(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics")));
  }

  private HttpRequest.Builder request(String call) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/" + call))
        .header("X-Millrace", "1");
  }

  private static void await(HttpRequest.Builder request, String part) {
    Await.untilAsserted("the console answers so", () -> assertThat(answer(request)).contains(part));
  }

  private static String answer(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    HttpResponse<String> response = BROWSER.send(request.build(), BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }
}
