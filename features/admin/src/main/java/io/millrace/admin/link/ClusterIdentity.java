package io.millrace.admin.link;

import org.jspecify.annotations.Nullable;

/// One history of a cluster. Cluster ids are not unique: charts reuse them, and they survive the
/// loss of all data.
///
/// @param incarnation null if unknown, as for Apache Kafka
/// @param restores how often the metadata was restored; null if unknown, as for earlier releases
public record ClusterIdentity(
    String clusterId, @Nullable String incarnation, @Nullable Integer restores) {

  /// Parses a cluster id, or a [#qualifiedId].
  public static ClusterIdentity of(String id) {
    String[] parts = id.split("/", 2);
    return new ClusterIdentity(parts[0], parts.length == 1 ? null : parts[1], null);
  }

  public String qualifiedId() {
    return incarnation == null ? clusterId : clusterId + "/" + incarnation;
  }

  /// False only if a known part differs. A restored cluster is still the same cluster.
  public boolean isSameCluster(ClusterIdentity other) {
    return clusterId.equals(other.clusterId) && agree(incarnation, other.incarnation);
  }

  public boolean hasSameHistory(ClusterIdentity other) {
    return isSameCluster(other) && agree(restores, other.restores);
  }

  /// Takes the unknown parts from another observation of this cluster.
  public ClusterIdentity completedBy(ClusterIdentity other) {
    return new ClusterIdentity(
        clusterId,
        incarnation == null ? other.incarnation : incarnation,
        restores == null ? other.restores : restores);
  }

  /// Whether the broker that stated this identity accepts the ledger's fields in requests.
  public boolean keepsLedger() {
    return restores != null;
  }

  /// The error of a link that expects this history and finds another.
  public String describeChange(ClusterIdentity found) {
    return "Cluster "
        + clusterId
        + (isSameCluster(found)
            ? " was restored from a backup or recovered"
            : " has lost its data or was replaced: its incarnation is "
                + found.incarnation
                + " instead of "
                + incarnation)
        + ". The link has stopped and changes nothing. In the intact cluster, see the plan of resume. If that cluster is the mirror, failover keeps its data.";
  }

  private static boolean agree(@Nullable Object first, @Nullable Object second) {
    return first == null || second == null || first.equals(second);
  }
}
