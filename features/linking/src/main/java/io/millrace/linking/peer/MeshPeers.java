package io.millrace.linking.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.Handshake;
import io.millrace.linking.state.PeerOperations.Notice;
import io.millrace.linking.state.PeerOperations.NoticeResult;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The other clusters of a mesh link. A link has one remote cluster at a time; these requests keep
/// the remaining ones on the same primary.
public record MeshPeers(LinkHost host, Link link) {
  private static final int TIMEOUT_MS = 3_000;

  public record Peer(RemoteCluster remote, ClusterIdentity identity, PeerInfo info) {}

  /// @param complete whether all have responded
  public record Responses(List<Peer> peers, boolean complete) {
    public Stream<Claim> claims() {
      return peers.stream().flatMap(peer -> Stream.ofNullable(peer.info.claim()));
    }
  }

  /// Asks all clusters except the link's remote one. A link outside a mesh has none.
  public CompletableFuture<Responses> thirdClusters() {
    List<String> regions = link.spec().regions();
    ClusterIdentity remote = host.ledger(link).last().remote();
    return Requests.forAll(
            host.remotes().stream()
                .filter(
                    it -> regions.contains(it.name()) && !it.name().equals(link.spec().remote()))
                .toList(),
            it -> host.within(TIMEOUT_MS, () -> ask(it)))
        .thenApply(found -> {
          List<Peer> peers =
              found.stream()
                  .flatMap(Optional::stream)
                  .filter(it ->
                      !it.identity.isSameCluster(host.identity())
                          && !it.identity.isSameCluster(remote))
                  .toList();
          return new Responses(peers, peers.size() >= regions.size() - 2);
        });
  }

  private CompletableFuture<Peer> ask(RemoteCluster remote) {
    var request =
        new Handshake(link.name(), host.clusterId(), false, "", host.identity().incarnation());
    return remote
        .metadata(Requests.clusterId(), null)
        .thenCompose(metadata ->
            remote
                .call(PeerOperations.HANDSHAKE, request)
                .thenApply(info -> new Peer(remote, metadata.identity(), info)));
  }

  /// Sends the clock of this entry, as a notice of that state.
  public CompletableFuture<NoticeResult> send(Peer peer, LedgerEntry entry, LinkState state) {
    return peer.remote.call(
        PeerOperations.NOTIFY,
        new Notice(
            new Link(
                link.spec(), peer.identity.clusterId(), true, state, entry.epoch(), entry.timeMs()),
            host.clusterId(),
            link.topicIds(host.image()),
            false,
            new Claim(host.identity(), state, entry.epoch(), entry.decision(), entry.seen())));
  }

  /// Lets only one of several concurrent failovers continue. Each is stored before this request, so
  /// at least one of two meets the other, and is either refused or stops it.
  ///
  /// @return the condition to wait for
  public CompletableFuture<Optional<String>> excludeOtherFailovers() {
    LedgerEntry last = host.ledger(link).last();
    if (!link.isMesh() || last.accepts(Risk.Kind.TWO_WRITERS)) {
      return completedFuture(Optional.empty());
    }
    return thirdClusters()
        .thenCompose(found ->
            Requests.forAll(found.peers, peer -> send(peer, last, LinkState.FAILING_OVER))
                .thenApply(_ ->
                    found.complete
                        ? Optional.empty()
                        : Optional.of(
                            "the other regions to confirm that they have not failed over. If they are lost, repeat the failover with --accept two-writers")));
  }

  /// The third clusters' parts of the report.
  public CompletableFuture<List<LinkReport>> reports() {
    var request = new PeerOperations.ReportRequest(link.name(), host.clusterId());
    LedgerEntry last = host.ledger(link).last();
    int primary = link.state().claimsPrimary() ? last.decision() : last.seen();
    return thirdClusters()
        .thenCompose(found -> {
          boolean agree =
              found.peers.stream()
                  .allMatch(peer ->
                      peer.info.claim() instanceof Claim it
                          && !it.state().claimsPrimary()
                          && it.seen() >= primary);
          return Requests.forAll(
                  found.peers, peer -> peer.remote.call(PeerOperations.REPORT, request))
              .thenApply(parts ->
                  found.complete && agree
                      ? parts
                      : Stream.concat(
                              parts.stream(),
                              Stream.of(
                                  LinkReport.of(
                                      link.name(),
                                      List.of(
                                          "A region has not responded, or does not follow the primary yet, so the loss is unknown."))))
                          .toList());
        });
  }
}
