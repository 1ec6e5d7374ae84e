package io.millrace.connect.cdc.database;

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
  /// The Debezium property that lists the [#pattern]s of the captured tables.
  public static final String INCLUDE_LIST = "table.include.list";

  private static final String MATCH_CASE = "(?-i)";
  private static final Pattern ESCAPE = Pattern.compile("\\\\x\\{(\\p{XDigit}{1,5})}");

  static Table of(Sql.Row row) {
    return new Table(row.text(0), row.text(1), row.number(2));
  }

  public static String quote(String identifier, String mark) {
    return mark + identifier.replace(mark, mark + mark) + mark;
  }

  public String quoted(String mark) {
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
  public static String pattern(String literal) {
    return MATCH_CASE
        + Pattern.compile("\\W")
            .matcher(literal)
            .replaceAll(match ->
                Matcher.quoteReplacement(
                    match.group().equals(".")
                        ? "\\."
                        : "\\x{%x}".formatted(match.group().codePointAt(0))));
  }

  /// The inverse of [#pattern]. Empty for a regular expression that a user has written.
  public static Optional<String> literal(String pattern) {
    String literal =
        ESCAPE
            .matcher(pattern.replace(MATCH_CASE, "").replace("\\.", "."))
            .replaceAll(match ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(match.group(1), 16))));
    return pattern(literal).equals(pattern) ? Optional.of(literal) : Optional.empty();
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
