package io.millrace.cli.connect;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.NodeProperties;
import io.millrace.toolkit.input.TextFile;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// Reads a connector's configuration: properties, a flat JSON object, or the REST API's `{"name",
/// "config"}`.
final class ConnectorFile {
  private ConnectorFile() {}

  static Map<String, String> read(Path file) {
    if (file.toString().endsWith(".properties") || !text(file).stripLeading().startsWith("{")) {
      return NodeProperties.read(file);
    }
    JsonNode json = json(file);
    if (!json.path("initial_state").asText("RUNNING").equalsIgnoreCase("RUNNING")) {
      throw CommandFailure.usage(
          file + " has an initial_state, but this command starts the connector",
          "remove it, or POST the file to the worker's /connectors");
    }
    Map<String, String> config = new TreeMap<>();
    for (var entry : (json.path("config").isObject() ? json.path("config") : json).properties()) {
      if (entry.getValue().isContainerNode() || entry.getValue().isNull()) {
        throw CommandFailure.usage(
            file + ": " + entry.getKey() + " must be a string, number or boolean",
            "write a list as one comma-separated string");
      }
      config.put(entry.getKey(), entry.getValue().asText());
    }
    if (json.hasNonNull("name")) {
      config.put("name", json.path("name").asText());
    }
    return config;
  }

  static JsonNode json(Path file) {
    try {
      return JSON.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(text(file));
    } catch (JsonProcessingException e) {
      // The parser's message quotes the input, which may be a password.
      throw CommandFailure.usage(
          file
              + " is not valid JSON"
              + (e.getLocation() == null ? "" : " at line " + e.getLocation().getLineNr()),
          "");
    }
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file);
    } catch (IOException e) {
      throw CommandFailure.usage("cannot read " + file + ": " + TextInput.reason(e), "");
    }
  }
}
