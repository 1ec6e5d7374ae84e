package io.millrace.admin.report;

import java.util.List;

/// Client traffic of one broker since its start. Replication is excluded, so that sums over brokers
/// count each byte once.
///
/// @param startedMs changes when the broker restarts and its counters are reset
/// @param samples totals: one per minute for the last hour, then the current one
/// @param topics those with a replica on this broker
public record TrafficReport(long startedMs, List<Sample> samples, List<TopicReport> topics) {

  public record Sample(long uptimeMs, Counts counts) {}

  /// Records and bytes produced, and bytes fetched.
  public record Counts(long records, long in, long out) {}
}
