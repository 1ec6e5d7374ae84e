package io.millrace.admin.health;

import java.util.List;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;

/// The controllers' quorum as its leader describes it.
///
/// @param leaderTimeMs the leader's clock when it answered, -1 where it does not tell
/// @param clockOffsetMs how far that clock is ahead of this machine's (negative: behind), as far as
///   the time that the answer took does not explain it
/// @param observers brokers that are no voters, and controllers that may become some
public record QuorumView(
    int leader,
    int epoch,
    long leaderTimeMs,
    long clockOffsetMs,
    List<Member> voters,
    List<Member> observers) {

  /// A node that fetches the metadata log.
  ///
  /// @param lag metadata records that it lacks, -1 while the leader has not heard of it
  /// @param lastFetchMs when it fetched last, by the leader's clock; -1 while the leader has not
  ///   heard of it
  /// @param lastCaughtUpMs when it last had all records, by the same clock; -1 if not in this epoch
  /// @param directory the id of its metadata directory; zero for the voters of a static quorum
  public record Member(int id, long lag, long lastFetchMs, long lastCaughtUpMs, Uuid directory) {}

  /// @param askedMs this machine's clock when the leader was asked
  /// @param answeredMs the same when it had answered
  public static QuorumView of(QuorumInfo quorum, long askedMs, long answeredMs) {
    return of(
        new DescribeQuorumResponseData.PartitionData()
            .setLeaderId(quorum.leaderId())
            .setLeaderEpoch(Math.toIntExact(quorum.leaderEpoch()))
            .setHighWatermark(quorum.highWatermark())
            .setCurrentVoters(quorum.voters().stream().map(QuorumView::state).toList())
            .setObservers(quorum.observers().stream().map(QuorumView::state).toList()),
        askedMs,
        answeredMs);
  }

  /// The same from the response itself.
  public static QuorumView of(
      DescribeQuorumResponseData.PartitionData quorum, long askedMs, long answeredMs) {
    var leader =
        quorum.currentVoters().stream()
            .filter(voter -> voter.replicaId() == quorum.leaderId())
            .findFirst()
            .orElse(null);
    long end = leader == null ? quorum.highWatermark() : leader.logEndOffset();
    long leaderTimeMs = leader == null ? -1 : leader.lastFetchTimestamp();
    // The local clock may have been set back in between.
    long localTimeMs = Math.clamp(leaderTimeMs, Math.min(askedMs, answeredMs), answeredMs);
    return new QuorumView(
        quorum.leaderId(),
        quorum.leaderEpoch(),
        leaderTimeMs,
        leaderTimeMs < 0 ? 0 : leaderTimeMs - localTimeMs,
        members(quorum.currentVoters(), end),
        members(quorum.observers(), end));
  }

  private static DescribeQuorumResponseData.ReplicaState state(ReplicaState replica) {
    return new DescribeQuorumResponseData.ReplicaState()
        .setReplicaId(replica.replicaId())
        .setReplicaDirectoryId(replica.replicaDirectoryId())
        .setLogEndOffset(replica.logEndOffset())
        .setLastCaughtUpTimestamp(replica.lastCaughtUpTimestamp().orElse(-1))
        .setLastFetchTimestamp(replica.lastFetchTimestamp().orElse(-1));
  }

  private static List<Member> members(
      List<DescribeQuorumResponseData.ReplicaState> replicas, long end) {
    return replicas.stream()
        .map(it ->
            new Member(
                it.replicaId(),
                it.logEndOffset() < 0 ? -1 : end - it.logEndOffset(),
                it.lastFetchTimestamp(),
                it.lastCaughtUpTimestamp(),
                it.replicaDirectoryId()))
        .toList();
  }

  /// Records that it lacks; -1 while the leader has not heard of it.
  public static long lag(ReplicaState replica, long end) {
    return replica.logEndOffset() < 0 ? -1 : end - replica.logEndOffset();
  }

  /// Whether voters can be added and removed.
  public boolean isDynamic() {
    return voters.stream().noneMatch(voter -> voter.directory.equals(Uuid.ZERO_UUID));
  }

  /// Whether the node now fetches with another directory than the one that makes it a voter.
  boolean hasLostDirectory(int voter) {
    return voters.stream()
        .filter(member -> member.id == voter && voter != leader)
        .anyMatch(member ->
            observers.stream()
                .anyMatch(it -> it.id == voter && it.lastFetchMs > member.lastFetchMs));
  }

  /// The time since a moment on the leader's clock, -1 if either is unknown.
  long ageMs(long timeMs) {
    return timeMs < 0 || leaderTimeMs < 0 ? -1 : Math.max(0, leaderTimeMs - timeMs);
  }

  /// For how long the leader has not heard of a node, -1 where it cannot tell.
  long silentMs(int node) {
    long last = -1;
    for (List<Member> members : List.of(voters, observers)) {
      for (Member member : members) {
        last = member.id == node ? Math.max(last, member.lastFetchMs) : last;
      }
    }
    return ageMs(last);
  }
}
