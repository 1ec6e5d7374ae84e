package io.millrace.management.metrics.source;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// How the partitions of this broker are at one moment, with their labels written once for all
/// families.
final class PartitionRows {

  /// @param labels of its samples
  record Row(Labels labels, PartitionStatus status) {}

  private final List<Row> rows;

  private PartitionRows(List<Row> rows) {
    this.rows = rows;
  }

  static PartitionRows of(List<Partition> partitions) {
    List<Row> rows = new ArrayList<>(partitions.size());
    for (Partition partition : partitions) {
      PartitionStatus status = partition.status();
      rows.add(
          new Row(
              Labels.of(
                  "topic",
                  status.partition().topic(),
                  "partition",
                  Integer.toString(status.partition().partition())),
              status));
    }
    return new PartitionRows(rows);
  }

  /// Those for which it holds.
  PartitionRows only(Predicate<PartitionStatus> condition) {
    return new PartitionRows(rows.stream().filter(row -> condition.test(row.status())).toList());
  }

  List<PartitionStatus> statuses() {
    return rows.stream().map(Row::status).toList();
  }

  long count(Predicate<PartitionStatus> condition) {
    return rows.stream().filter(row -> condition.test(row.status())).count();
  }

  /// A family of gauges, one sample a partition.
  void write(MetricSink out, String name, String help, ToLongFunction<PartitionStatus> of) {
    out.family(name, Kind.GAUGE, help);
    for (Row row : rows) {
      out.sampleAt(row.labels(), of.applyAsLong(row.status()));
    }
  }
}
