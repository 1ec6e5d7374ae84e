package io.millrace.linking.ledger;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.state.Claim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An input of [Transitions].
public sealed interface LinkEvent {

  record Pause() implements LinkEvent {}

  /// @param found the cluster behind the link's remote; null if it has not responded
  /// @param losses the kinds of the losses that await acknowledgement
  record Resume(@Nullable ClusterIdentity found, List<Risk.Kind> losses) implements LinkEvent {}

  /// Changes only the definition.
  record Redefine() implements LinkEvent {}

  record Promote(@Nullable Long timeoutMs) implements LinkEvent {}

  /// @param remoteIsOutdated whether the remote cluster has lost the last switch, and accepts
  ///   writes
  record Reverse(boolean remoteIsOutdated, @Nullable Long timeoutMs) implements LinkEvent {}

  /// A planned switch has not completed within its timeout.
  record TimedOut() implements LinkEvent {}

  /// @param remote null if the remote cluster was not asked, or has not responded
  /// @param lacksLease whether the link has a lease that this cluster does not hold
  record Failover(@Nullable Claim remote, boolean lacksLease) implements LinkEvent {}

  /// Notices may be repeated, delayed, or cross each other.
  record Notified(Claim sender) implements LinkEvent {}

  /// A notice from a cluster of a mesh that is not the link's remote one.
  record NotifiedByThird(Claim sender, ClusterIdentity receiver) implements LinkEvent {}

  /// The coordinator has finished the work of a transitional state.
  record Completed() implements LinkEvent {}

  record Identified(ClusterIdentity found) implements LinkEvent {}
}
