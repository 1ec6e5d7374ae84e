package io.millrace.console.cluster;

import io.millrace.console.group.GroupRow;
import org.jspecify.annotations.Nullable;

/// A topic as the list shows it.
///
/// @param linkRole null for an ordinary writable topic
/// @param count stored records, as text because it may exceed 53 bits; null if unknown
/// @param records written a second; rates are null while nothing is known of them
/// @param bytes of one replica of each partition
/// @param slowest the group that is furthest behind on it
/// @param notInSync partitions that lack an in-sync replica
record TopicRow(
    String name,
    boolean internal,
    @Nullable String linkRole,
    int partitions,
    int replicas,
    @Nullable String count,
    @Nullable Double records,
    @Nullable Double in,
    @Nullable Double out,
    @Nullable Long bytes,
    @Nullable Long bytesPerDay,
    @Nullable GroupRow slowest,
    int notInSync) {}
