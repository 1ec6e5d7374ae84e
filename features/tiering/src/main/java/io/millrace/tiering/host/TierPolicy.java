package io.millrace.tiering.host;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.config.LogConfig;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.policy.AppendRules;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.GuardedReplica.Resignation;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.policy.PolicySource;
import io.millrace.replication.policy.RemoteRules;
import io.millrace.replication.remote.RemoteLog;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The rules for tiered topics, on a broker with a store.
public record TierPolicy(Function<Partition, RemoteLog> remoteLogs)
    implements PolicySource, AppendRules, RemoteRules {

  private static final Refusal TAKEN_OVER =
      new Refusal(
          Errors.NOT_ENOUGH_REPLICAS,
          "This cluster is fenced: another cluster has restored the topic from the tier store");

  @Override
  public PartitionPolicy extend(
      PartitionPolicy policy, MetadataImage image, String topic, LogConfig log) {
    return log.tier().enabled() ? policy.withAppends(this).withRemote(this) : policy;
  }

  @Override
  public @Nullable Refusal fence(GuardedReplica replica, AppendOrigin origin) {
    return origin.isClient() && PartitionTier.State.of(replica).takenOver ? TAKEN_OVER : null;
  }

  /// The log may get new settings a moment after the policy.
  @Override
  public @Nullable RemoteLog remoteLog(GuardedReplica replica) {
    return replica.log().config().tier().enabled()
        ? remoteLogs.apply((Partition) replica.owner())
        : null;
  }

  @Override
  public boolean delaysLeader(GuardedReplica replica) {
    return replica.leaderEpoch() > PartitionTier.State.of(replica).checkedEpoch
        && !hasJustTruncated(replica)
        && remoteLog(replica) != null
        && replica.tierable().mayNeedPrefix();
  }

  @Override
  public boolean delaysCopy(GuardedReplica replica) {
    return replica.leaderEpoch() > PartitionTier.State.of(replica).copyEpoch
        && remoteLog(replica) != null;
  }

  /// A truncated mirror must not get its records back from remote storage.
  private static boolean hasJustTruncated(GuardedReplica replica) {
    return replica.resignation() instanceof Resignation resignation
        && resignation.invalidFrom() < 0
        && replica.leaderEpoch() <= resignation.leaderEpoch() + 1;
  }
}
