package io.millrace.tiering.store;

/// The cluster that may change a partition's objects.
///
/// @param leaderEpoch from which on it owns them: 0, or the first epoch after a takeover. This also
///   distinguishes a restored cluster from a former owner with the same cluster id
public record Owner(String clusterId, int leaderEpoch) {

  /// Whether a broker of this cluster, in this leader epoch, acts for the owner.
  public boolean admits(String cluster, int epoch) {
    return clusterId.equals(cluster) && epoch >= leaderEpoch;
  }
}
