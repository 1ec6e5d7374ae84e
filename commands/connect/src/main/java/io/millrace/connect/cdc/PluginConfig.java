package io.millrace.connect.cdc;

import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.connect.cdc.database.Engine;
import io.millrace.connect.rest.ConnectClient;
import java.util.Map;

/// The connector properties for Millrace's plug-in, and for the record formats.
public final class PluginConfig {
  public static final String MISSING =
      "without Millrace's plug-in, a restored database can go unnoticed, and TRUNCATE reaches one partition";

  private PluginConfig() {}

  public static boolean isAvailable(ConnectClient connect, Engine engine)
      throws InterruptedException {
    return connect
        .get("/connector-plugins")
        .findValuesAsText("class")
        .contains(engine.pluginClass());
  }

  /// Keeps the properties that are already set.
  public static void applyFormat(Map<String, String> config, Engine engine, String format) {
    if (engine == Engine.MARIADB && !format.equals(CaptureKeys.FORMAT_DEBEZIUM)) {
      config.putIfAbsent("key.converter.decimal.format", "NUMERIC");
      config.putIfAbsent("value.converter.decimal.format", "NUMERIC");
      // Otherwise the year 0001 becomes 2001.
      config.putIfAbsent("enable.time.adjuster", "false");
    }
    if (format.equals(CaptureKeys.FORMAT_ISO)) {
      config.putIfAbsent("time.precision.mode", "isostring");
      config.putIfAbsent("interval.handling.mode", "string");
    }
  }

  public static void enable(Map<String, String> config, Engine engine, String format) {
    String prefix = config.getOrDefault("topic.prefix", "");
    config.put("connector.class", engine.pluginClass());
    config.put(CaptureKeys.FORMAT, format);
    config.putIfAbsent("topic.heartbeat.name", DebeziumConfig.heartbeatTopic(prefix));
    if (config.containsKey("transforms.outbox.type")) {
      config.merge("transforms", "topics", (others, own) -> others + "," + own);
      config.put("transforms.topics.type", CaptureKeys.PACKAGE + ".OutboxTopics");
      config.put("transforms.topics.prefix", prefix);
    } else {
      // Incremental snapshots then take their watermarks from the log, and need no signal table.
      config.putIfAbsent("read.only", "true");
      if (engine == Engine.POSTGRESQL && !config.containsKey("column.include.list")) {
        // This matches no column. Without a filter, an incremental snapshot selects `*`, and fails
        // on generated columns.
        config.putIfAbsent("column.exclude.list", "-");
      }
      if (!format.equals(CaptureKeys.FORMAT_DEBEZIUM)) {
        config.putIfAbsent("skipped.operations", "none");
      }
    }
    if (engine == Engine.MARIADB) {

      // The binary log client would reconnect without the check of the position.
      config.put("connect.keep.alive", "false");
      // The server sends a heartbeat at 80 % of this interval.
      config.putIfAbsent("connect.keep.alive.interval.ms", "700");
    }
  }
}
