package io.millrace.replication.limits;

import org.jspecify.annotations.Nullable;

/// The quotas that limit what one follower fetches of one partition. Any thread.
///
/// @param broker applies if Kafka's throttle settings name the replica
/// @param reassignment applies while a throttled reassignment adds the follower
public record ReplicationThrottle(
    @Nullable ReplicationQuota broker, @Nullable ReplicationQuota reassignment) {

  public static final ReplicationThrottle NONE = new ReplicationThrottle(null, null);

  public boolean applies() {
    return broker != null || reassignment != null;
  }

  /// Counts copied bytes against both quotas.
  public void record(long bytes) {
    if (broker != null) {
      broker.record(bytes);
    }
    if (reassignment != null) {
      reassignment.record(bytes);
    }
  }

  /// How long a follower that is not in sync has to wait.
  public long delayNanos() {
    return Math.max(
        broker == null ? 0 : broker.delayNanos(),
        reassignment == null ? 0 : reassignment.delayNanos());
  }
}
