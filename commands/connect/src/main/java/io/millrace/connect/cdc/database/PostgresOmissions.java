package io.millrace.connect.cdc.database;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds rows and columns that a snapshot has, but logical decoding omits without an error.
///
/// @param oid of `table`
record PostgresOmissions(Sql sql, Capture capture, Table table, String oid) {
  List<Finding> find() {
    return Stream.of(
            childTables(),
            tableKinds(),
            columns(),
            shadowedTypes(),
            toastedValues(),
            publicationFilters())
        .flatMap(findings -> findings)
        .toList();
  }

  private Stream<Finding> childTables() {
    List<String> captured = capture.tables().stream().map(Table::toString).toList();
    return names(
            """
            SELECT nspname || '.' || relname
            FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid JOIN pg_namespace n ON n.oid = relnamespace
            WHERE inhparent = ?::oid AND NOT relispartition
            """,
            oid)
        .filter(child -> !captured.contains(child))
        .map(child ->
            Finding.error(
                "inheritance",
                child + " inherits from " + table + ", but its changes would not be captured",
                "-- Add the child table to --tables."));
  }

  /// The allow-list has ordinary heap tables.
  private Stream<Finding> tableKinds() {
    return names(
            """
            SELECT CASE relkind
              WHEN 'p' THEN 'is partitioned: attaching, detaching, dropping or truncating a partition produces no events'
              ELSE 'has the untested access method ' || amname END
            FROM pg_class c LEFT JOIN pg_am a ON a.oid = relam WHERE c.oid = ?::oid AND (relkind = 'p' OR amname <> 'heap')
            """,
            oid)
        .filter(_ -> !capture.outbox())
        .map(text -> Finding.warning("table_kind", table + " " + text, Finding.VERIFY));
  }

  private Stream<Finding> columns() {
    List<Column> columns = PostgresTypes.columns(sql, table, capture.settings());
    List<Finding> findings =
        new ArrayList<>(
            capture.checkTypes(
                table, columns.stream().filter(column -> !column.derived()).toList()));
    for (Column column : columns) {
      if (!capture.settings().includes(table, column)) {
        continue;
      }
      if (column.derived()) {
        findings.add(
            Finding.warning(
                "generated_column",
                "only the snapshot of " + table + " has the generated column " + column.name(),
                "-- Compute it in the consumer, or fill an ordinary column with a trigger."));
      } else if (column.reader() != null && column.reader().array() && hasNestedArrays(column)) {
        findings.add(
            Finding.warning(
                "column_type",
                table
                    + "."
                    + column.name()
                    + " has arrays with several dimensions, which records cannot represent",
                "-- Store them as jsonb."));
      }
    }
    return findings.stream();
  }

  /// Each table or view defines a type of its name, and Debezium prefers the types in a table's
  /// schema.
  private Stream<Finding> shadowedTypes() {
    return names(
            """
            SELECT DISTINCT format('%s.%I', other.typnamespace::regnamespace, other.typname)
            FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_class c ON c.oid = attrelid
              JOIN pg_type other ON other.typname = ltrim(t.typname, '_')::name AND other.typnamespace = relnamespace
            WHERE attrelid = ?::oid AND attnum > 0 AND other.typtype = 'c' AND t.typtype <> 'c'
            """,
            oid)
        .map(name ->
            Finding.warning(
                "column_type",
                name
                    + " has the name of a column type of "
                    + table
                    + ", whose values may therefore be wrong or missing",
                "-- Rename " + name + ", then run millrace cdc snapshot."));
  }

  /// PostgreSQL does not enforce the declared dimensions, so this samples the rows.
  private boolean hasNestedArrays(Column column) {
    String values =
        "SELECT " + Table.quote(column.name(), "\"") + " AS a FROM " + table.quoted("\"");
    return sql.isPermitted(values + " LIMIT 0")
        && sql.row("SELECT bool_or(array_ndims(a) > 1) FROM (" + values + " LIMIT 10000) sample")
            .flag(0);
  }

  /// Nearly every table can have such values, so only those that have had one are reported.
  private Stream<Finding> toastedValues() {
    if (capture.outbox()) {
      return Stream.empty();
    }
    return names(
            """
            WITH tree AS (
              SELECT * FROM pg_class WHERE oid = ?::oid OR oid IN (SELECT relid FROM pg_partition_tree(?::oid)))
            SELECT format('%I.%I', nspname, relname) FROM tree JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relreplident <> 'f'
              AND EXISTS (SELECT FROM tree WHERE pg_relation_size(nullif(reltoastrelid, 0)) > 0)
            """,
            oid, oid)
        .map(name ->
            Finding.warning(
                "toast",
                "updates of "
                    + name
                    + " will have __debezium_unavailable_value in place of unchanged large values",
                "ALTER TABLE " + name + " REPLICA IDENTITY FULL;"));
  }

  /// The two columns are read through JSON because they exist only since PostgreSQL 15.
  private Stream<Finding> publicationFilters() {
    return names(
            """
            SELECT pubname FROM pg_publication p JOIN pg_publication_rel r ON p.oid = prpubid
            WHERE prrelid = ?::oid AND pubname = ?
              AND coalesce(to_jsonb(r) ->> 'prqual', to_jsonb(r) ->> 'prattrs') IS NOT NULL
            """,
            oid,
            capture.publication())
        .map(publication ->
            Finding.warning(
                "publication",
                publication
                    + " filters rows or columns of "
                    + table
                    + ", but the snapshot does not",
                "BEGIN; ALTER PUBLICATION %1$s DROP TABLE ONLY %2$s; ALTER PUBLICATION %1$s ADD TABLE ONLY %2$s; COMMIT;"
                    .formatted(publication, table.quoted("\""))));
  }

  private Stream<String> names(String query, String... parameters) {
    return sql.rows(query, parameters).stream().map(row -> row.text(0));
  }
}
