package io.millrace.replication.state;

import io.millrace.replication.traffic.TrafficTotals;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// How a partition is at one moment, and what it has done since this broker started to host it; for
/// monitoring.
///
/// @param leads whether this broker leads it; the ISR figures and lags mean nothing otherwise
/// @param leader the leader's broker id, -1 for none
/// @param offline whether its log directory is lost
/// @param replicas how many are assigned
/// @param inSync how many are in the ISR
/// @param minInSync the effective `min.insync.replicas`
/// @param underMinRacks whether the ISR spans fewer regions than `min.insync.racks`
/// @param reassigning whether a reassignment adds or removes replicas
/// @param bytes on disk
/// @param retentionBytes the limit on `bytes`; -1 if there is none, or the topic is tiered
/// @param producers how many producer ids have state in the log
/// @param oldestTransactionMs when the earliest open transaction last wrote; -1 if none is open
/// @param traffic since this broker hosts it
/// @param followerLags records that each follower lacks, by broker id; those never heard of lack
///   all
/// @param lag committed records that this follower lacks, 0 where it follows nobody
public record PartitionStatus(
    TopicPartition partition,
    boolean leads,
    int leader,
    boolean offline,
    int replicas,
    int inSync,
    int minInSync,
    boolean underMinRacks,
    boolean reassigning,
    long logStartOffset,
    long logEndOffset,
    long highWatermark,
    long lastStableOffset,
    long bytes,
    long retentionBytes,
    int segments,
    int producers,
    long oldestTransactionMs,
    TrafficTotals traffic,
    Map<Integer, Long> followerLags,
    long lag) {

  public boolean isUnderReplicated() {
    return leads && inSync < replicas;
  }

  /// Whether `acks=all` is refused.
  public boolean isUnderMinIsr() {
    return leads && (inSync < minInSync || underMinRacks);
  }

  /// Offsets that open transactions hide from `read_committed` consumers.
  public long lastStableOffsetLag() {
    return highWatermark - lastStableOffset;
  }

  public boolean isAtMinIsr() {
    return leads && inSync == minInSync;
  }
}
