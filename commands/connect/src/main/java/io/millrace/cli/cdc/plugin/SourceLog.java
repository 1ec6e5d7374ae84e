package io.millrace.cli.cdc.plugin;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.utils.Utils;

/// A database's change log, inspected through a separate connection.
abstract sealed class SourceLog implements AutoCloseable permits PostgresLog, MariaDbLog {
  static final int TIMEOUT_SECONDS = 30;

  private final Connection connection;

  /// @param properties defaults for the driver, which also gets those that Debezium passes to it
  SourceLog(String driver, String url, Map<String, String> properties, Map<String, String> config)
      throws SQLException {
    var all = new Properties();
    all.putAll(properties);
    for (String prefix : List.of("database.", "driver.")) {
      all.putAll(Utils.entriesWithPrefix(config, prefix));
    }
    connection = CaptureConnector.instantiate(driver, Driver.class).connect(url, all);
    limitQueries(Duration.ofSeconds(TIMEOUT_SECONDS));
  }

  static String address(Map<String, String> config) {
    return config.get("database.hostname") + ":" + config.get("database.port");
  }

  /// Identifies the server, and checks that its log continues from the offset.
  ///
  /// @param offset empty if the connector starts with a snapshot
  /// @return the reason if it does not
  abstract Optional<String> resume(Map<String, Object> offset) throws SQLException;

  /// The properties of the converter that corrects Debezium's values.
  abstract Map<String, String> converter() throws SQLException;

  /// Adds the facts that a later [#resume] needs. Called for each record, in order.
  abstract void annotate(Map<String, Object> offset, boolean heartbeat);

  /// Uses the connection, and returns a reason why changes do not reach the connector.
  abstract Optional<String> probe() throws SQLException;

  /// The classes 55 and 57 include a slot that is still in use, and a cancelled query.
  static boolean isTransient(SQLException e) {
    return String.valueOf(e.getSQLState()).matches("55006|55P03|57...");
  }

  final boolean isConnected() {
    try {
      return connection.isValid(TIMEOUT_SECONDS);
    } catch (SQLException _) {
      return false;
    }
  }

  final void limitQueries(Duration timeout) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
  }

  /// The values of the first column, without NULLs.
  final List<String> column(String query, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      List<String> values = new ArrayList<>();
      for (ResultSet rows = statement.executeQuery(); rows.next(); ) {
        Optional.ofNullable(rows.getString(1)).ifPresent(values::add);
      }
      return values;
    }
  }

  /// Zero if the offset has no such field.
  static long number(Map<String, ?> offset, String field) {
    return offset.get(field) instanceof Number number ? number.longValue() : 0;
  }

  @Override
  public final void close() throws SQLException {
    connection.close();
  }
}
