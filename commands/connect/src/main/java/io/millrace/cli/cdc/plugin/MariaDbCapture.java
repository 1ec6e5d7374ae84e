package io.millrace.cli.cdc.plugin;

/// The connector for MariaDB.
public final class MariaDbCapture extends CaptureConnector {
  public MariaDbCapture() {
    super("io.debezium.connector.mariadb.MariaDbConnector");
  }
}
