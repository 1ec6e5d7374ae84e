package io.millrace.connect.cdc.database;

import io.millrace.cli.cdc.plugin.CaptureKeys;
import java.util.Locale;
import java.util.Map;

/// A supported type of database.
public enum Engine {
  POSTGRESQL(
      "io.debezium.connector.postgresql.PostgresConnector",
      5432,
      "PGPASSWORD",
      Map.of(
          "sslmode",
          "database.sslmode",
          "sslrootcert",
          "database.sslrootcert",
          "sslcert",
          "database.sslcert",
          "sslkey",
          "database.sslkey",
          "channelBinding",
          "driver.channelBinding",
          "options",
          "driver.options")),
  MARIADB(
      "io.debezium.connector.mariadb.MariaDbConnector",
      3306,
      "MYSQL_PWD",
      Map.of(
          "sslMode",
          "database.ssl.mode",
          "trustStore",
          "database.ssl.truststore",
          "trustStorePassword",
          "database.ssl.truststore.password"));

  final String connectorClass;
  final int defaultPort;
  private final String passwordVariable;

  /// The supported URL parameters, which are JDBC properties, with their names in Debezium.
  final Map<String, String> parameters;

  Engine(
      String connectorClass,
      int defaultPort,
      String passwordVariable,
      Map<String, String> parameters) {
    this.connectorClass = connectorClass;
    this.defaultPort = defaultPort;
    this.passwordVariable = passwordVariable;
    this.parameters = parameters;
  }

  /// The connector of Millrace's plug-in, which runs Debezium's.
  public String pluginClass() {
    return CaptureKeys.PACKAGE + (this == POSTGRESQL ? ".PostgresCapture" : ".MariaDbCapture");
  }

  /// The URL scheme, and the alias of the plug-in.
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The environment variable that the database's own client reads.
  public String passwordVariable() {
    return passwordVariable;
  }
}
