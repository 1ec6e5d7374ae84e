package io.millrace.benchmark.report;

/// What a run can measure, in the order in which the table shows it.
public enum Metric {
  MEGABYTES_PER_SECOND("throughput", "MB/s", 0),
  FETCHED_MEGABYTES_PER_SECOND("fetched beside it", "MB/s", 0),
  STORE_MEGABYTES_PER_SECOND("a plain reader of the store", "MB/s", 0),
  STREAM_MEGABYTES_PER_SECOND("a plain TCP stream", "MB/s", 0),
  RATE_WITHIN_10_MS("highest rate with a p99 below 10 ms", "1/s", 0),
  LARGEST_RECORD_BYTES("largest sustained record", "B", 0),
  LARGEST_RECORD_P99_MS("latency p99 at that size", "ms", 3),
  RECORDS_PER_SECOND("records", "1/s", 0),
  REQUESTS_PER_SECOND("requests", "1/s", 0),
  RECORDS_PER_REQUEST("records", "/produce request", 1),
  RECORDS_PER_BATCH("records", "/batch", 1),
  STOP_SECONDS("stop", "s", 1),
  SECONDS("time", "s", 3),
  METADATA_SECONDS("metadata complete", "s", 3),
  CPU_SECONDS_PER_GB("broker CPU", "s/GB", 3),
  CPU_MICROS_PER_REQUEST("broker CPU", "us/request", 1),
  CPU_MICROS_PER_RECORD("broker CPU", "us/record", 3),
  LOOP_USER_MICROS("event loops in user mode", "us/record", 1),
  LOOP_KERNEL_MICROS("event loops in the kernel", "us/record", 1),
  LOOP_USER_TO_KERNEL("event loops in user mode", "/ kernel", 2),
  PER_CPU_SECOND("done with a second of broker CPU", "1/s", 0),
  FREE_MICROS_PER_REQUEST("broker CPU without ACLs", "us/request", 1),
  ACLS_PERCENT("cost of ACLs", "% of a request's CPU", 1),
  CPU_SECONDS("broker CPU", "s", 2),
  CPU_PERCENT("broker CPU", "% of a core", 1),
  JIT_PERCENT("JIT compilation", "% of broker CPU", 1),
  BUSIEST_LOOP("busiest event loop", "/ mean", 2),
  IDLE_CORES("idle", "cores", 2),
  P50_MS("latency p50", "ms", 3),
  P50_ROUND_TRIPS("latency p50", "round trips", 2),
  P90_MS("latency p90", "ms", 3),
  P99_MS("latency p99", "ms", 3),
  CONSUMER_P99_MS("end-to-end p99", "ms", 3),
  CALM_P99_MS("latency p99 without them", "ms", 3),
  P999_MS("latency p99.9", "ms", 3),
  LOW_RATE_P99_MS("latency p99 at 500 records/s", "ms", 3),
  P99_DRIFT("latency p99, last sixth", "/ first sixth", 2),
  UNDISTURBED_P99_MS("one-second p99 before", "ms", 1),
  WORST_P99_MS("worst one-second p99", "ms", 1),
  SETTLE_SECONDS("settled after", "s", 0),
  RPO_P50_MS("rpo_ms p50", "ms", 0),
  GAP_P50_MS("gap p50", "ms", 0),
  GAP_P99_MS("gap p99", "ms", 0, 99),
  GAP_MAX_MS("gap max", "ms", 0, 100),
  LOCKED_GAP_MAX_MS("gap max of a key with a lock", "ms", 0, 100),
  ELECTIONS("elections", "", 0, 100),
  SWITCHES_PER_REQUEST("context switches", "/request", 2),
  SWITCHES_PER_SECOND("context switches", "/s", 0),
  SYNCS_PER_RECORD("syncs", "/record", 4),
  SYNCS_PER_SECOND("syncs", "/s", 0),
  DEVICE_BYTES_PER_RECORD("written to the device", "B/record", 0),
  DEVICE_BYTES_PER_BYTE("written to the device", "B/B of payload", 2),
  DEVICE_BYTES_PER_REPLICA_BYTE("written to the device", "B/B of a replica", 2),
  ALLOCATED_PER_REQUEST("heap allocated", "B/request", 0),
  ADDED_MB("memory for them (RSS)", "MB", 0),
  RSS_MB("memory (RSS)", "MB", 0),
  ORDINARY_RSS_MB("with ordinary partitions (RSS)", "MB", 0),
  PEAK_RSS_MB("peak memory (RSS)", "MB", 0),
  WAITING_CPU_PERCENT("CPU of the brokers that wait for their turn", "% of a core", 0),
  CLIENT_CPU_PERCENT("client CPU", "% of a core", 0);

  private static final int MEDIAN = 50;

  private final String label;
  private final String unit;
  private final int decimals;
  private final int percentile;

  Metric(String label, String unit, int decimals) {
    this(label, unit, decimals, MEDIAN);
  }

  Metric(String label, String unit, int decimals, int percentile) {
    this.label = label;
    this.unit = unit;
    this.decimals = decimals;
    this.percentile = percentile;
  }

  /// What is measured, without its unit.
  public String label() {
    return label;
  }

  /// The unit, as the table prints it.
  public String unit() {
    return unit;
  }

  boolean moreIsBetter() {
    return unit.equals("MB/s") || unit.equals("1/s") || this == LARGEST_RECORD_BYTES;
  }

  /// Which percentile of the runs the table shows: of most the median, 50.
  int percentile() {
    return percentile;
  }

  /// The value with as many decimals as it deserves.
  public String format(double value) {
    return String.format(java.util.Locale.ROOT, "%,." + decimals + "f", value);
  }
}
