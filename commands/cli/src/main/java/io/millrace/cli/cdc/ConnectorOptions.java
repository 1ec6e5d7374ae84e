package io.millrace.cli.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.connect.cdc.DebeziumConfig;
import io.millrace.connect.cdc.PluginConfig;
import io.millrace.connect.cdc.Retention;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Engine;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.NodeProperties;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The options of `cdc add` that become connector properties.
final class ConnectorOptions {
  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "For new topics (default: the broker's num.partitions).")
  int partitions = -1;

  @Option(
      names = "--keep-forever",
      description =
          "Keep every change or event (default for tables: at least each row's latest value).")
  boolean keepForever;

  @Option(
      names = "--iso-timestamps",
      description =
          "Dates and times as ISO 8601 text (default: numbers whose unit depends on the column).")
  boolean iso;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A Debezium property. Repeatable.")
  List<String> assignments = List.of();

  void validate() {
    if (partitions < 1 && partitions != -1) {
      throw CommandFailure.usage("--partitions " + partitions, "allowed: 1 or more");
    }
  }

  Map<String, String> overrides() {
    Map<String, String> overrides = new TreeMap<>();
    NodeProperties.override(overrides, assignments);
    return overrides;
  }

  /// The properties that depend on neither the worker nor an earlier capture.
  Map<String, String> baseConfig(DatabaseUrl url, Database database, Capture capture) {
    Map<String, String> config = DebeziumConfig.of(capture, partitions);
    config.putAll(url.connectorProperties());
    config.putAll(database.connectorProperties(capture));
    config.put(DatabaseOptions.PASSWORD, url.password());
    config.putAll(overrides());
    if (keepForever || !capture.outbox()) {
      Retention.keepNewTopics(config);
    }
    return config;
  }

  /// Whether the user has not said how long the topics keep records.
  boolean hasDefaultRetention() {
    return !keepForever
        && overrides().keySet().stream()
            .noneMatch(key ->
                key.matches(
                    "topic\\.creation\\.(groups|.*\\.(cleanup\\.policy|retention\\.\\w+))"));
  }

  /// Adds the plug-in and the record format. Only the plug-in records the format in offsets, so the
  /// default without it is that of all earlier captures.
  ///
  /// @param resumed the offset of an earlier capture, whose format is kept; else a missing node
  Map<String, String> complete(Map<String, String> base, boolean plugin, JsonNode resumed) {
    Map<String, String> config = new TreeMap<>(base);
    Engine engine =
        DatabaseUrl.ofConnector(base)
            .orElseThrow(() ->
                CommandFailure.usage(
                    "--set cannot change connector.class", "use millrace connect create"))
            .engine();
    String format =
        iso
            ? CaptureKeys.FORMAT_ISO
            : plugin && resumed.isEmpty()
                ? CaptureKeys.FORMAT_STANDARD
                : resumed.path(CaptureKeys.FORMAT).asText(CaptureKeys.FORMAT_DEBEZIUM);
    PluginConfig.applyFormat(config, engine, format);
    if (plugin) {
      PluginConfig.enable(config, engine, format);
    }
    if (!config.containsKey("transforms.outbox.type")) {
      DebeziumConfig.captureTruncate(config);
    }
    return config;
  }
}
