package io.millrace.cli.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An open connection to a source database.
public sealed interface Database extends AutoCloseable permits Postgres, MariaDb {

  /// How far a connector is behind. A null value is unknown, or does not apply.
  ///
  /// @param delayMs the age of the connector's committed position
  /// @param problem why the connector is not reading the log; null if no reason is known
  record Lag(
      @Nullable Long delayMs,
      @Nullable Long behindBytes,
      @Nullable Long retainedWalBytes,
      @Nullable String problem) {
    public static Lag unknown(@Nullable String problem) {
      return new Lag(null, null, null, problem);
    }
  }

  /// @param drivers has the JDBC driver
  static Database open(DatabaseUrl url, ClassLoader drivers, Duration timeout) {
    var sql = new Sql(url, drivers, timeout);
    return switch (url.engine()) {
      case POSTGRESQL -> new Postgres(sql);
      case MARIADB -> new MariaDb(sql, url.database());
    };
  }

  List<Table> tables();

  /// Finds all obstacles, and changes nothing.
  List<Finding> preflight(Capture capture);

  /// The Debezium properties that are specific to this type of database.
  Map<String, String> connectorProperties(Capture capture);

  /// Creates the objects that the connector needs.
  ///
  /// @return an action that removes them again
  default Runnable prepare(Capture capture) {
    return () -> {};
  }

  /// @param offset the connector's source offset; a missing node before its first commit
  Lag lag(Map<String, String> config, JsonNode offset);

  @Override
  void close();
}
