package io.millrace.benchmark.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/// Everything a comparison found out, ready to be printed.
///
/// @param conditions machine, versions and settings, by name, in the order to print
/// @param brokers the names of the brokers; the first is the one that ratios are of
/// @param rows what each row measured, in the order in which they ran
public record Report(Map<String, String> conditions, List<String> brokers, List<Row> rows) {

  /// The name of a second build of Millrace among the brokers.
  public static final String OTHER_BUILD = "other";

  /// The name of the first build with `write.caching=true`.
  public static final String CACHING = "caching";

  static final List<String> FLOOR_HEAD = List.of("floor", "to floor");

  /// One row.
  ///
  /// @param name its short name, as `--rows` takes it
  /// @param title what it does, in words
  /// @param logs the runs of each broker, in the order of [Report#brokers]
  /// @param floor the runs of a trivial program that moves the same bytes, where the row has one
  public record Row(String name, String title, List<RunLog> logs, @Nullable RunLog floor) {

    public Row(String name, String title, List<RunLog> logs) {
      this(name, title, logs, null);
    }

    /// The floor's figure, and the ratio of the first broker to it.
    List<String> floorCells(Metric metric) {
      OptionalDouble figure = floor == null ? OptionalDouble.empty() : floor.figure(metric);
      return List.of(
          figure.isPresent() ? metric.format(figure.getAsDouble()) : "-",
          Table.ratio(logs.getFirst().figure(metric), figure));
    }

    /// The metrics that any broker has.
    public List<Metric> metrics() {
      List<Metric> metrics = new ArrayList<>();
      for (Metric metric : Metric.values()) {
        if (logs.stream().anyMatch(log -> log.figure(metric).isPresent())) {
          metrics.add(metric);
        }
      }
      return metrics;
    }

    /// Whether every broker has quiet, checked runs.
    public boolean isResult() {
      return logs.stream().allMatch(RunLog::isResult);
    }
  }

  /// Whether the broker with this name is a second Millrace.
  public static boolean isVariant(String broker) {
    return broker.equals(OTHER_BUILD) || broker.equals(CACHING);
  }

  boolean hasFloor() {
    return rows.stream().anyMatch(row -> row.floor() != null);
  }

  /// Whether any run of any row failed.
  public boolean failed() {
    return rows.stream()
        .flatMap(row -> row.logs().stream())
        .anyMatch(log -> !log.failures().isEmpty());
  }
}
