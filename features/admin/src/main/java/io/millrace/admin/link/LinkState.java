package io.millrace.admin.link;

/// The state of a link in one cluster.
///
/// ```
///  MIRRORING  --pause-->     PAUSED  --resume-->  MIRRORING
///  MIRRORING  --promote-->   PROMOTING  -->  STOPPED                       the source: FENCED
///  MIRRORING  --reverse-->   REVERSING  -->  FAILED_OVER  -->  PRIMARY     the source: FENCED, DEMOTED, MIRRORING
///  MIRRORING  --failover-->  FAILING_OVER  -->  FAILED_OVER  -->  PRIMARY  the source: DEMOTED, MIRRORING
///  PROMOTING, REVERSING  --resume-->  CANCELLING  -->  MIRRORING           the source: PRIMARY
/// ```
///
/// A failover ends in STOPPED if the source is Apache Kafka or the link has a prefix.
public enum LinkState {
  MIRRORING,
  PAUSED,
  /// Waits for the source's last records and offsets.
  PROMOTING,
  REVERSING,
  /// Mirrors, and asks the source to accept writes again.
  CANCELLING,
  /// No longer fetches, and does not accept writes yet.
  FAILING_OVER,
  /// Accepts writes. The remote cluster has not become the mirror yet.
  FAILED_OVER,
  /// Accepts writes, and the remote cluster is the mirror.
  PRIMARY,
  /// Accepts writes, and nothing is mirrored.
  STOPPED,
  /// Refuses writes for a planned switch to the remote cluster.
  FENCED,
  /// Refuses writes, and starts to mirror when its open transactions have ended.
  DEMOTED;

  /// Whether records are copied from the remote cluster.
  public boolean fetches() {
    return this == MIRRORING || this == CANCELLING || isSwitching();
  }

  public boolean isSwitching() {
    return this == PROMOTING || this == REVERSING;
  }

  public boolean acceptsWrites() {
    return this == FAILED_OVER || this == PRIMARY || this == STOPPED;
  }

  /// Whether this cluster is the primary, or becomes it without the remote cluster's agreement.
  public boolean claimsPrimary() {
    return acceptsWrites() || this == FAILING_OVER;
  }

  /// Whether this cluster has stopped writing for the remote cluster, and does not mirror it.
  public boolean hasYielded() {
    return this == FENCED || this == DEMOTED;
  }
}
