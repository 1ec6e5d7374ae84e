package io.millrace.log.compact;

/// The state of compaction in one directory, for monitoring.
///
/// @param maxDirtyRatio of the logs that were due when the last round began
/// @param maxOverdueMs by how much those had exceeded `max.compaction.lag.ms`
/// @param sinceLastRunNanos since the compactor last looked for a log
/// @param lastDurationNanos of the last compaction that made progress
/// @param uncleanableLogs logs that are corrupt, or whose last compaction has failed
/// @param uncleanableBytes the uncompacted bytes of those
public record CompactionStatus(
    double maxDirtyRatio,
    long maxOverdueMs,
    long sinceLastRunNanos,
    long lastDurationNanos,
    int uncleanableLogs,
    long uncleanableBytes) {}
