package io.millrace.connect.cdc.database;

import io.millrace.admin.text.ShellWords;
import io.millrace.toolkit.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The tables that one connector captures.
///
/// @param name of the connector, and by default the prefix of its topics
/// @param outbox whether the only table is an outbox
/// @param resume whether an existing replication slot may be used
public record Capture(
    String name, List<Table> tables, boolean outbox, boolean resume, CaptureSettings settings) {
  /// The capture of an existing connector.
  public static Capture of(String name, Map<String, String> config, List<Table> catalog) {
    var settings = new CaptureSettings(config);
    return new Capture(
        name,
        catalog.stream().filter(settings::includes).toList(),
        config.containsKey("transforms.outbox.type"),
        true,
        settings);
  }

  /// The default name of the replication slot and of the publication.
  static String slot(String name) {
    return "millrace_" + name.replace('-', '_');
  }

  String slot() {
    return objectName("slot.name");
  }

  String publication() {
    return objectName("publication.name");
  }

  /// The result is safe in SQL without quotes.
  private String objectName(String key) {
    String value = settings.config().getOrDefault(key, slot(name));
    if (!value.matches("[a-z0-9_]{1,63}")) {
      throw CommandFailure.usage(
          "invalid " + key + ": " + value, "use up to 63 lower-case letters, digits and _");
    }
    return value;
  }

  public String topic(Table table) {
    return table.topic(settings.config().getOrDefault("topic.prefix", name));
  }

  public Capture withConfig(Map<String, String> config) {
    return new Capture(name, tables, outbox, resume, new CaptureSettings(config));
  }

  public Capture withTables(List<Table> others) {
    return new Capture(name, others, outbox, resume, settings);
  }

  /// The tables that the connector names, but the database no longer has.
  public List<String> missingTables() {
    return Stream.of(settings.get(Table.INCLUDE_LIST).split(","))
        .flatMap(pattern -> Table.literal(pattern).stream())
        .filter(listed -> tables.stream().noneMatch(table -> table.toString().equals(listed)))
        .toList();
  }

  /// Warns of each captured column that is not on the allow-list.
  List<Finding> checkTypes(Table table, List<Column> columns) {
    return columns.stream()
        .filter(column -> column.reader() == null)
        .filter(column ->
            outbox
                ? OutboxColumns.REQUIRED.contains(column.name())
                : column.keyPart() || settings.includes(table, column))
        .map(column ->
            Finding.warning(
                "column_type",
                "%s.%s (%s) has not passed the type test with these settings, so its values may be wrong or missing"
                    .formatted(table, column.name(), column.type()),
                "-- Use another type, or omit the column with --set column.exclude.list=SCHEMA.TABLE.COLUMN."))
        .toList();
  }

  /// The command that repairs the topic of a table.
  public String snapshotCommand(Table table) {
    return "millrace cdc snapshot " + ShellWords.of(List.of(table.toString(), "--name", name));
  }
}
