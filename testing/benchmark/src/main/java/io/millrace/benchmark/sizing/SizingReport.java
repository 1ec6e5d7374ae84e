package io.millrace.benchmark.sizing;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.admin.sizing.CpuTerm;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.report.RunLog;
import io.millrace.benchmark.sizing.CpuFit.Sample;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Compares the `size-*` rows of a report with the shipped model, and with a new fit if every
/// `size-fit-*` row has a result.
public final class SizingReport {
  private SizingReport() {}

  /// Markdown; empty if Millrace has no result in any such row.
  public static String of(Report report) {
    Map<SizingLoad, Sample> samples = new EnumMap<>(SizingLoad.class);
    int millrace = report.brokers().indexOf("millrace");
    for (SizingLoad each : SizingLoad.values()) {
      for (Report.Row row : report.rows()) {
        if (millrace >= 0
            && row.name().equals(each.rowName())
            && row.logs().get(millrace).isResult()) {
          samples.put(each, sample(each, row.logs().get(millrace)));
        }
      }
    }
    if (samples.isEmpty()) {
      return "";
    }
    var text = new StringBuilder("\nThe model of `millrace size`:\n");
    appendErrors(samples.values(), CpuLoad::cores, text);
    List<SizingLoad> fitted = Stream.of(SizingLoad.values()).filter(SizingLoad::isFitted).toList();
    if (!samples.keySet().containsAll(fitted)) {
      return text + "\nA new fit needs a result in every size-fit row.\n";
    }
    var fit = new CpuFit(fitted.stream().map(samples::get).toList());
    text.append("\nA new fit, as `cpu-costs.properties`:\n\n```properties\n");
    for (CpuTerm term : CpuTerm.values()) {
      text.append(term.property(fit.cpuSeconds(term))).append('\n');
    }
    text.append("fit.machine=").append(report.conditions().get("machine")).append('\n');
    samples.forEach((load, sample) -> {
      if (!load.isFitted()) {
        text.append(
            String.format(
                Locale.ROOT, "error.%s=%+d%%\n", sample.row(), errorPercent(sample, fit::cores)));
      }
    });
    text.append("```\n");
    appendErrors(samples.values(), fit::cores, text);
    return text.toString();
  }

  /// Excludes any remaining JIT compilation, which a long-running node does not have.
  private static Sample sample(SizingLoad row, RunLog log) {
    double rate = log.figure(Metric.RECORDS_PER_SECOND).orElseThrow();
    double cores = log.figure(Metric.CPU_PERCENT).orElseThrow() / 100;
    double compilation = log.figure(Metric.JIT_PERCENT).orElseThrow() / 100;
    return new Sample(row.rowName(), row.at(rate), cores * (1 - compilation));
  }

  private static long errorPercent(Sample sample, ToDoubleFunction<CpuLoad> model) {
    return Math.round(100 * (model.applyAsDouble(sample.load()) / sample.cores() - 1));
  }

  private static void appendErrors(
      Collection<Sample> samples, ToDoubleFunction<CpuLoad> model, StringBuilder text) {
    text.append("\n| row | measured cores | predicted | error |\n|---|---:|---:|---:|\n");
    for (Sample sample : samples) {
      double predicted = model.applyAsDouble(sample.load());
      text.append(
          String.format(
              Locale.ROOT,
              "| `%s` | %.2f | %.2f | %+d %% |\n",
              sample.row(),
              sample.cores(),
              predicted,
              errorPercent(sample, model)));
    }
  }
}
