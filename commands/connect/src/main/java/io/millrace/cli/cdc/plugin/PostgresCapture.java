package io.millrace.cli.cdc.plugin;

/// The connector for PostgreSQL.
public final class PostgresCapture extends CaptureConnector {
  public PostgresCapture() {
    super("io.debezium.connector.postgresql.PostgresConnector");
  }
}
