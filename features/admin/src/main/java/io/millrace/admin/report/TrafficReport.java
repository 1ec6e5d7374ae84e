package io.millrace.admin.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Client traffic of one broker since its start. Replication is excluded, so that sums over brokers
/// count each byte once.
///
/// @param startedMs changes when the broker restarts and its counters are reset
/// @param samples totals: one per minute for the last hour, then the current one
/// @param topics those with a replica on this broker
/// @param requests null from an earlier release, or if an event loop is held up
public record TrafficReport(
    long startedMs, List<Sample> samples, List<TopicReport> topics, @Nullable Requests requests) {

  /// @param produceTimes element `i` counts the records whose Produce request took less than `2^i`
  ///   µs, and at least half of that
  /// @param errors error codes in responses to Produce and to consumers' Fetch
  public record Requests(List<Long> produceTimes, long errors) {}

  public record Sample(long uptimeMs, Counts counts) {}

  /// Records and bytes produced, and bytes fetched.
  public record Counts(long records, long in, long out) {}
}
