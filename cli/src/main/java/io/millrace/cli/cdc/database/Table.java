package io.millrace.cli.cdc.database;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A table, with the names that the catalog stores.
///
/// @param schema in MariaDB, the database
/// @param estimatedRows from the database's statistics; negative if there are none
public record Table(String schema, String name, long estimatedRows) {
  static Table of(Sql.Row row) {
    return new Table(row.text(0), row.text(1), row.number(2));
  }

  public static String quote(String identifier, String mark) {
    return mark + identifier.replace(mark, mark + mark) + mark;
  }

  String quoted(String mark) {
    return quote(schema, mark) + "." + quote(name, mark);
  }

  /// Debezium takes a name that starts or ends with a quote mark as already quoted, and generates
  /// invalid SQL.
  Optional<Finding> checkName(String mark) {
    return Stream.of(schema, name)
        .filter(part -> part.startsWith(mark) || part.endsWith(mark))
        .findFirst()
        .map(part ->
            Finding.error(
                "name",
                "Debezium cannot read " + this + ": a name starts or ends with " + mark,
                "-- Rename " + quote(part, mark) + "."));
  }

  /// An entry of Debezium's `table.include.list` that matches only this table.
  public String pattern() {
    return pattern(toString());
  }

  /// Debezium ignores case by default, splits its lists at commas, and trims the entries.
  static String pattern(String literal) {
    return "(?-i)"
        + Pattern.compile("\\W")
            .matcher(literal)
            .replaceAll(match ->
                Matcher.quoteReplacement(
                    match.group().equals(".")
                        ? "\\."
                        : "\\x{%x}".formatted(match.group().codePointAt(0))));
  }

  /// The topic that Debezium writes to.
  public String topic(String prefix) {
    return (prefix + "." + this)
        .chars()
        .mapToObj(c -> Character.toString(c).replaceAll("[^\\w.-]", "_"))
        .collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return schema + "." + name;
  }
}
