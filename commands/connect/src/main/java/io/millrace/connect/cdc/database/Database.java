package io.millrace.connect.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An open connection to a source database.
public sealed interface Database extends AutoCloseable permits Postgres, MariaDb {

  /// How far a connector is behind. A null value is unknown, or does not apply.
  ///
  /// @param delayMs the age of the connector's committed position
  /// @param problem why the connector is not reading the log; null if no reason is known
  public record Lag(
      @Nullable Long delayMs,
      @Nullable Long behindBytes,
      @Nullable Long retainedWalBytes,
      @Nullable String problem) {
    public static Lag unknown(@Nullable String problem) {
      return new Lag(null, null, null, problem);
    }
  }

  public interface RowHandler {
    void accept(List<@Nullable String> row) throws IOException;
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

  /// The part of the preflight for one table.
  List<Finding> check(Capture capture, Table table);

  /// The part of the preflight for server settings that can change while a connector runs.
  default List<Finding> checkLog() {
    return List.of();
  }

  List<Column> columns(Table table, CaptureSettings settings);

  default boolean hasKey(Table table, CaptureSettings settings) {
    return columns(table, settings).stream().anyMatch(Column::keyPart);
  }

  /// Whether each event of the table has all columns, also after columns are added.
  default boolean logsWholeRows(Table table) {
    return true;
  }

  /// An incremental snapshot stores a key in its offset. An array there fails the task for good.
  default boolean supportsIncrementalSnapshot(Table table, CaptureSettings settings) {
    List<Column> key = columns(table, settings).stream().filter(Column::keyPart).toList();
    return !key.isEmpty()
        && key.stream().map(Column::reader).allMatch(reader -> reader != null && !reader.array());
  }

  /// Identifies the storage of each partition of a table.
  List<String> partitions(Table table);

  /// Whether one of [#partitions] may have had rows before it became part of its table.
  default boolean wasAttachedWithRows(String partition) {
    return false;
  }

  /// Reads all rows from one snapshot, in bounded memory.
  void scan(Table table, List<String> expressions, RowHandler handler) throws IOException;

  /// A transaction can be in the log before queries see it. Waits for those that are now.
  void awaitVisibleCommits() throws IOException, InterruptedException;

  /// Tests whether a connector's offset has reached the present end of the log.
  Predicate<JsonNode> logEnd();

  /// The reason why an offset cannot belong to this server's log. The address may lead the worker
  /// to another server, or the connector may not have noticed a restore.
  Optional<String> divergence(JsonNode offset);

  Duration uptime();

  /// The part of an offset that changes only when the connector advances.
  String position(JsonNode offset);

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
