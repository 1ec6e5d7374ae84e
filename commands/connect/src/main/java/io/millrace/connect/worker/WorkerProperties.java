package io.millrace.connect.worker;

import io.millrace.admin.report.ConnectReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;

/// Derives a worker's configuration from the client properties of a command.
public final class WorkerProperties {
  public static final String DEFAULT_GROUP = "millrace-connect";
  public static final String JSON_CONVERTER = "org.apache.kafka.connect.json.JsonConverter";

  /// A larger record fails a source task. Kafka's default of 1 MiB is too low for database rows.
  public static final int MAX_RECORD_BYTES = 16 << 20;

  private static final int MAX_REPLICAS = 3;
  private static final Pattern CONNECTION =
      Pattern.compile(
          "(bootstrap|security|ssl|sasl|socket|metadata|reconnect|client\\.dns)\\.[\\w.]+");

  /// The clients of tasks inherit nothing from the worker's own properties.
  private static final List<String> CLIENT_PREFIXES =
      List.of("", "producer.", "consumer.", "admin.");

  private WorkerProperties() {}

  /// The properties that any type of client needs to connect, with config providers resolved.
  public static Map<String, String> connection(Map<String, Object> client) {
    Map<String, String> connection = new TreeMap<>();
    new AbstractConfig(new ConfigDef(), client, false)
        .originals()
        .forEach((key, value) -> {
          if (CONNECTION.matcher(key).matches()) {
            connection.put(
                key, value instanceof Password password ? password.value() : value.toString());
          }
        });
    return connection;
  }

  /// @param brokers how many are registered, including fenced ones
  /// @param overrides the user's worker properties
  public static Map<String, String> of(
      Map<String, String> connection,
      int brokers,
      WorkerDirectory directory,
      Plugins plugins,
      Map<String, String> overrides) {
    Map<String, String> worker = new TreeMap<>();
    CLIENT_PREFIXES.forEach(
        prefix -> connection.forEach((key, value) -> worker.put(prefix + key, value)));
    String group = overrides.getOrDefault("group.id", DEFAULT_GROUP);
    worker.put("group.id", group);
    String topicPrefix = ConnectReport.topicPrefix(group);
    for (String store : List.of("config", "offset", "status")) {
      worker.put(store + ".storage.topic", topicPrefix + "-" + store);
      worker.put(
          store + ".storage.replication.factor", String.valueOf(Math.min(MAX_REPLICAS, brokers)));
      // A starting worker reads these topics completely, and the active segment is never compacted.
      worker.put(store + ".storage.segment.bytes", String.valueOf(4 << 20));
    }
    worker.put("offset.storage.partitions", "5");
    worker.put("exactly.once.source.support", "enabled");
    worker.put("producer.max.request.size", String.valueOf(MAX_RECORD_BYTES));
    // A partition takes five batches per sync. Larger ones would fill the buffer with fewer tables.
    worker.put("producer.batch.size", String.valueOf(64 << 10));
    // Connect reports a failure only after it has closed the task's producer. After aborting an
    // empty transaction, the producer sleeps until its next metadata refresh, or for 30 s.
    worker.putIfAbsent("producer.metadata.max.age.ms", "3000");
    // If a producer has no incomplete batch, its commit can overtake the record that is sent just
    // before it, which here is the source offset. This keeps a batch open; the commit flushes it.
    if (overrides.getOrDefault("exactly.once.source.support", "enabled").equals("enabled")) {
      worker.put("producer.linger.ms", "1000");
    }
    worker.put("consumer.isolation.level", "read_committed");
    for (String part : List.of("key", "value")) {
      if (!overrides.containsKey(part + ".converter")) {
        worker.put(part + ".converter", JSON_CONVERTER);
        worker.put(part + ".converter.schemas.enable", "false");
      }
    }
    if (plugins.haveManifests() && !overrides.containsKey("plugin.path")) {
      worker.put("plugin.discovery", "service_load");
    }
    String provider = "config.providers." + SecretStore.PROVIDER;
    worker.put(
        provider + ".class", "org.apache.kafka.common.config.provider.DirectoryConfigProvider");
    worker.put(provider + ".param.allowed.paths", directory.secretsRoot().toString());

    worker.putAll(overrides);
    worker.merge("config.providers", SecretStore.PROVIDER, WorkerProperties::append);
    worker.merge("plugin.path", plugins.path().toString(), WorkerProperties::append);
    return worker;
  }

  private static String append(String list, String item) {
    return list.isBlank() ? item : list + "," + item;
  }
}
