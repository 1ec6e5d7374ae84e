package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.peer.MeshPeers;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Makes the third clusters of a mesh mirror this primary. They are demoted like a former primary,
/// so the records that only they have move to their side topics.
final class MeshFollowers {
  private final LinkHost host;
  private final Link link;
  private final Switchover switchover;

  /// The sequence of the ledger entry that each cluster has followed.
  private final Map<ClusterIdentity, Integer> followed = new HashMap<>();

  MeshFollowers(LinkHost host, Link link, Switchover switchover) {
    this.host = host;
    this.link = link;
    this.switchover = switchover;
  }

  CompletableFuture<?> update() {
    var peers = new MeshPeers(host, link);
    return peers
        .thirdClusters()
        .thenCompose(found -> {
          link.requireCurrent(host.image());
          LedgerEntry last = host.ledger(link).last();
          return Requests.forAll(
              found.peers().stream().filter(peer -> needsNotice(peer, last)).toList(),
              peer ->
                  peers
                      .send(peer, last, LinkState.FAILED_OVER)
                      .thenCompose(result ->
                          result.waitingFor() != null
                              ? completedFuture(null)
                              : switchover
                                  .cover(result)
                                  .thenRun(() -> followed.put(peer.identity(), last.sequence()))));
        });
  }

  /// A cluster without the link has either deleted it and kept its mirrors, or is the first
  /// primary.
  private boolean needsNotice(MeshPeers.Peer peer, LedgerEntry last) {
    return peer.info().claim() instanceof Claim claim
        ? claim.seen() < last.decision()
            || followed.getOrDefault(peer.identity(), 0) != last.sequence()
        : Collections.disjoint(Set.copyOf(peer.info().stalled()), link.topicIds(host.image()));
  }
}
