package io.millrace.linking.lease;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import java.util.List;
import java.util.Objects;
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
  public static final String TABLE = "leases";

  public static List<Lease> all(MetadataImage image) {
    return LinkStore.table(image, TABLE).values().stream()
        .map(json -> ApiJson.read(Lease.class, json))
        .toList();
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
    return key().equals(LinkStore.get(image, LinkConstraints.LEASED_TABLE, topicId));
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
            Stream.of(Put.of(image, TABLE, key(), ApiJson.write(this))),
            topicIds.stream().map(id -> new Put(LinkConstraints.LEASED_TABLE, id, null, key())))
        .filter(put -> !Objects.equals(put.value(), LinkStore.get(image, put.table(), put.key())))
        .toList();
  }

  public LinkUpdate remove(MetadataImage image) {
    Stream<Put> topics =
        LinkStore.table(image, LinkConstraints.LEASED_TABLE).entrySet().stream()
            .filter(entry -> entry.getValue().equals(key()))
            .map(entry -> Put.of(image, LinkConstraints.LEASED_TABLE, entry.getKey(), null));
    return LinkUpdate.of(
        Stream.concat(topics, Stream.of(Put.of(image, TABLE, key(), null))).toArray(Put[]::new));
  }
}
