package io.millrace.connect.cdc;

import io.millrace.connect.cdc.database.Table;
import io.millrace.toolkit.CommandFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the tables that a user has named. Names are only compared with the catalog, and never
/// become SQL.
public record TableSelector(List<Table> catalog) {
  private static final Pattern LIST_ITEM = Pattern.compile("(?:\"[^\"]*\"|`[^`]*`|[^,])++");
  private static final int MAX_SUGGESTIONS = 20;

  /// @param arguments each is a name, `SCHEMA.*`, or a comma-separated list of those
  public List<Table> select(List<String> arguments) {
    List<Table> selected =
        arguments.stream()
            .flatMap(this::split)
            .flatMap(name -> find(name).stream())
            .distinct()
            .toList();
    if (selected.isEmpty()) {
      throw CommandFailure.usage("the list of tables is empty", "");
    }
    requireDistinctTopics(selected);
    return selected;
  }

  /// The schemas that are selected as `SCHEMA.*`.
  public List<String> wholeSchemas(List<String> arguments) {
    return arguments.stream()
        .flatMap(this::split)
        .filter(name -> name.endsWith(".*"))
        .map(name -> find(name).getFirst().schema())
        .toList();
  }

  public static void requireDistinctTopics(List<Table> selected) {
    Map<String, Table> byTopic = new HashMap<>();
    for (Table table : selected) {
      // Kafka treats '.' and '_' in topic names as colliding.
      Table other = byTopic.put(table.topic("").replace('.', '_'), table);
      if (other != null) {
        throw CommandFailure.usage(
            other + " and " + table + " would share one topic",
            "capture them separately, each with its own --name");
      }
    }
  }

  private Stream<String> split(String argument) {
    return matching(argument::equals).isEmpty()
        ? LIST_ITEM.matcher(argument).results().map(item -> item.group().strip())
        : Stream.of(argument);
  }

  private List<Table> find(String name) {
    List<Table> schema =
        catalog.stream()
            .filter(table -> spellings(table.schema()).anyMatch(each -> name.equals(each + ".*")))
            .toList();
    if (!schema.isEmpty()) {
      return schema;
    }
    List<Table> exact = matching(name::equals);
    List<Table> found = exact.isEmpty() ? matching(name::equalsIgnoreCase) : exact;
    if (found.isEmpty()) {
      throw CommandFailure.usage("table not found: " + name, "this user sees: " + names(catalog));
    }
    if (found.size() > 1) {
      throw CommandFailure.usage(
          "the table name " + name + " is ambiguous", "choose from: " + names(found));
    }
    return found;
  }

  private List<Table> matching(Predicate<String> given) {
    return catalog.stream()
        .filter(table ->
            spellings(table.name())
                .anyMatch(name ->
                    given.test(name)
                        || spellings(table.schema())
                            .anyMatch(schema -> given.test(schema + "." + name))))
        .toList();
  }

  private static Stream<String> spellings(String identifier) {
    return Stream.of(identifier, Table.quote(identifier, "\""), Table.quote(identifier, "`"));
  }

  private static String names(List<Table> tables) {
    String first =
        tables.stream()
            .limit(MAX_SUGGESTIONS)
            .map(Table::toString)
            .collect(Collectors.joining(", "));
    return tables.isEmpty()
        ? "no tables"
        : first + (tables.size() > MAX_SUGGESTIONS ? ", ..." : "");
  }
}
