package io.millrace.management.metrics.source;

import io.millrace.management.hot.HotPartitions;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;

/// The skew of partitions that get more than their share.
public record HotPartitionFigures(HotPartitions partitions) implements MetricSource {

  @Override
  public void write(MetricSink out) {
    out.family(
        "millrace_partition_skew",
        Kind.GAUGE,
        "A leader partition's incoming bytes relative to an even share. Reported above 1.5.");
    partitions
        .hot()
        .forEach((partition, skew) ->
            out.sample(
                skew,
                "topic",
                partition.topic(),
                "partition",
                Integer.toString(partition.partition())));
  }
}
