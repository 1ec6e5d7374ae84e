package io.millrace.linking.lease;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The right to acknowledge writes to a link's topics, granted by two of three clusters.
///
/// Each broker of the primary holds it for `durationMs` from the moment it sent a request that the
/// mirror or the witness granted. A failover stops the mirror's grants, claims the witness with a
/// higher link epoch, and then waits for longer than that. Clock rates may differ by 10 %.
///
/// @param clusterIds of the link's two clusters, sorted. If two of the three clusters have the same
///   id, all ids are [qualified][ClusterIdentity#qualifiedId]
public record Lease(String link, List<String> clusterIds, String witnessId, int durationMs) {

  /// By [#key], in both clusters of the link.
  static final MetadataTable<String, Lease> TABLE =
      MetadataTable.of(TableRegistry.LEASES, Codec.STRING, JsonCodecs.of(Lease.class));

  public static List<Lease> all(MetadataImage image) {
    return TABLE.values(image);
  }

  public static @Nullable Lease of(MetadataImage image, Link link) {
    return all(image).stream().filter(lease -> lease.belongsTo(link)).findFirst().orElse(null);
  }

  /// Unique also at a witness of many links.
  String key() {
    return link + " " + String.join(" ", clusterIds);
  }

  private boolean belongsTo(Link candidate) {
    return candidate.name().equals(link)
        && includes(ClusterIdentity.of(candidate.remoteClusterId()));
  }

  /// Null in a primary that has never switched.
  @Nullable Link findLink(MetadataImage image) {
    return Link.find(image, link) instanceof Link found && belongsTo(found) ? found : null;
  }

  public boolean covers(MetadataImage image, String topicId) {
    return LinkConstraints.LEASED.contains(image, topicId, key());
  }

  public boolean includes(ClusterIdentity cluster) {
    return clusterIds.stream().anyMatch(id -> names(id, cluster));
  }

  String idOf(ClusterIdentity cluster) {
    return clusterIds.get(names(clusterIds.getFirst(), cluster) ? 0 : 1);
  }

  public String peerOf(ClusterIdentity cluster) {
    return clusterIds.get(names(clusterIds.getFirst(), cluster) ? 1 : 0);
  }

  static boolean names(String id, ClusterIdentity cluster) {
    return ClusterIdentity.of(id).isSameCluster(cluster);
  }

  /// Empty if the topics are already subject to this lease. Fails for a topic of another lease.
  List<Put> add(MetadataImage image, List<String> topicIds) {
    return Stream.concat(
            Stream.of(TABLE.put(image, key(), this)).filter(Put::changesRow),
            topicIds.stream()
                .filter(id -> !covers(image, id))
                .map(id -> LinkConstraints.LEASED.put(id, key())))
        .toList();
  }

  public LinkUpdate remove(MetadataImage image) {
    Stream<Put> topics =
        LinkConstraints.LEASED.keys(image, key()).stream()
            .map(id -> LinkConstraints.LEASED.put(image, id, null));
    return LinkUpdate.of(Stream.concat(topics, Stream.of(TABLE.put(image, key(), null))).toList());
  }
}
