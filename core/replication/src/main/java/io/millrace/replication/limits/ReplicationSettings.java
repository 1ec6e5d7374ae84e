package io.millrace.replication.limits;

import io.millrace.runtime.Backoff;

/// How this broker replicates, from Kafka's `replica.*` properties.
///
/// @param lagTimeMaxMs `replica.lag.time.max.ms`: a follower in sync that has not caught up for
///   longer leaves the in-sync replicas
/// @param fetchers `num.replica.fetchers`: connections to one leader's broker
/// @param fetcherBudget limits the sum of `fetchers` over all other brokers
/// @param fetchMaxBytes `replica.fetch.max.bytes`: of one partition in one fetch
/// @param fetchResponseMaxBytes `replica.fetch.response.max.bytes`
/// @param fetchMinBytes `replica.fetch.min.bytes`
/// @param fetchWaitMaxMs `replica.fetch.wait.max.ms`
/// @param fetchBackoffMs `replica.fetch.backoff.ms`: longest pause after a failed fetch
/// @param socketTimeoutMs `replica.socket.timeout.ms`
/// @param quotaWindowSeconds `replication.quota.window.num` times `.size.seconds`: how long what a
///   throttled replica has copied may hold back what follows
/// @param directoryQuotaWindowSeconds the same of `alter.log.dirs.replication.quota.window`
/// @param metadataIdleMs `metadata.max.idle.interval.ms`: the active controller writes at least
///   this often into the metadata log; 0 where it does so for changes only
/// @param pipelining `replica.fetch.pipelining.enable`: whether followers ask for it, and for
///   frames
public record ReplicationSettings(
    long lagTimeMaxMs,
    int fetchers,
    int fetcherBudget,
    int fetchMaxBytes,
    int fetchResponseMaxBytes,
    int fetchMinBytes,
    int fetchWaitMaxMs,
    int fetchBackoffMs,
    int socketTimeoutMs,
    int quotaWindowSeconds,
    int directoryQuotaWindowSeconds,
    int metadataIdleMs,
    boolean pipelining) {

  /// Kafka's defaults.
  public static final ReplicationSettings DEFAULTS =
      new ReplicationSettings(
          30_000, 1, 1, 1 << 20, 10 << 20, 1, 500, 1_000, 30_000, 11, 11, 500, true);

  /// How long a broker may hear nothing of the metadata log before it doubts what it knows: a news
  /// that is due comes late where the machine is busy.
  public long metadataPatienceNanos() {
    return metadataIdleMs <= 0 ? Long.MAX_VALUE : 2 * metadataIdleMs * 1_000_000L;
  }

  private static final long MAX_SESSION_REFRESH_NANOS = 2_000_000_000L;

  /// How long a partition of a follower's fetch session may go unread. Only a read shows that the
  /// follower keeps up.
  public long sessionRefreshNanos() {
    return Math.min(MAX_SESSION_REFRESH_NANOS, lagTimeMaxNanos() / 4);
  }

  /// A frame leaves with its first batch, so frames cannot honor `replica.fetch.min.bytes`.
  public boolean usesFrames() {
    return pipelining && fetchMinBytes <= 1;
  }

  /// The delay after so many consecutive failed fetches: it doubles from 10 ms.
  public long backoffNanos(int failures) {
    return new Backoff(10, Math.min(fetchBackoffMs, 10_240)).delayNanos(failures - 1);
  }

  public int fetchersPerPeer(int peers) {
    return Math.max(1, Math.min(fetchers, fetcherBudget / Math.max(1, peers)));
  }

  public long lagTimeMaxNanos() {
    return lagTimeMaxMs * 1_000_000L;
  }
}
