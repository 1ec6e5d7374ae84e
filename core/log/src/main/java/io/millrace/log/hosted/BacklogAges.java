package io.millrace.log.hosted;

/// How long the oldest unfinished background work of a directory has been due; 0 if there is none.
public record BacklogAges(
    long flushNanos, long retentionNanos, long compactionNanos, long scrubNanos) {}
