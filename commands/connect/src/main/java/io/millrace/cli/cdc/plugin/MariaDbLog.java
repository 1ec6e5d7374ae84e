package io.millrace.cli.cdc.plugin;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// MariaDB's binary log. A restored server reuses GTIDs, so they cannot show that its history has
/// changed. Files can: each start opens a new one, and leaves the earlier ones at their length.
final class MariaDbLog extends SourceLog {
  private static final String START_TIME = "millrace.server.start";

  /// The offset fields that count the events and rows to skip in a transaction.
  private static final List<String> SKIP_COUNTS = List.of("event", "row");

  private String server = "";
  private long startSeconds;
  private Map<String, Object> lastChange = Map.of();

  MariaDbLog(Map<String, String> config) throws SQLException {
    super(
        "org.mariadb.jdbc.Driver", "jdbc:mariadb://" + address(config) + "/", tls(config), config);
  }

  private static Map<String, String> tls(Map<String, String> config) {
    Map<String, String> properties = new HashMap<>();
    Map.of(
            "sslMode",
            "mode",
            "trustStore",
            "truststore",
            "trustStorePassword",
            "truststore.password",
            "keyStore",
            "keystore",
            "keyStorePassword",
            "keystore.password")
        .forEach(
            (name, key) -> properties.compute(name, (_, _) -> config.get("database.ssl." + key)));
    return properties;
  }

  @Override
  Optional<String> resume(Map<String, Object> offset) throws SQLException {
    server = column("SELECT @@server_id").getFirst();
    // Both terms refer to the start of the statement, so the result is constant.
    startSeconds =
        Long.parseLong(
            column(
                    """
                    SELECT unix_timestamp() - CAST(variable_value AS SIGNED) FROM information_schema.global_status
                    WHERE variable_name = 'UPTIME'
                    """)
                .getFirst());
    lastChange = offset;
    if (offset.isEmpty()) {
      return Optional.empty();
    }
    if (!server.equals(offset.getOrDefault(CaptureKeys.SERVER, server))) {
      return Optional.of(
          "the database was replaced or promoted (its server_id was "
              + offset.get(CaptureKeys.SERVER)
              + "; it is "
              + server
              + ")");
    }
    String file = String.valueOf(offset.get("file"));
    List<String> files = column("SHOW BINARY LOGS");
    if (!files.contains(file)) {
      return Optional.of("the binary log " + file + " was purged, or the database was restored");
    }
    boolean restarted =
        offset.containsKey(START_TIME) && number(offset, START_TIME) != startSeconds;
    if ((restarted && files.getLast().equals(file))
        || column("SELECT binlog_gtid_pos(?, ?)", file, number(offset, "pos")).isEmpty()) {
      return Optional.of("the database was restored to an earlier state");
    }
    return Optional.empty();
  }

  @Override
  Map<String, String> converter() {
    return Map.of("type", MariaDbValues.class.getName());
  }

  @Override
  void annotate(Map<String, Object> offset, boolean heartbeat) {
    offset.put(CaptureKeys.SERVER, server);
    offset.put(START_TIME, startSeconds);
    if (!heartbeat) {
      lastChange = offset;
      return;
    }
    // After DDL, Debezium counts the server's heartbeats as events of an open transaction. After a
    // restart, it would skip as many real events. Only published changes need to be skipped.
    boolean sameTransaction =
        Objects.equals(offset.get("file"), lastChange.get("file"))
            && number(offset, "pos") == number(lastChange, "pos");
    for (String count : SKIP_COUNTS) {
      offset.compute(count, (_, _) -> sameTransaction ? lastChange.get(count) : null);
    }
  }

  @Override
  Optional<String> probe() throws SQLException {
    return column("SELECT @@global.binlog_format").contains("ROW")
        ? Optional.empty()
        : Optional.of("binlog_format is not ROW");
  }
}
