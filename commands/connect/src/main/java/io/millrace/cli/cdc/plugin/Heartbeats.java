package io.millrace.cli.cdc.plugin;

import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/// Heartbeats in Debezium's format. Brokers read the age and the problem header of the latest one
/// for `millrace health`.
record Heartbeats(Map<String, String> config) {
  private static final Schema KEY =
      SchemaBuilder.struct()
          .name("io.debezium.connector.common.ServerNameKey")
          .field("serverName", Schema.STRING_SCHEMA)
          .build();
  private static final Schema VALUE =
      SchemaBuilder.struct()
          .name("io.debezium.connector.common.Heartbeat")
          .field("ts_ms", Schema.INT64_SCHEMA)
          .build();
  private static final long SILENCE_MARGIN_MS = 60_000;

  /// Debezium's only source partition.
  Map<String, String> partition() {
    return Map.of("server", config.getOrDefault("topic.prefix", ""));
  }

  String topic() {
    return config.getOrDefault("topic.heartbeat.name", "");
  }

  /// A stream without any record for longer is broken.
  long maxSilenceMs() {
    long intervalMs = Long.parseLong(config.getOrDefault("heartbeat.interval.ms", "0"));
    return intervalMs == 0 ? Long.MAX_VALUE : intervalMs + SILENCE_MARGIN_MS;
  }

  /// @param offset null before the first commit
  SourceRecord create(@Nullable Map<String, ?> offset, @Nullable String problem) {
    return withProblem(
        new SourceRecord(
            partition(),
            offset,
            topic(),
            0,
            KEY,
            new Struct(KEY).put("serverName", partition().get("server")),
            VALUE,
            new Struct(VALUE).put("ts_ms", System.currentTimeMillis())),
        problem);
  }

  static SourceRecord withProblem(SourceRecord heartbeat, @Nullable String problem) {
    if (problem != null) {
      heartbeat.headers().addString("millrace.problem", problem);
    }
    return heartbeat;
  }
}
