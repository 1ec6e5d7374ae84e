package io.millrace.admin.health;

import java.util.Optional;

/// The state of the controller quorum. A failed request alone is no evidence of a missing leader.
public sealed interface QuorumStatus {

  record Active(QuorumView view, VoterRacks racks, ObserverControllers observers)
      implements QuorumStatus {
    public Active(QuorumView view) {
      this(view, VoterRacks.NONE, ObserverControllers.NONE);
    }
  }

  /// A responsive broker cannot reach an active controller.
  record NoLeader() implements QuorumStatus {}

  /// A client's request timed out despite retries. Unlike a broker, a client has no Raft state to
  /// tell a lost quorum from a slow one, so it cannot report the cluster as healthy.
  record TimedOut() implements QuorumStatus {}

  record Unknown(String reason) implements QuorumStatus {}

  default Optional<QuorumView> active() {
    return this instanceof Active active ? Optional.of(active.view) : Optional.empty();
  }

  default VoterRacks racks() {
    return VoterRacks.NONE;
  }

  default ObserverControllers observers() {
    return ObserverControllers.NONE;
  }
}
