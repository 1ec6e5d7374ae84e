package io.millrace.log.history;

/// Why a log loses its end.
public enum TruncationReason {
  /// No record below the high watermark is affected.
  UNCOMMITTED,
  /// The leader, or the leader of a mirror's source, may have been elected without these records.
  UNCLEAN_ELECTION,
  /// The leader lacks committed records for no known reason.
  CONFLICT,
  /// A corrupt range cannot be overwritten, so it is fetched again with all later records.
  CORRUPTION,
  /// A failover removes records beyond its closed cut. No `read_committed` consumer has received
  /// them, and the leader has saved them in a side topic.
  LINK;

  /// Whether the records are saved first.
  public boolean needsSave() {
    return this != UNCOMMITTED && this != LINK;
  }
}
