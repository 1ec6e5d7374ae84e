package io.millrace.replication.policy;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.config.LogConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// All rules for the partitions of one topic. It applies its [AppendRules] in order, and the first
/// refusal wins.
public record PartitionPolicy(
    List<AppendRules> appends, HistoryRules history, RemoteRules remote, Cleanup cleanup)
    implements AppendRules {

  /// An ordinary topic. No call allocates or reads the clock.
  public static final PartitionPolicy DEFAULT =
      new PartitionPolicy(List.of(), HistoryRules.LOCAL, RemoteRules.NONE, Cleanup.AS_CONFIGURED);

  /// How much of `cleanup.policy` applies, from the most to the least.
  public enum Cleanup {
    AS_CONFIGURED,
    NO_RETENTION,
    /// Neither retention nor compaction.
    PAUSED;

    public LogConfig applyTo(LogConfig log) {
      if (this == AS_CONFIGURED) {
        return log;
      }
      return this == NO_RETENTION
          ? log.withoutRetention()
          : log.withoutRetention().with(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, Long.MAX_VALUE);
    }
  }

  public PartitionPolicy withAppends(AppendRules more) {
    return new PartitionPolicy(
        Stream.concat(appends.stream(), Stream.of(more)).toList(), history, remote, cleanup);
  }

  public PartitionPolicy withHistory(HistoryRules rules) {
    return new PartitionPolicy(appends, rules, remote, cleanup);
  }

  public PartitionPolicy withRemote(RemoteRules rules) {
    return new PartitionPolicy(appends, history, rules, cleanup);
  }

  /// The stricter of the two limits applies.
  public PartitionPolicy withCleanup(Cleanup limit) {
    return limit.compareTo(cleanup) > 0
        ? new PartitionPolicy(appends, history, remote, limit)
        : this;
  }

  @Override
  public @Nullable Refusal fence(GuardedReplica replica, AppendOrigin origin) {
    Refusal refusal = null;
    for (int i = 0; refusal == null && i < appends.size(); i++) {
      refusal = appends.get(i).fence(replica, origin);
    }
    return refusal;
  }

  @Override
  public @Nullable Refusal beforeAppend(
      GuardedReplica replica, ByteBuffer bytes, int position, int length, AppendOrigin origin) {
    Refusal refusal = null;
    for (int i = 0; refusal == null && i < appends.size(); i++) {
      refusal = appends.get(i).beforeAppend(replica, bytes, position, length, origin);
    }
    return refusal;
  }

  @Override
  public Errors beforeTransaction(GuardedReplica replica, long producerId) {
    Errors error = Errors.NONE;
    for (int i = 0; error == Errors.NONE && i < appends.size(); i++) {
      error = appends.get(i).beforeTransaction(replica, producerId);
    }
    return error;
  }

  @Override
  public boolean mayAcknowledge(GuardedReplica replica) {
    for (int i = 0; i < appends.size(); i++) {
      if (!appends.get(i).mayAcknowledge(replica)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void onLeaderTick(GuardedReplica replica) {
    for (int i = 0; i < appends.size(); i++) {
      appends.get(i).onLeaderTick(replica);
    }
  }
}
