package io.millrace.replication.fetcher;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// Measurements of all fetchers from one broker. Any thread.
final class FetchMetrics {
  final LongAdder responses = new LongAdder();

  /// When the last response arrived, if there was one.
  volatile long lastResponseNanos;

  /// Partitions that could not append the last response.
  final AtomicInteger failedPartitions = new AtomicInteger();

  /// The latest estimate of a [FetchWindow]; -1 before the first pipelined response.
  volatile long roundTripNanos = -1;
}
