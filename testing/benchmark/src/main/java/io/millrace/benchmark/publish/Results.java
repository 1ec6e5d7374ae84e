package io.millrace.benchmark.publish;

import java.util.List;
import java.util.Map;

/// The data of a publication, as its JSON file has them.
///
/// @param conditions the machine, the build and the brokers' versions
record Results(Map<String, String> conditions, List<RowResult> rows) {
  /// Without attempts if the row has not run.
  RowResult of(PublishedRow row) {
    return rows.stream()
        .filter(it -> it.name().equals(row.name()))
        .findAny()
        .orElseGet(() -> RowResult.of(row, List.of()));
  }
}
