package com.example.commerce;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The few OpenSearch requests that the shop needs.
record OpenSearch(Config config) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int VERSION_CONFLICT = 409;

  record Document(String index, String id, long version, Object source) {}

  /// Stores each document, unless the index has the same or a later version.
  void index(List<Document> documents) throws IOException, InterruptedException {
    var bulk = new StringBuilder();
    for (Document each : documents) {
      var action =
          Map.of(
              "_index",
              each.index,
              "_id",
              each.id,
              "version",
              each.version,
              "version_type",
              "external");
      bulk.append(Json.write(Map.of("index", action))).append('\n');
      bulk.append(Json.write(each.source)).append('\n');
    }
    // A bulk request returns 200 even if some of its items have failed.
    for (JsonNode item : post("/_bulk", bulk.toString()).path("items")) {
      JsonNode result = item.path("index");
      if (result.has("error") && result.path("status").asInt() != VERSION_CONFLICT) {
        throw new IOException("indexing failed: " + result);
      }
    }
  }

  JsonNode post(String path, String body) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(config.get("opensearch.url") + path))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(path + ": " + response.body());
    }
    return Json.read(response.body(), JsonNode.class);
  }
}
