package io.millrace.benchmark.report;

import io.millrace.admin.plot.Balance;
import io.millrace.admin.plot.Html;
import io.millrace.admin.plot.Page;
import io.millrace.admin.plot.TimePlot;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The report as a page: for each row its figures, and a bar that says who is better and how much.
public final class HtmlReport {

  private final Report report;
  private final boolean compares;

  private HtmlReport(Report report) {
    this.report = report;
    this.compares = report.brokers().size() == 2;
  }

  public static Page of(Report report) {
    return new HtmlReport(report).page();
  }

  private Page page() {
    var page = new Page("Benchmark of " + String.join(" and ", report.brokers()));
    if (report.failed()) {
      page.lead("Some runs have failed. What is below is no result.", false);
    } else if (compares) {
      page.lead(
          "A bar to the right: "
              + report.brokers().getFirst()
              + " is better. A bar to the left: "
              + report.brokers().getLast()
              + " is. The end stands for ten times and more.",
          true);
    }
    report.conditions().forEach((name, value) -> page.note(name + ": " + value));
    for (Report.Row row : report.rows()) {
      page.section(row.name() + (row.isResult() ? "" : " (no result)"));
      page.note(row.title());
      page.table(1, head(), row.metrics().stream().map(metric -> line(row, metric)).toList());
      for (int i = 0; i < row.logs().size(); i++) {
        page.note(report.brokers().get(i) + ": " + Table.verdict(row.logs().get(i)));
        row.logs().get(i).latency().ifPresent(plot -> page.plot(plot).note(legend(plot)));
      }
    }
    return page;
  }

  private static String legend(TimePlot plot) {
    return IntStream.range(0, plot.marks().size())
        .mapToObj(i -> (i + 1) + " " + plot.marks().get(i).text())
        .collect(Collectors.joining(", ", plot.name() + ": ", ""));
  }

  private List<String> head() {
    List<String> head = new ArrayList<>(List.of("median"));
    head.addAll(report.brokers());
    if (compares) {
      head.addAll(List.of("ratio", ""));
    }
    if (report.hasFloor()) {
      head.addAll(Report.FLOOR_HEAD);
    }
    return head;
  }

  private List<Html> line(Report.Row row, Metric metric) {
    List<OptionalDouble> figures = row.logs().stream().map(log -> log.figure(metric)).toList();
    List<Html> line = new ArrayList<>();
    line.add(Html.text(metric.label() + " " + metric.unit()));
    for (OptionalDouble figure : figures) {
      line.add(Html.text(figure.isPresent() ? metric.format(figure.getAsDouble()) : "-"));
    }
    if (compares) {
      line.add(Html.text(Table.ratio(figures.getFirst(), figures.getLast())));
      line.add(bar(metric, figures.getFirst().orElse(0), figures.getLast().orElse(0)));
    }
    if (report.hasFloor()) {
      row.floorCells(metric).forEach(cell -> line.add(Html.text(cell)));
    }
    return line;
  }

  /// None where a figure is missing, or is about the load generator.
  private static Html bar(Metric metric, double ours, double theirs) {
    return metric == Metric.CLIENT_CPU_PERCENT || ours <= 0 || theirs <= 0
        ? Html.EMPTY
        : Balance.of(metric.moreIsBetter() ? ours / theirs : theirs / ours);
  }
}
