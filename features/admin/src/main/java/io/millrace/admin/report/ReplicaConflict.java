package io.millrace.admin.report;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// A replica whose log differs, or may differ, from the others in committed records.
///
/// @param awaitedBrokers the replica is elected, and does not lead before it has compared its log
///   with theirs
/// @param savedFolder holds committed records that the replica had to truncate; empty if none
/// @param savedOffset the first of those records, or -1
/// @param keysMissing whether remote compaction may have removed the earlier values of their keys
public record ReplicaConflict(
    TopicPartition partition,
    List<Integer> awaitedBrokers,
    String savedFolder,
    long savedOffset,
    boolean keysMissing) {}
