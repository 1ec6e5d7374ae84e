package io.millrace.cli.cdc;

import io.millrace.cli.cdc.database.Capture;
import io.millrace.cli.cdc.database.Table;
import io.millrace.cli.connect.worker.WorkerProperties;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The Debezium properties that all types of databases share.
final class DebeziumConfig {
  static final String TABLES = "table.include.list";

  private static final String HISTORY = "schema.history.internal.";
  private static final Pattern SECRET_KEY =
      Pattern.compile("[\\w.-]*(password|secret|jaas\\.config|keystore\\.key|user\\.info)");

  private DebeziumConfig() {}

  /// @param partitions of new topics; -1 for the broker's default
  static Map<String, String> of(Capture capture, int partitions) {
    Map<String, String> config = new TreeMap<>();
    config.put("topic.prefix", capture.name());
    config.put(
        TABLES, capture.tables().stream().map(Table::pattern).collect(Collectors.joining(",")));
    config.put("exactly.once.support", "required");
    config.put("topic.creation.default.partitions", String.valueOf(partitions));
    config.put("topic.creation.default.replication.factor", "-1");
    // The default is Base64 of the unscaled value, which is unreadable without a schema.
    config.put("decimal.handling.mode", "string");
    // A change waits up to two of these intervals. The default is 500.
    config.put("poll.interval.ms", "10");
    config.put("max.queue.size.in.bytes", String.valueOf(64 << 20));
    config.put("heartbeat.interval.ms", "1000");
    config.put("topic.heartbeat.name", heartbeatTopic(capture.name()));
    config.put("retriable.restart.connector.wait.ms", "2000");
    if (capture.outbox()) {
      config.put("transforms", "outbox");
      config.put("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter");
      config.put("transforms.outbox.route.topic.replacement", capture.name() + ".${routedByValue}");
    } else {
      // By default, Debezium omits TRUNCATE.
      config.put("skipped.operations", "none");
    }
    for (String part : List.of("key", "value")) {
      config.put(
          part + ".converter",
          capture.outbox()
              ? "org.apache.kafka.connect.storage.StringConverter"
              : WorkerProperties.JSON_CONVERTER);
      config.put(part + ".converter.schemas.enable", "false");
      config.put(part + ".converter.replace.null.with.default", "false");
    }
    return config;
  }

  static String heartbeatTopic(String capture) {
    return capture + ".debezium-heartbeat";
  }

  /// The schema history has its own Kafka clients, which inherit nothing from the worker.
  static void connectSchemaHistory(Map<String, String> config, Map<String, String> connection) {
    if (config.containsKey(HISTORY + "kafka.topic")) {
      connection.forEach((key, value) -> {
        for (String client :
            key.equals("bootstrap.servers")
                ? List.of("kafka.")
                : List.of("producer.", "consumer.")) {
          config.putIfAbsent(HISTORY + client + key, value);
        }
      });
    }
  }

  /// The passwords that are not references to a config provider.
  static Map<String, String> secrets(Map<String, String> config) {
    Map<String, String> secrets = new TreeMap<>(config);
    secrets
        .entrySet()
        .removeIf(entry ->
            !SECRET_KEY.matcher(entry.getKey()).matches()
                || entry.getValue().isEmpty()
                || entry.getValue().matches("\\$\\{[^}]+:[^}]+}"));
    return secrets;
  }
}
