package io.millrace.linking.state;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The operations that the brokers of one cluster call on each other.
public final class BrokerOperations {

  /// What the coordinator found in its last round.
  ///
  /// @param problems the texts of `typedProblems`
  /// @param failures why a topic is no longer mirrored, by name
  /// @param cutDelayMs how long mirrored commits have been waiting for the closed cut
  /// @param sourceRpoMs the RPO of a source that is a mirror itself, otherwise 0; -1 if unknown
  public record LinkProgress(
      @Nullable String waitingFor,
      List<String> problems,
      List<LinkProblem> typedProblems,
      List<String> skipped,
      Map<String, String> failures,
      long cutDelayMs,
      long sourceRpoMs,
      boolean sourceResponds) {

    /// The leaders' RPO includes the delay of the stored cut, except in earlier releases.
    public static long rpoMs(long mirrorRpoMs, long cutDelayMs) {
      return Math.max(mirrorRpoMs, cutDelayMs);
    }
  }

  /// @param partitions that the broker leads
  /// @param progress null unless the broker is the coordinator
  public record BrokerStatus(
      List<LinkedPartitionStatus> partitions,
      @Nullable LinkProgress progress,
      boolean lacksLease) {}

  /// @param partition by its name in this cluster
  /// @param previous the offset that was last copied; -1 if unknown
  public record GroupOffset(
      String group,
      TopicPartition partition,
      long offset,
      int leaderEpoch,
      String metadata,
      long previous) {
    public GroupOffset resetTo(long other) {
      return new GroupOffset(group, partition, other, -1, "", -1);
    }
  }

  /// @param shard the partition of the offsets topic
  public record OffsetImport(Link link, int shard, List<GroupOffset> offsets) {}

  /// The records of a mirror from this offset on are about to be replaced.
  ///
  /// @param leaderEpoch of the truncating leader; new records are appended only in later epochs
  public record TruncationPoint(TopicPartition partition, int leaderEpoch, long offset) {}

  /// @param shards the partitions of the offsets topic that the recipient must lead; empty to
  ///   rewind its share groups instead
  public record OffsetRewind(List<Integer> shards, List<TruncationPoint> points) {
    public Map<TopicPartition, Long> limits() {
      return points.stream()
          .collect(
              Collectors.toMap(TruncationPoint::partition, TruncationPoint::offset, Math::min));
    }
  }

  public record RemoteName(String remote) {}

  public static final Operation<LinkName, BrokerStatus> STATUS =
      Operation.internal("links/broker/status", LinkName.class, new TypeReference<>() {});

  /// Returns the groups that were skipped because they consume in this cluster.
  public static final Operation<OffsetImport, List<String>> IMPORT_OFFSETS =
      Operation.internal("links/broker/offsets", OffsetImport.class, new TypeReference<>() {});

  /// Lowers the offsets of all groups to the truncation points. Returns true.
  public static final Operation<OffsetRewind, Boolean> REWIND_OFFSETS =
      Operation.internal("links/broker/rewind", OffsetRewind.class, new TypeReference<>() {});

  /// Reports a rewind to the link coordinator, which would otherwise take it for a local commit.
  /// Returns true.
  public static final Operation<OffsetRewind, Boolean> OFFSETS_REWOUND =
      Operation.internal("links/broker/rewound", OffsetRewind.class, new TypeReference<>() {});

  public static final Operation<PartitionChanges.Since, PartitionChanges.Delta> CHANGES =
      Operation.internal(
          "links/broker/changes", PartitionChanges.Since.class, new TypeReference<>() {});

  /// Returns the id of the cluster that the broker reaches under this name.
  public static final Operation<RemoteName, String> PROBE =
      Operation.internal("links/broker/probe", RemoteName.class, new TypeReference<>() {});

  private BrokerOperations() {}
}
