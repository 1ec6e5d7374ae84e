package io.millrace.replication.lease;

import io.millrace.replication.lease.FencingProbe.Result;
import java.util.List;

/// A broker's view of itself, as a pure function of [Facts]. The first row that applies counts.
///
/// | lease | metadata | peers | state | `acks=1` waits for in-sync followers |
/// |---|---|---|---|---|
/// | held | | | `SAFE` | no |
/// | lost | arrives | | `IN_DOUBT` | yes |
/// | lost | stale | one has fenced this broker | `FENCED` | yes |
/// | lost | stale | none lists it, and one is silent or behind a firewall | `ISOLATED` | yes |
/// | lost | stale | one lists it, or all are down | `IN_DOUBT` | yes |
///
/// Stale metadata alone proves nothing, because the quorum may be down for all brokers. The brokers
/// of one region may be cut off together, so a peer that is silent or lists this broker counts only
/// if it is in another region, or if there is none.
///
/// Without a quorum, a failed follower cannot leave the ISR, and must not stop writes that Kafka
/// would accept. So `acks=1` does not wait for these followers, unless a peer has fenced this
/// broker or a firewall rejects its connections:
///
/// @param down the brokers that refuse connections
/// @param quorumDown whether a peer still lists this broker after [#QUORUM_DOWN_MS]. A follower
///   that lags for as long is then taken for failed.
record LeaseStatus(State state, List<Integer> down, boolean quorumDown) {
  static final LeaseStatus SAFE = new LeaseStatus(State.SAFE, List.of(), false);

  /// Longer than any default session, so a working quorum would have fenced this broker.
  static final long QUORUM_DOWN_MS = 10_000;

  private static final long SHORT_INTERVAL_MS = 1_000;

  /// Longer than librdkafka's `reconnect.backoff.max.ms`.
  private static final long LONG_INTERVAL_MS = 16_000;

  enum State {
    /// The controller cannot have replaced this broker.
    SAFE,
    /// It may have, or the quorum is slow or down.
    IN_DOUBT,
    /// Either this broker is cut off, or the others have all failed.
    ISOLATED,
    FENCED;

    /// Such a broker cannot name the new leaders, and a disconnect makes its clients ask another.
    /// It still serves those that reconnect, because there may be no other.
    boolean disconnects() {
      return this == ISOLATED || this == FENCED;
    }
  }

  /// @param remote whether it is in another region
  record Peer(int id, boolean remote, Result result) {}

  /// @param lostForMs 0 while the lease is held
  /// @param firewall whether a peer refuses connections, and has not closed an idle one
  record Facts(long lostForMs, boolean metadataStale, List<Peer> peers, boolean firewall) {}

  static LeaseStatus of(Facts facts) {
    if (facts.lostForMs == 0) {
      return SAFE;
    }
    boolean overdue = facts.lostForMs >= QUORUM_DOWN_MS;
    boolean fenced = !idsWith(Result.FENCED, facts.peers).isEmpty();
    // Limited in time, because a host that has rebooted looks the same.
    boolean rejected = facts.firewall && !overdue;
    boolean hasRemote = facts.peers.stream().anyMatch(Peer::remote);
    List<Peer> witnesses = facts.peers.stream().filter(it -> it.remote == hasRemote).toList();
    boolean cutOff =
        idsWith(Result.LISTED, witnesses).isEmpty()
            && (rejected || !idsWith(Result.SILENT, witnesses).isEmpty());

    State state = State.IN_DOUBT;
    if (facts.metadataStale && (fenced || cutOff)) {
      state = fenced ? State.FENCED : State.ISOLATED;
    }
    return fenced || rejected
        ? new LeaseStatus(state, List.of(), false)
        : new LeaseStatus(
            state,
            idsWith(Result.DOWN, facts.peers),
            overdue && !idsWith(Result.LISTED, facts.peers).isEmpty());
  }

  static List<Integer> idsWith(Result result, List<Peer> peers) {
    return peers.stream().filter(it -> it.result == result).map(Peer::id).toList();
  }

  /// After the first seconds, a broker that may still lead doubles the interval, as clients double
  /// their reconnect backoff. Otherwise they would stay away long after the others have returned.
  long disconnectIntervalMs(long inStateMs) {
    return state == State.FENCED || inStateMs < 4 * SHORT_INTERVAL_MS
        ? SHORT_INTERVAL_MS
        : Math.min(
            Long.highestOneBit(inStateMs / SHORT_INTERVAL_MS) * SHORT_INTERVAL_MS,
            LONG_INTERVAL_MS);
  }

  /// Whether an in-sync follower may be the leader by now, if the lease is lost.
  boolean mayHaveTakenOver(int follower, long lagNanos) {
    return !down.contains(follower) && !(quorumDown && lagNanos > QUORUM_DOWN_MS * 1_000_000);
  }
}
