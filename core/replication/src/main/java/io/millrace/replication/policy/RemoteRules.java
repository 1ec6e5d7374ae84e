package io.millrace.replication.policy;

import io.millrace.replication.remote.RemoteLog;
import org.jspecify.annotations.Nullable;

/// Serves the offsets below the local log start (KIP-405). Each method runs under the guard.
public interface RemoteRules {

  /// All records are on the local disk.
  RemoteRules NONE = new RemoteRules() {};

  default @Nullable RemoteLog remoteLog(GuardedReplica replica) {
    return null;
  }

  /// Whether an elected replica must not lead yet, because remote segments may hold offsets beyond
  /// its log end. `LogRewrites.lead` ends the delay.
  default boolean delaysLeader(GuardedReplica replica) {
    return false;
  }

  /// Whether the leader of a mirror must not append yet, because remote segments beyond its log end
  /// would pass for copies of the new records.
  default boolean delaysCopy(GuardedReplica replica) {
    return false;
  }
}
