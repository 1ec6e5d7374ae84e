package io.millrace.log.history;

/// How many leader epochs are skipped where an unseen copy may have used the next ones. A reused
/// epoch would hide a divergence from followers, and clients ignore a leader whose epoch is below
/// one that they have seen.
public final class EpochJumps {
  /// A mirror stays this far above its source, so that few elections there need a change here.
  public static final int MIRROR_MARGIN = 10;

  /// A restore from remote storage. The former owner may have held elections after its last
  /// manifest.
  public static final int TIER_RESTORE = 1_000;

  /// Metadata that is older than a broker's logs. Covers the brokers that return later.
  public static final int METADATA_RESTORE = 10_000;

  /// A new primary skips at least this many, which an unreachable former primary may use.
  public static final int FAILOVER = 1 << 16;

  /// Raft epochs, in the recovery of a lost quorum. Covers the elections that its source has
  /// missed.
  public static final int QUORUM_RECOVERY = 100_000;

  private EpochJumps() {}
}
