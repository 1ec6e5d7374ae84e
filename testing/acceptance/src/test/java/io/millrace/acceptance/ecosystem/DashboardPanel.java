package io.millrace.acceptance.ecosystem;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// One panel of the dashboard that we ship, as the question that Kibana and OpenSearch Dashboards
/// ask for it.
///
/// @param index or a pattern
/// @param buckets the names of the nested aggregations, the outermost first
/// @param metrics the names of the innermost; none where documents are counted
record DashboardPanel(
    String title, String index, ObjectNode query, List<String> buckets, List<String> metrics) {

  private static final ObjectMapper JSON = new ObjectMapper();

  /// Reads the file of saved objects.
  static List<DashboardPanel> in(Path file) throws IOException {
    Map<String, String> patterns = new HashMap<>();
    List<DashboardPanel> panels = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      JsonNode object = JSON.readTree(line);
      if (object.path("type").asText().equals("index-pattern")) {
        patterns.put(object.path("id").asText(), object.path("attributes").path("title").asText());
      } else if (object.path("type").asText().equals("visualization")) {
        String pattern = object.path("references").path(0).path("id").asText();
        panels.add(of(object.path("attributes"), patterns.getOrDefault(pattern, "")));
      }
    }
    return panels;
  }

  private static DashboardPanel of(JsonNode attributes, String index) throws IOException {
    JsonNode state = JSON.readTree(attributes.path("visState").asText());
    JsonNode source =
        JSON.readTree(attributes.path("kibanaSavedObjectMeta").path("searchSourceJSON").asText());
    ObjectNode query = JSON.createObjectNode().put("size", 0);
    String words = source.path("query").path("query").asText();
    if (!words.isEmpty()) {
      query
          .putObject("query")
          .putObject("query_string")
          .put("query", words.replace(" : ", ":").replace(" or ", " OR "));
    }
    List<String> buckets = new ArrayList<>();
    List<String> metrics = new ArrayList<>();
    ObjectNode level = query;
    for (JsonNode each : state.path("aggs")) {
      if (!each.path("schema").asText().equals("metric")) {
        level = aggregation(level, each);
        buckets.add(each.path("id").asText());
      }
    }
    for (JsonNode each : state.path("aggs")) {
      if (each.path("schema").asText().equals("metric")
          && !each.path("type").asText().equals("count")) {
        aggregation(level, each);
        metrics.add(each.path("id").asText());
      }
    }
    return new DashboardPanel(attributes.path("title").asText(), index, query, buckets, metrics);
  }

  private static ObjectNode aggregation(ObjectNode level, JsonNode described) {
    String type = described.path("type").asText();
    JsonNode params = described.path("params");
    ObjectNode made = level.withObject("/aggs").putObject(described.path("id").asText());
    ObjectNode how = made.putObject(type).put("field", params.path("field").asText());
    if (type.equals("date_histogram")) {
      how.put("fixed_interval", "1s").put("min_doc_count", 1);
    } else if (type.equals("terms")) {
      how.put("size", params.path("size").asInt());
    }
    return made;
  }

  /// Whether the answer would draw something: a bucket of each kind, and a value in it.
  boolean showsSomething(JsonNode answer) {
    JsonNode level = answer.path("aggregations");
    for (String bucket : buckets) {
      level = level.path(bucket).path("buckets").path(0);
    }
    for (String metric : metrics) {
      if (!level.path(metric).path("value").isNumber()) {
        return false;
      }
    }
    return buckets.isEmpty()
        ? answer.path("hits").path("total").path("value").asInt() > 0
        : level.path("doc_count").asInt() > 0;
  }
}
