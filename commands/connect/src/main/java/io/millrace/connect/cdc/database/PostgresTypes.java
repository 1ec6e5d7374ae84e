package io.millrace.connect.cdc.database;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The allow-list of PostgreSQL types. `CdcTypesTest` fails for an entry whose random values do not
/// arrive unchanged through both kinds of snapshots and the stream.
final class PostgresTypes {
  private static final Set<String> ARRAY_ELEMENTS =
      Set.of(
          "bool",
          "int2",
          "int4",
          "int8",
          "oid",
          "float4",
          "float8",
          "text",
          "varchar",
          "bpchar",
          "uuid",
          "json",
          "jsonb",
          "inet",
          "cidr",
          "macaddr",
          "macaddr8",
          "enum",
          "int4range",
          "int8range",
          "numrange",
          "daterange",
          "tsrange");

  /// A domain stands for its base type. Without a primary key, Debezium's key is the replica
  /// identity.
  private static final String COLUMNS =
      """
      SELECT attname, format_type(atttypid, atttypmod) || repeat('[]', attndims - 1),
        attnum = ANY (SELECT unnest(indkey[:indnkeyatts - 1]) FROM pg_index WHERE indrelid = attrelid AND (indisprimary OR indisreplident)),
        atthasdef OR atthasmissing OR attnotnull,
        CASE WHEN e.typtype = 'e' THEN 'enum' WHEN e.typnamespace = 'pg_catalog'::regnamespace OR e.typname = 'citext' THEN e.typname END,
        e.oid <> b.oid, greatest(atttypmod, t.typtypmod), attgenerated <> '', attndims > 1
      FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
        JOIN pg_type t ON t.oid = atttypid
        JOIN pg_type b ON b.oid = coalesce(nullif(t.typbasetype, 0), t.oid)
        JOIN pg_type e ON e.oid = CASE WHEN b.typname LIKE '\\_%' AND b.typelem <> 0 THEN b.typelem ELSE b.oid END
      WHERE nspname = ? AND relname = ? AND attnum > 0 AND NOT attisdropped ORDER BY attnum
      """;

  private PostgresTypes() {}

  static List<Column> columns(Sql sql, Table table, CaptureSettings settings) {
    return sql.rows(COLUMNS, table.schema(), table.name()).stream()
        .map(row -> {
          String column = "captured." + Table.quote(row.text(0), "\"");
          Column.Reader reader =
              row.flag(5)
                  ? array(row.text(4), column, settings)
                  : scalar(row.text(4), row.number(6), column, settings);
          return new Column(
              row.text(0),
              row.text(1),
              row.flag(2),
              row.flag(3),
              row.flag(7),
              row.flag(7) || row.flag(8) ? null : reader);
        })
        .toList();
  }

  /// Any array column can hold several dimensions. Such a value equals none in a record.
  private static Column.@Nullable Reader array(
      String type, String column, CaptureSettings settings) {
    Column.Reader element =
        ARRAY_ELEMENTS.contains(type) ? scalar(type, -1, "item", settings) : null;
    return element == null
        ? null
        : new Column.Reader(
            """
            CASE WHEN array_ndims(%1$s) > 1 THEN to_json(%1$s::text)
              WHEN %1$s IS NOT NULL THEN to_json(ARRAY(SELECT (%2$s)::text FROM unnest(%1$s) AS items(item))) END
            """
                .formatted(column, element.expression()),
            element.encoding(),
            true);
  }

  private static Column.@Nullable Reader scalar(
      String type, long precision, String column, CaptureSettings settings) {
    Encoding unit = precision >= 0 && precision <= 3 ? Encoding.MILLIS : Encoding.MICROS;
    return switch (type) {
      case "int2", "int4", "int8", "oid" -> new Column.Reader(column, Encoding.NUMBER);
      case "numeric", "money" ->
          settings.hasTextDecimals()
              ? new Column.Reader(column + "::numeric", Encoding.NUMBER)
              : null;
      case "float4" -> new Column.Reader(column, Encoding.FLOAT);
      case "float8" -> new Column.Reader(column, Encoding.DOUBLE);
      case "bool",
          "text",
          "varchar",
          "citext",
          "enum",
          "uuid",
          "json",
          "jsonb",
          "xml",
          "cidr",
          "macaddr",
          "macaddr8",
          "int4range",
          "int8range",
          "numrange",
          "daterange",
          "tsrange",
          "tsvector" ->
          new Column.Reader(column + "::text", Encoding.TEXT);
      // A cast would remove the padding, or add a netmask.
      case "bpchar", "inet" -> new Column.Reader("to_json(" + column + ") #>> '{}'", Encoding.TEXT);
      case "bytea" ->
          settings.hasBase64Bytes()
              ? new Column.Reader("encode(" + column + ", 'hex')", Encoding.BYTES)
              : null;
      case "bit" -> new Column.Reader(column + "::text", Encoding.BITS);
      case "date" ->
          settings.temporal(finite(column, column + " - '1970-01-01'::date"), Encoding.DATE);
      case "time" -> settings.temporal(microsOfDay(column), unit);
      case "timetz" -> settings.temporal(microsOfDay("(" + column + " AT TIME ZONE 'UTC')"), unit);
      case "timestamp" -> settings.temporal(micros(column), unit);
      case "timestamptz" -> settings.temporal(micros("(" + column + " AT TIME ZONE 'UTC')"), unit);
      case "interval" ->
          settings.is("interval.handling.mode", "string")
              ? new Column.Reader(
                  """
                  'P' || extract(year FROM %1$s) || 'Y' || extract(month FROM %1$s) || 'M' || extract(day FROM %1$s) || 'DT'
                    || extract(hour FROM %1$s) || 'H' || extract(minute FROM %1$s) || 'M' || trim_scale(extract(second FROM %1$s)::numeric) || 'S'
                  """
                      .formatted(column),
                  Encoding.INTERVAL)
              : null;
      default -> null;
    };
  }

  /// In two parts, because `extract` returns a double before PostgreSQL 14.
  private static String micros(String timestamp) {
    return finite(
        timestamp,
        "("
            + timestamp
            + "::date - '1970-01-01'::date) * 86400000000::numeric + "
            + microsOfDay(timestamp));
  }

  private static String microsOfDay(String time) {
    return "(date_part('epoch', " + time + "::time) * 1000000)::bigint";
  }

  private static String finite(String value, String number) {
    return "CASE WHEN isfinite(%1$s) THEN (%2$s)::text ELSE %1$s::text END"
        .formatted(value, number);
  }
}
