package io.millrace.connect.cdc;

import io.millrace.admin.report.CaptureHeartbeat;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.worker.WorkerProperties;
import io.millrace.toolkit.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The Debezium properties that all types of databases share.
public final class DebeziumConfig {
  private static final String HISTORY = "schema.history.internal.";
  private static final Pattern SECRET_KEY =
      Pattern.compile("[\\w.-]*(password|secret|jaas\\.config|keystore\\.key|user\\.info)");

  private DebeziumConfig() {}

  /// @param partitions of new topics; -1 for the broker's default
  public static Map<String, String> of(Capture capture, int partitions) {
    Map<String, String> config = new TreeMap<>();
    config.put("topic.prefix", capture.name());
    config.put(
        Table.INCLUDE_LIST,
        capture.tables().stream().map(Table::pattern).collect(Collectors.joining(",")));
    config.put("exactly.once.support", "required");
    config.put("topic.creation.default.partitions", String.valueOf(partitions));
    config.put("topic.creation.default.replication.factor", "-1");
    config.put(
        "topic.creation.default.max.message.bytes",
        String.valueOf(WorkerProperties.MAX_RECORD_BYTES));
    // The default is Base64 of the unscaled value, which is unreadable without a schema.
    config.put("decimal.handling.mode", "string");
    // A change waits up to two of these intervals. The default is 500.
    config.put("poll.interval.ms", "10");
    config.put("max.queue.size.in.bytes", String.valueOf(64 << 20));
    config.put("heartbeat.interval.ms", "1000");
    config.put("topic.heartbeat.name", heartbeatTopic(capture.name()));
    config.put("retriable.restart.connector.wait.ms", "2000");
    if (capture.outbox()) {
      config.put("transforms", "outbox,unroutable");
      config.put("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter");
      config.put("transforms.outbox.route.topic.replacement", capture.name() + ".${routedByValue}");
      config.put("transforms.outbox.table.fields.additional.placement", "aggregatetype:header");
      // An event cannot be removed from the log, so an invalid topic name would block all later
      // ones.
      config.put("transforms.unroutable.type", "org.apache.kafka.connect.transforms.RegexRouter");
      config.put("transforms.unroutable.regex", "(?s)(?![\\w.-]{1,249}\\z).*");
      config.put("transforms.unroutable.replacement", capture.name() + ".unroutable");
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

  /// Debezium omits TRUNCATE by default. Its event has no key, so a compacted topic would reject it
  /// and fail the task, unless the plug-in adds one.
  public static void captureTruncate(Map<String, String> config) {
    boolean compacted =
        config.entrySet().stream()
            .anyMatch(entry ->
                entry.getKey().matches("topic\\.creation\\..+\\.cleanup\\.policy")
                    && entry.getValue().contains("compact"));
    config.putIfAbsent("skipped.operations", compacted ? "t" : "none");
  }

  public static String heartbeatTopic(String capture) {
    return capture + CaptureHeartbeat.TOPIC_SUFFIX;
  }

  /// The schema history has its own Kafka clients, which inherit nothing from the worker.
  public static void connectSchemaHistory(
      Map<String, String> config, Map<String, String> connection) {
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

  public static void requireNoSecrets(Map<String, String> config) {
    Set<String> keys = secrets(config).keySet();
    if (!keys.isEmpty()) {
      throw CommandFailure.usage(
          "the worker would store " + String.join(", ", keys) + " in its config topic",
          "refer to one of its config providers, for example --set 'database.password=${env:DB_PASSWORD}'");
    }
  }

  /// The passwords that are not references to a config provider.
  public static Map<String, String> secrets(Map<String, String> config) {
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
