package io.millrace.admin.health;

import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;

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
  public record Member(int id, long lag, long lastFetchMs) {}

  /// @param askedMs this machine's clock when the leader was asked
  /// @param answeredMs the same when it had answered
  public static QuorumView of(QuorumInfo quorum, long askedMs, long answeredMs) {
    ReplicaState leader =
        quorum.voters().stream()
            .filter(voter -> voter.replicaId() == quorum.leaderId())
            .findFirst()
            .orElse(null);
    long end = leader == null ? quorum.highWatermark() : leader.logEndOffset();
    long leaderTimeMs = leader == null ? -1 : time(leader.lastFetchTimestamp());
    return new QuorumView(
        quorum.leaderId(),
        Math.toIntExact(quorum.leaderEpoch()),
        leaderTimeMs,
        leaderTimeMs < 0 ? 0 : leaderTimeMs - Math.clamp(leaderTimeMs, askedMs, answeredMs),
        members(quorum.voters(), end),
        members(quorum.observers(), end));
  }

  private static List<Member> members(List<ReplicaState> replicas, long end) {
    return replicas.stream()
        .map(each -> new Member(each.replicaId(), lag(each, end), time(each.lastFetchTimestamp())))
        .toList();
  }

  /// Records that it lacks; -1 while the leader has not heard of it.
  public static long lag(ReplicaState replica, long end) {
    return replica.logEndOffset() < 0 ? -1 : end - replica.logEndOffset();
  }

  private static long time(OptionalLong timestamp) {
    return timestamp.orElse(-1);
  }

  /// For how long the leader has not heard of a node, -1 where it cannot tell.
  long silentMs(int node) {
    long last = -1;
    for (List<Member> members : List.of(voters, observers)) {
      for (Member member : members) {
        last = member.id == node ? Math.max(last, member.lastFetchMs) : last;
      }
    }
    return last < 0 || leaderTimeMs < 0 ? -1 : Math.max(0, leaderTimeMs - last);
  }
}
