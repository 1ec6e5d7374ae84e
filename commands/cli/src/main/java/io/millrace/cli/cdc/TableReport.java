package io.millrace.cli.cdc;

import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Column;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.cdc.verify.Difference;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The result of a comparison: all differences counted, and the first keys of each kind.
final class TableReport {
  private final Capture capture;
  private final Table table;
  private final List<Column> unverified;
  private final int maxKeys;
  private final Map<Difference.Kind, Long> counts = new EnumMap<>(Difference.Kind.class);
  private final List<Difference> listed = new ArrayList<>();

  TableReport(Capture capture, Table table, List<Column> unverified, int maxKeys) {
    this.capture = capture;
    this.table = table;
    this.unverified = unverified;
    this.maxKeys = maxKeys;
    Stream.of(Difference.Kind.values()).forEach(kind -> counts.put(kind, 0L));
  }

  void add(Difference difference) {
    if (counts.merge(difference.kind(), 1L, Long::sum) <= maxKeys) {
      listed.add(difference);
    }
  }

  boolean differs() {
    return counts.values().stream().anyMatch(count -> count > 0);
  }

  boolean matches() {
    return !differs()
        && unverified.stream().allMatch(column -> column.derived() && !column.keyPart());
  }

  private Stream<Difference> sorted() {
    return listed.stream()
        .sorted(
            Comparator.comparing(Difference::kind)
                .thenComparingInt(each -> each.key().length())
                .thenComparing(Difference::key));
  }

  Map<String, Object> toJson(long rows) {
    Map<String, Object> json =
        new LinkedHashMap<>(
            Json.object(
                "name",
                capture.name(),
                "table",
                table.toString(),
                "topic",
                capture.topic(table),
                "matches",
                matches(),
                "rows",
                rows));
    counts.forEach((kind, count) -> json.put(kind.toString(), count));
    json.put(
        "keys",
        sorted()
            .map(each ->
                Json.object(
                    "kind", each.kind().toString(), "key", each.key(), "columns", each.columns()))
            .toList());
    json.put("unverified_columns", unverified.stream().map(Column::name).toList());
    return json;
  }

  List<String> lines(long rows) {
    List<String> lines = new ArrayList<>();
    String result =
        differs()
            ? counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "))
            : matches() ? "matches" : "not fully verified";
    lines.add("%s  %s  %s rows compared  %s".formatted(table, capture.topic(table), rows, result));
    sorted()
        .forEach(each ->
            lines.add(
                "  %-9s  %s  %s"
                    .formatted(each.kind(), each.key(), String.join(", ", each.columns()))
                    .stripTrailing()));
    for (Column column : unverified) {
      lines.add(
          "  cannot compare %s (%s): %s"
              .formatted(
                  column.name(),
                  column.type(),
                  column.keyPart()
                      ? "it is part of the key, so no row was compared"
                      : column.derived()
                          ? "it is generated, so changes omit it"
                          : "accept that with --ignore-columns"));
    }
    return lines.stream().map(TerminalText::oneLine).toList();
  }
}
