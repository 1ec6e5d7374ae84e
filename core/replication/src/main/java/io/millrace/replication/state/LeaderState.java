package io.millrace.replication.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// A partition's state as one metadata record has it. Immutable.
///
/// @param leader broker id, -1 for none
/// @param isr broker ids, ascending order not promised
/// @param adding the replicas that a reassignment adds
/// @param removing the replicas that it removes when it completes
/// @param elr the eligible leader replicas outside the ISR (KIP-966)
/// @param lastKnownElr elected once no replica is eligible
public record LeaderState(
    int leader,
    int leaderEpoch,
    int partitionEpoch,
    int[] replicas,
    int[] isr,
    boolean recovering,
    int[] adding,
    int[] removing,
    int[] elr,
    int[] lastKnownElr) {

  /// Of a partition that the metadata has not spoken of yet.
  public static final LeaderState UNKNOWN =
      new LeaderState(-1, -1, -1, new int[0], new int[0], false);

  /// Without a reassignment.
  public LeaderState(
      int leader,
      int leaderEpoch,
      int partitionEpoch,
      int[] replicas,
      int[] isr,
      boolean recovering) {
    this(
        leader,
        leaderEpoch,
        partitionEpoch,
        replicas,
        isr,
        recovering,
        Replicas.NONE,
        Replicas.NONE,
        Replicas.NONE,
        Replicas.NONE);
  }

  public static LeaderState of(PartitionRegistration registration) {
    return new LeaderState(
        registration.leader,
        registration.leaderEpoch,
        registration.partitionEpoch,
        registration.replicas.clone(),
        registration.isr.clone(),
        registration.leaderRecoveryState == LeaderRecoveryState.RECOVERING,
        registration.addingReplicas,
        registration.removingReplicas,
        registration.elr,
        registration.lastKnownElr);
  }

  public boolean isInSync(int broker) {
    return Replicas.contains(isr, broker);
  }

  /// Whether the controller assumes that this broker has all committed records.
  public boolean isEligible(int broker) {
    return isInSync(broker) || Replicas.contains(elr, broker);
  }

  /// The other replicas: the leader, those in sync, the rest.
  public List<Integer> others(int brokerId) {
    return Arrays.stream(replicas())
        .boxed()
        .filter(broker -> broker != brokerId)
        .sorted(
            Comparator.comparing((Integer broker) -> broker != leader())
                .thenComparing(broker -> !isInSync(broker)))
        .toList();
  }
}
