package io.millrace.benchmark;

import io.millrace.benchmark.report.PublishedRow;
import io.millrace.benchmark.sizing.SizingLoad;
import java.util.List;
import java.util.stream.Stream;

/// A named selection of rows, for `--set`.
enum RowSet {
  PUBLISHED,
  /// The rows that have a performance target and are not published.
  TARGETS,
  SIZING;

  /// The published rows that run on one cluster, in this order, so that a broker compiles its code
  /// once. Internal topics and faults come last, because they would affect the later rows.
  static final List<List<String>> SERIES =
      List.of(
          List.of(
              "fleet", "million", "replicated-bulk", "checkout", "checkout-each", "checkout-kill"),
          List.of("production", "rolling-restart-production"));

  List<String> rowNames() {
    return switch (this) {
      case PUBLISHED -> Stream.of(PublishedRow.values()).map(PublishedRow::rowName).toList();
      case TARGETS ->
          List.of(
              "loop-balance",
              "replicated-small",
              "replicated-durable",
              "link-memory",
              "queue-waiting");
      case SIZING -> Stream.of(SizingLoad.values()).map(SizingLoad::rowName).toList();
    };
  }
}
