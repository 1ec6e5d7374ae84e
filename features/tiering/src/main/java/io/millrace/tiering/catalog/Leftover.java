package io.millrace.tiering.catalog;

import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// What was deleted while a former leader may still have been uploading it. Objects can arrive
/// after their deletion, so it is deleted once more, much later.
///
/// @param leaderEpoch the last that is known of the partition
/// @param segment that never became live; null for all of a partition whose topic is deleted
/// @param writtenMs the time of the catalog's record
/// @param seenNanos when this broker learned of it
public record Leftover(
    TopicIdPartition partition,
    int leaderEpoch,
    @Nullable RemoteSegment segment,
    long writtenMs,
    long seenNanos) {}
