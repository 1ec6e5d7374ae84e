package io.millrace.log.history;

/// What a decision needs to know about the local copy, besides the comparison.
///
/// @param startOffset its first offset that a truncation can remove
/// @param election how the other copy's leader was elected
/// @param discardedFrom the offset from which a failover removes records on purpose; the maximum if
///   none does
/// @param failedOver whether it may end with writes that a failover has given up
/// @param acceptsUnreadable whether the operator accepts that unreadable batches are not compared
public record Facts(
    long startOffset,
    long endOffset,
    long highWatermark,
    Election election,
    long discardedFrom,
    Corruption corruption,
    boolean failedOver,
    boolean acceptsUnreadable) {

  /// Whether the comparison is about a corrupt range.
  public enum Corruption {
    NONE,
    CORRUPT,
    /// A file is lost, and the replica is eligible to lead, so it must keep its later records.
    LOST_WHILE_ELIGIBLE
  }

  public enum Election {
    CLEAN,
    /// The topic allows unclean elections, or they would happen in another cluster.
    POSSIBLY_UNCLEAN,
    /// One is recorded since the local copy's last record.
    UNCLEAN
  }

  /// A copy of another cluster's log, or in remote storage. All its records count as committed.
  public static Facts ofCommitted(long startOffset, long endOffset) {
    return new Facts(
        startOffset,
        endOffset,
        endOffset,
        Election.POSSIBLY_UNCLEAN,
        Long.MAX_VALUE,
        Corruption.NONE,
        false,
        false);
  }

  public Facts withAcceptedRisks(boolean failedOver, boolean acceptsUnreadable) {
    return new Facts(
        startOffset,
        endOffset,
        highWatermark,
        election,
        discardedFrom,
        corruption,
        failedOver,
        acceptsUnreadable);
  }
}
