package io.millrace.linking.ledger;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.state.Link;
import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import org.apache.kafka.image.MetadataImage;

/// A metadata commit that a link's remote cluster is known to have made.
///
/// @param restored whether that cluster has lost an earlier one, and no operator has acknowledged
///   it
public record RemoteCommit(ClusterIdentity cluster, CommitPoint commit, boolean restored) {
  /// By link name.
  private static final MetadataTable<String, RemoteCommit> TABLE =
      MetadataTable.of(
          TableRegistry.REMOTE_COMMITS, Codec.STRING, JsonCodecs.of(RemoteCommit.class));

  public static RemoteCommit of(MetadataImage image, Link link) {
    return TABLE.get(image, link.name()) instanceof RemoteCommit stored
        ? stored
        : new RemoteCommit(ClusterIdentity.of(link.remoteClusterId()), CommitPoint.NONE, false);
  }

  public RemoteCommit withRestored(boolean value) {
    return new RemoteCommit(cluster, commit, value);
  }

  /// Empty if the row is unchanged.
  public List<LinkUpdate> store(MetadataImage image, Link link) {
    return equals(of(image, link))
        ? List.of()
        : List.of(LinkUpdate.of(TABLE.put(image, link.name(), this)));
  }

  public List<String> problems(Link link) {
    return restored
        ? List.of(
            "The loss is unknown: cluster "
                + cluster.qualifiedId()
                + " was restored to an earlier state. To acknowledge that, run in the other cluster: millrace link resume "
                + link.name()
                + " --accept unknown --execute")
        : List.of();
  }
}
