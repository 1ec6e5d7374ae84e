package io.millrace.benchmark;

import io.millrace.benchmark.sizing.SizingLoad;
import java.util.List;
import java.util.stream.Stream;

/// A named selection of rows, for `--set`.
enum RowSet {
  /// The rows whose loads `--publish` also runs.
  PUBLISHED,
  /// The rows that have a performance target and are not published.
  TARGETS,
  SIZING;

  List<String> rowNames() {
    return switch (this) {
      case PUBLISHED ->
          List.of("fleet", "checkout-each", "checkout", "million", "failover-broker", "production");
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
