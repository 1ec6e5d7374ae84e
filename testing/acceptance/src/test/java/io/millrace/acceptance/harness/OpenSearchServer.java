package io.millrace.acceptance.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A real OpenSearch as a process of its own, empty at first.
public final class OpenSearchServer implements AutoCloseable {

  private final HttpClient http = HttpClient.newHttpClient();
  private final ObjectMapper json = new ObjectMapper();
  private final String url;
  private final Program.Running process;

  public OpenSearchServer() {
    Path jars = Suite.target().resolve("clients/opensearch");
    if (!Files.isDirectory(jars)) {
      throw new AssertionError("no OpenSearch in " + jars + ": let Maven copy it");
    }
    int port = FreePorts.chooseOne();
    url = "http://127.0.0.1:" + port;
    process =
        Program.ofJava(
                List.of("-Xmx384m", "--add-modules", "jdk.incubator.vector"),
                jars.resolve("*").toString(),
                Suite.basedir().resolve("../../examples/opensearch/OpenSearchNode.java").toString(),
                Suite.scratchDirectory("opensearch").toString(),
                Integer.toString(port))
            .start();
    Await.until(
        "OpenSearch answers", Duration.ofMinutes(3), () -> get("/"), it -> it.has("version"));
  }

  public String url() {
    return url;
  }

  public JsonNode get(String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create(url + path)));
  }

  /// Searches an index, or all that fit a pattern.
  public JsonNode search(String index, JsonNode query) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(URI.create(url + "/" + index + "/_search"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(query.toString())));
  }

  private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> answer =
        http.send(
            request.timeout(Duration.ofSeconds(20)).build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body());
    }
    return json.readTree(answer.body());
  }

  @Override
  public void close() {
    process.close();
  }
}
