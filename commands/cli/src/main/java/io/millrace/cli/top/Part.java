package io.millrace.cli.top;

import io.millrace.admin.report.ClientUsage;
import io.millrace.runtime.ClientCounts;
import io.millrace.toolkit.TerminalText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// A table of the page. The first column has the name, and takes the room that the others leave.
///
/// @param key what chooses it
/// @param first the column that sorts it at first
record Part<R>(
    String title, char key, int first, Function<Figures, List<R>> rows, List<Column<R>> columns) {

  /// A column.
  ///
  /// @param width in cells; 0 for that of the name
  /// @param order the rows to show first come first
  record Column<R>(String title, int width, Function<R, String> text, Comparator<R> order) {}

  static final Part<Figures.Broker> BROKERS =
      new Part<>(
          "BROKERS",
          '1',
          0,
          Figures::brokers,
          List.of(
              new Column<>(
                  "",
                  0,
                  broker -> broker.id() + " " + broker.address(),
                  Comparator.comparingInt(Figures.Broker::id)),
              number("records/s", 11, Figures.Broker::recordsIn, Cells::count),
              number("in/s", 10, Figures.Broker::bytesIn, Cells::bytes),
              number("leads", 10, Figures.Broker::leaders, Cells::count),
              number("answers in", 12, Figures.Broker::answerMs, Cells::millis),
              number("data", 10, Figures.Broker::bytes, Cells::bytes),
              number("disk", 7, Figures.Broker::diskPercent, Cells::percent),
              text("state", 10, Figures.Broker::state)));

  static final Part<Figures.Topic> TOPICS =
      new Part<>(
          "TOPICS",
          '2',
          1,
          Figures::topics,
          List.of(
              text("", 0, Figures.Topic::name),
              number("records/s", 11, Figures.Topic::recordsIn, Cells::count),
              number("in/s", 10, Figures.Topic::bytesIn, Cells::bytes),
              number("out/s", 10, Figures.Topic::bytesOut, Cells::bytes),
              number("growth/s", 11, Figures.Topic::growth, Cells::bytes),
              number("size", 10, Figures.Topic::bytes, Cells::bytes),
              number("partitions", 12, Figures.Topic::partitions, Cells::count)));

  static final Part<Figures.Group> GROUPS =
      new Part<>(
          "GROUPS",
          '3',
          1,
          Figures::groups,
          List.of(
              text("", 0, Figures.Group::name),
              new Column<>(
                  "behind",
                  11,
                  group -> Cells.count(group.lag()) + (group.whole() ? "" : "+"),
                  Comparator.comparingLong(Figures.Group::lag).reversed()),
              number("in time", 10, Figures.Group::behindMs, Cells::age),
              number("reads/s", 10, Figures.Group::recordsOut, Cells::count),
              number("members", 9, Figures.Group::members, Cells::count),
              text("state", 21, Figures.Group::state)));

  static final Part<ClientUsage> CLIENTS =
      new Part<>(
          "CLIENTS",
          '4',
          1,
          Figures::clients,
          List.of(
              text("", 0, it -> (it.clientId() + " " + it.address()).strip()),
              number("loop time", 11, ClientUsage::loopPercent, Cells::percent),
              number("requests/s", 12, it -> it.perSecond(ClientCounts::requests), Cells::count),
              number("in/s", 10, it -> it.perSecond(ClientCounts::bytesIn), Cells::bytes),
              number("out/s", 10, it -> it.perSecond(ClientCounts::bytesOut), Cells::bytes),
              number("errors/s", 10, it -> it.perSecond(ClientCounts::errors), Cells::count),
              number("commits/s", 11, it -> it.perSecond(ClientCounts::commits), Cells::count),
              number("producers/s", 13, it -> it.perSecond(ClientCounts::producers), Cells::count),
              number("connections", 13, ClientUsage::connections, Cells::count),
              number("state", 10, ClientUsage::totalStateBytes, Cells::bytes),
              text("principal", 20, ClientUsage::principal),
              text("addresses", 18, it -> String.join(",", it.addresses())),
              text("software", 26, it -> String.join(",", it.software()))));

  /// In the order of the page.
  static final List<Part<?>> ALL = List.of(BROKERS, TOPICS, GROUPS, CLIENTS);

  /// A table of these rows in which no cell is cut.
  List<String> lines(List<R> shown) {
    List<String> lines = new ArrayList<>(Collections.nCopies(shown.size() + 1, ""));
    for (Column<R> column : columns) {
      boolean isName = column.width == 0;
      List<String> cells =
          Stream.concat(Stream.of(isName ? title : column.title), shown.stream().map(column.text))
              .map(TerminalText::oneLine)
              .toList();
      int width = cells.stream().mapToInt(Cells::width).max().orElse(0) + (isName ? 0 : 2);
      for (int i = 0; i < cells.size(); i++) {
        lines.set(i, lines.get(i) + Cells.fit(cells.get(i), width, !isName));
      }
    }
    return lines;
  }

  private static <R> Column<R> text(String title, int width, Function<R, String> text) {
    return new Column<>(title, width, text, Comparator.comparing(text));
  }

  /// The largest first, what nobody knows last.
  private static <R> Column<R> number(
      String title, int width, ToDoubleFunction<R> value, Function<Double, String> text) {
    return new Column<>(
        title,
        width,
        row -> text.apply(value.applyAsDouble(row)),
        Comparator.comparingDouble(row -> {
          double number = value.applyAsDouble(row);
          return Double.isNaN(number) ? Double.POSITIVE_INFINITY : -number;
        }));
  }
}
