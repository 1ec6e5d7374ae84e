package io.millrace.admin.health;

import java.util.Locale;

/// The kinds of [Problem]. Their lower-case names are a stable part of the JSON output.
public enum ProblemKind {
  NO_CONTROLLER(Impact.OUTAGE, Visibility.PUBLIC),
  CONTROLLER_UNKNOWN(Impact.DEGRADED, Visibility.PUBLIC),
  VOTER_SILENT(Impact.DEGRADED, Visibility.CLUSTER),
  VOTER_REPLACED(Impact.DEGRADED, Visibility.CLUSTER),
  VOTER_LAGGING(Impact.DEGRADED, Visibility.CLUSTER),
  VOTER_MISSING(Impact.DEGRADED, Visibility.CLUSTER),
  CONTROLLER_OBSERVER(Impact.ADVISORY, Visibility.CLUSTER),
  CLOCK(Impact.ADVISORY, Visibility.CLUSTER),
  BROKER_AWAY(Impact.DEGRADED, Visibility.PUBLIC),
  BROKER_SILENT(Impact.DEGRADED, Visibility.PUBLIC),
  NO_LEADER(Impact.OUTAGE, Visibility.PUBLIC),
  LEADER_SILENT(Impact.OUTAGE, Visibility.PUBLIC),
  BELOW_MIN_ISR(Impact.OUTAGE, Visibility.PUBLIC),
  BELOW_MIN_RACKS(Impact.OUTAGE, Visibility.PUBLIC),
  UNDER_REPLICATED(Impact.DEGRADED, Visibility.PUBLIC),
  REPAIR_SCHEDULED(Impact.ADVISORY, Visibility.CLUSTER),
  REPAIR_RUNNING(Impact.ADVISORY, Visibility.CLUSTER),
  REPAIR_BLOCKED(Impact.ADVISORY, Visibility.CLUSTER),
  REPAIR_UNAVAILABLE(Impact.ADVISORY, Visibility.CLUSTER),
  COPY_PAUSED(Impact.ADVISORY, Visibility.CLUSTER),
  BROKER_EMPTY(Impact.ADVISORY, Visibility.CLUSTER),
  INTERNAL_TOPIC_REPLICAS(Impact.ADVISORY, Visibility.CLUSTER),
  ZONE_QUORUM(Impact.ADVISORY, Visibility.CLUSTER),
  REGION_QUORUM(Impact.ADVISORY, Visibility.CLUSTER),
  REGION_AVAILABILITY(Impact.ADVISORY, Visibility.PUBLIC),
  REGION_DURABILITY(Impact.ADVISORY, Visibility.PUBLIC),
  REGION_NAME(Impact.ADVISORY, Visibility.PUBLIC),
  CONNECT_FAILED(Impact.ADVISORY, Visibility.CLUSTER),
  CONNECT_NO_WORKERS(Impact.ADVISORY, Visibility.CLUSTER),
  CDC_STALLED(Impact.ADVISORY, Visibility.CLUSTER),
  DISK_FAILED(Impact.DEGRADED, Visibility.CLUSTER),
  DISK_STALLED(Impact.DEGRADED, Visibility.CLUSTER),
  DISK_SLOW(Impact.DEGRADED, Visibility.CLUSTER),
  BROKER_SLOW(Impact.DEGRADED, Visibility.CLUSTER),
  SYNC_LATENCY(Impact.ADVISORY, Visibility.CLUSTER),
  REPLICAS_UNSYNCED(Impact.ADVISORY, Visibility.CLUSTER),
  LOG_MISSING(Impact.OUTAGE, Visibility.CLUSTER),
  LEADER_UNCONFIRMED(Impact.OUTAGE, Visibility.CLUSTER),
  COMMITTED_TRUNCATED(Impact.ADVISORY, Visibility.CLUSTER),
  KEYS_MISSING(Impact.DATA_UNAVAILABLE, Visibility.CLUSTER),
  METADATA_RESTORED(Impact.ADVISORY, Visibility.CLUSTER),
  LOG_UNLISTED(Impact.ADVISORY, Visibility.CLUSTER),
  DISK_FULL(Impact.OUTAGE, Visibility.CLUSTER),
  DISK_SCARCE(Impact.ADVISORY, Visibility.CLUSTER),
  DISK_FILLING(Impact.ADVISORY, Visibility.CLUSTER),
  SPACE_UNUSED(Impact.ADVISORY, Visibility.CLUSTER),
  TRASH_EVICTED(Impact.ADVISORY, Visibility.CLUSTER),
  PRODUCER_STATE_FULL(Impact.CLIENTS_REFUSED, Visibility.CLUSTER),
  BUDGET_FILLING(Impact.ADVISORY, Visibility.CLUSTER),
  LOOP_SATURATED(Impact.ADVISORY, Visibility.CLUSTER),
  GROUP_REBALANCING(Impact.ADVISORY, Visibility.CLUSTER),
  GROUP_STUCK(Impact.ADVISORY, Visibility.CLUSTER),
  GROUP_BLOCKED(Impact.ADVISORY, Visibility.CLUSTER),
  GROUP_RECORDS_EXPIRING(Impact.ADVISORY, Visibility.CLUSTER),
  TRANSACTION_HANGING(Impact.ADVISORY, Visibility.CLUSTER),
  TRANSACTION_OPEN(Impact.ADVISORY, Visibility.CLUSTER),
  PREFIX_BEYOND_LIMIT(Impact.ADVISORY, Visibility.CLUSTER),
  RETENTION_BLOCKED(Impact.ADVISORY, Visibility.CLUSTER),
  CORRUPT_RECORDS(Impact.ADVISORY, Visibility.PUBLIC),
  COORDINATOR_UNREADABLE(Impact.DATA_UNAVAILABLE, Visibility.CLUSTER),
  LINK_BROKEN(Impact.UNPROTECTED, Visibility.CLUSTER),
  LINK_FAILING(Impact.ADVISORY, Visibility.CLUSTER),
  LINK_GAP(Impact.ADVISORY, Visibility.CLUSTER),
  LINK_LAGGING(Impact.ADVISORY, Visibility.CLUSTER),
  LINK_PAUSED(Impact.ADVISORY, Visibility.CLUSTER),
  LINK_SWITCHING(Impact.ADVISORY, Visibility.CLUSTER),
  LINK_UNHEALED(Impact.ADVISORY, Visibility.CLUSTER),
  CLIENTS_DISCONNECTED(Impact.ADVISORY, Visibility.CLUSTER),
  STORE_FAILING(Impact.ADVISORY, Visibility.CLUSTER),
  BACKUP_FAILING(Impact.ADVISORY, Visibility.CLUSTER),
  REMOTE_UNREADABLE(Impact.DATA_UNAVAILABLE, Visibility.CLUSTER),
  SHARE_WRITE_FAILING(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_BEYOND_LOG_END(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_RECORDS_FAILED(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_RECORDS_DELETED(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_RECORDS_EXPIRING(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_LETTERS_INCOMPLETE(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_LIMIT_REACHED(Impact.ADVISORY, Visibility.CLUSTER),
  SHARE_WINDOW_FULL(Impact.ADVISORY, Visibility.CLUSTER),
  CERTIFICATE_INVALID(Impact.CLIENTS_REFUSED, Visibility.CLUSTER),
  CERTIFICATE_WARNING(Impact.ADVISORY, Visibility.CLUSTER),
  EXPOSURE(Impact.ADVISORY, Visibility.CLUSTER),
  SETTING_INEFFECTIVE(Impact.ADVISORY, Visibility.CLUSTER),
  HOT_PARTITION(Impact.ADVISORY, Visibility.PUBLIC);

  private enum Impact {
    /// Clients cannot write or read, now or after the next leader election.
    OUTAGE,
    /// Some records cannot be read, whichever nodes are running.
    DATA_UNAVAILABLE,
    /// Some clients cannot write, whichever nodes are running.
    CLIENTS_REFUSED,
    /// Redundancy is reduced or in doubt: stopping another node could cause an outage.
    DEGRADED,
    /// Clients are served, but new records get no copy in another cluster.
    UNPROTECTED,
    /// Needs attention, but waiting does not resolve it.
    ADVISORY
  }

  private enum Visibility {
    /// Shown to every user who may describe the affected topics.
    PUBLIC,
    /// Also requires DESCRIBE on the cluster.
    CLUSTER
  }

  private final Impact impact;
  private final Visibility visibility;

  ProblemKind(Impact impact, Visibility visibility) {
    this.impact = impact;
    this.visibility = visibility;
  }

  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether it makes the cluster unhealthy. All other kinds are warnings.
  public boolean isError() {
    return impact == Impact.OUTAGE
        || impact == Impact.DATA_UNAVAILABLE
        || impact == Impact.CLIENTS_REFUSED
        || impact == Impact.UNPROTECTED;
  }

  /// Whether a rolling restart must wait until it is resolved.
  public boolean blocksRestart() {
    return impact == Impact.OUTAGE || impact == Impact.DEGRADED;
  }

  public boolean requiresClusterDescribe() {
    return visibility == Visibility.CLUSTER;
  }
}
