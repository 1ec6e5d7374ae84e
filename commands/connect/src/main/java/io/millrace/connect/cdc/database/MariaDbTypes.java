package io.millrace.connect.cdc.database;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The allow-list of MariaDB types. `CdcTypesTest` fails for an entry whose random values do not
/// arrive unchanged through both kinds of snapshots and the stream.
final class MariaDbTypes {
  private static final Set<String> CHARACTER_SETS =
      Set.of("", "utf8mb4", "utf8mb3", "utf8", "latin1", "ascii");

  private static final String COLUMNS =
      """
      SELECT column_name, concat_ws(' ', column_type, character_set_name), column_key = 'PRI',
        is_nullable = 'NO' OR column_default <> 'NULL' OR is_generated = 'ALWAYS',
        data_type, coalesce(datetime_precision, 0), character_set_name
      FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY ordinal_position
      """;

  private MariaDbTypes() {}

  static List<Column> columns(Sql sql, Table table, CaptureSettings settings) {
    return sql.rows(COLUMNS, table.schema(), table.name()).stream()
        .map(row ->
            new Column(
                row.text(0),
                row.text(1),
                row.flag(2),
                row.flag(3),
                false,
                CHARACTER_SETS.contains(row.text(6)) && !row.text(1).contains("COMPRESSED*/")
                    ? reader(row, settings)
                    : null))
        .toList();
  }

  private static Column.@Nullable Reader reader(Sql.Row row, CaptureSettings settings) {
    String column = Table.quote(row.text(0), "`");
    var number = new Column.Reader(column + " + 0", Encoding.NUMBER);
    // A zero date gives NULL, but Debezium writes 1970-01-01 if the column is NOT NULL.
    String micros = "timestampdiff(MICROSECOND, '1970-01-01', " + column + ")";
    return switch (row.text(4)) {
      case "tinyint", "smallint", "mediumint", "int", "year" -> number;
      case "bigint" ->
          row.text(1).contains("unsigned") && settings.hasPackedNumbers()
              ? new Column.Reader(column, Encoding.PACKED_NUMBER)
              : number;
      case "decimal" -> settings.hasTextDecimals() ? number : null;
      // Not float: snapshots round it to six digits.
      case "double" -> new Column.Reader(column, Encoding.DOUBLE);
      case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "enum", "set", "uuid" ->
          new Column.Reader(column, Encoding.TEXT);
      case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" ->
          settings.hasBase64Bytes()
              ? new Column.Reader("lower(hex(" + column + "))", Encoding.BYTES)
              : null;
      case "bit" -> new Column.Reader("bin(" + column + ")", Encoding.BITS);
      case "date" -> settings.temporal("datediff(" + column + ", '1970-01-01')", Encoding.DATE);
      case "time" -> settings.temporal("time_to_sec(" + column + ") * 1000000", Encoding.MICROS);
      case "datetime", "timestamp" ->
          settings.temporal(micros, row.number(5) <= 3 ? Encoding.MILLIS : Encoding.MICROS);
      case "geometry",
          "point",
          "linestring",
          "polygon",
          "multipoint",
          "multilinestring",
          "multipolygon",
          "geometrycollection" ->
          new Column.Reader(
              "concat(st_srid(%1$s), ':', lower(hex(st_aswkb(%1$s))))".formatted(column),
              Encoding.GEOMETRY);
      default -> null;
    };
  }
}
