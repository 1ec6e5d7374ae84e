package io.millrace.cli.cdc.plugin;

/// The names that commands and the plug-in share. Those with the prefix `millrace.` are connector
/// properties, which the task copies into each source offset where noted.
public final class CaptureKeys {
  public static final String PACKAGE = "io.millrace.cli.cdc.plugin";

  /// The record format. Copied, so that a resumed capture keeps it.
  public static final String FORMAT = "millrace.format";

  /// Debezium's values, as in captures without the plug-in.
  public static final String FORMAT_DEBEZIUM = "debezium";

  /// Unsigned 64-bit integers are numbers, and compacted topics get TRUNCATE events.
  public static final String FORMAT_STANDARD = "standard";

  /// Like the standard format, with temporal values as text.
  public static final String FORMAT_ISO = "iso";

  /// Identifies the latest request for an incremental snapshot. Copied once that has started.
  public static final String SNAPSHOT_ID = "millrace.snapshot.id";

  /// The quoted tables of that request, one JSON string per line.
  public static final String SNAPSHOT_TABLES = "millrace.snapshot.tables";

  /// The group of `topic.creation.groups` whose `include` lists the compacted topics, each quoted.
  public static final String COMPACTED_GROUP = "compacted";

  /// Debezium's offset field with the tables that an incremental snapshot has yet to finish.
  public static final String PENDING_TABLES = "incremental_snapshot_collections";

  /// The offset field that identifies the database server.
  public static final String SERVER = "millrace.server";

  /// Returns the value of [#SERVER].
  public static final String POSTGRES_SERVER_QUERY =
      """
      SELECT 'system ' || system_identifier || ', timeline ' || ltrim(left(pg_walfile_name(pg_current_wal_lsn()), 8), '0')
      FROM pg_control_system()
      """;

  /// A resource of the jar: the directory with the worker's connection properties.
  public static final String CONNECTION_RESOURCE = "millrace-connection-directory";

  private CaptureKeys() {}

  /// The commands that restart a capture whose log position is unusable.
  public static String repair(String capture) {
    return "run cdc remove %1$s --drop-slot, cdc add, and for tables cdc snapshot --name %1$s --deletes-only"
        .formatted(capture);
  }
}
