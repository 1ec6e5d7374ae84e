package io.millrace.console.records.change;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.StringJoiner;

/// A [RecordEdit] request as a `jq` filter over the output of `consume --json`. The filter contains
/// only data from the request, so a plan can display it for a masked record.
public final class EditFilter {

  private EditFilter() {}

  public static String of(JsonNode request) {
    var steps = new StringJoiner(" | ");
    steps.add("del(.partition, .timestamp)");
    if (request.path("partition").isNumber()) {
      steps.add(".partition = " + request.get("partition"));
    }
    for (String part : List.of("key", "value")) {
      String name = request.has(part + "_base64") ? part + "_base64" : part;
      if (request.has(name)) {
        steps.add("del(.%s, .%s_base64) | .%s = %s".formatted(part, part, name, request.get(name)));
      }
    }
    if (request.path("headers").isArray()) {
      var headers = new StringJoiner(", ", ".headers = [", "]");
      for (JsonNode header : request.get("headers")) {
        headers.add(
            header.has("keep") ? ".headers[" + header.get("keep") + "]" : header.toString());
      }
      steps.add(headers.toString());
    }
    return steps.toString();
  }
}
