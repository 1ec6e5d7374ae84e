package io.millrace.coordination.shard;

import java.util.LongSummaryStatistics;

/// How long a coordinator's shards took to load, since the process started. A monitor.
public final class LoadTimes extends QuietRuntimeMetrics {

  private final LongSummaryStatistics millis = new LongSummaryStatistics();

  @Override
  public synchronized void recordPartitionLoadSensor(long startTimeMs, long endTimeMs) {
    millis.accept(endTimeMs - startTimeMs);
  }

  /// In milliseconds; 0 where none was loaded.
  public synchronized double average() {
    return millis.getAverage();
  }

  /// In milliseconds; 0 where none was loaded.
  public synchronized long longest() {
    return Math.max(0, millis.getMax());
  }
}
