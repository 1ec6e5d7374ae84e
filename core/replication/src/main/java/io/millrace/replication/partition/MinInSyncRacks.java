package io.millrace.replication.partition;

import io.millrace.metadata.config.Rack;
import io.millrace.metadata.impairment.Redundancy;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// `min.insync.racks` for one partition. Used under its guard.
///
/// - R1: The high watermark moves only while the committed ISR spans the required regions. It waits
///   for every member, so a committed record is in that many regions.
/// - R2: A leader proposes no ISR change that loses a required region. Kafka's controller keeps
///   eligible leaders by their number alone, and would forget the last copy in another region.
final class MinInSyncRacks {

  private final IntFunction<@Nullable String> regionOf;
  private final IntFunction<@Nullable String> rackOf;
  private int configured = 1;

  MinInSyncRacks(ReplicaHost host) {
    this.regionOf = host::regionOf;
    this.rackOf = host::rackOf;
  }

  void configure(int minInSyncRacks) {
    configured = minInSyncRacks;
  }

  /// Like `min.insync.replicas`, never more than there are replicas.
  int required(LeaderState state) {
    return Math.min(configured, state.replicas().length - state.adding().length);
  }

  int inSync(LeaderState state) {
    return Rack.countRegions(state.isr(), regionOf);
  }

  /// R1.
  boolean isMet(LeaderState state) {
    int required = required(state);
    return required <= 1 || inSync(state) >= required;
  }

  /// Whether this ISR has [Redundancy], whatever the settings require.
  boolean survivesFailure(LeaderState state, int[] isr) {
    return Redundancy.survivesFailure(isr, state.replicas(), rackOf)
        && Redundancy.survivesFailure(isr, state.replicas(), regionOf);
  }

  /// R2.
  boolean allowsShrink(LeaderState state, List<Integer> leaving) {
    return keepsRegions(
        state, Replicas.copyWithout(state.isr(), Replicas.toArray(leaving)), required(state));
  }

  /// R2: the last new replica that joins completes a reassignment, which deletes the old replicas.
  boolean allowsJoin(LeaderState state, int joining, List<IsrProposal.Member> proposed) {
    int[] isr = proposed.stream().mapToInt(IsrProposal.Member::brokerId).toArray();
    if (!Replicas.contains(state.adding(), joining)
        || !Replicas.contains(Replicas.toList(isr), state.adding())) {
      return true;
    }
    int targetReplicas = state.replicas().length - state.removing().length;
    return keepsRegions(
        state, Replicas.copyWithout(isr, state.removing()), Math.min(configured, targetReplicas));
  }

  private boolean keepsRegions(LeaderState state, int[] isr, int required) {
    return required <= 1 || Rack.countRegions(isr, regionOf) >= Math.min(required, inSync(state));
  }
}
