package io.millrace.linking.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.Handshake;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Asks the other clusters whether they have taken the primary role for a link's topics.
public record OtherPrimaries(LinkHost host, Link link) {
  private static final int PEER_TIMEOUT_MS = 2_000;
  private static final int THIRD_TIMEOUT_MS = 1_000;

  /// The position of a competing primary in the link's mesh, or else of its remote cluster. Empty
  /// if that does not respond.
  public CompletableFuture<Optional<Claim>> peer(LedgerEntry last) {
    return remote(last)
        .thenCombine(
            new MeshPeers(host, link).thirdClusters(),
            (remote, thirds) ->
                Stream.concat(remote.stream(), thirds.claims())
                    .filter(it -> it.state().claimsPrimary())
                    .max(Comparator.comparingInt(Claim::epoch))
                    .or(() -> remote));
  }

  private CompletableFuture<Optional<Claim>> remote(LedgerEntry last) {
    return host.within(
        PEER_TIMEOUT_MS,
        () ->
            host.handshake(link, last.remote())
                .thenApply(info -> {
                  if (info.claim() instanceof Claim claim) {
                    return claim;
                  }
                  Set<String> readOnly = new HashSet<>(info.mirrors());
                  readOnly.addAll(info.stalled());
                  List<String> ids = link.topicIds(host.image());
                  boolean writable = !readOnly.containsAll(ids);
                  return Claim.withoutLedger(
                      last.remote(),
                      writable ? LinkState.PRIMARY : LinkState.MIRRORING,
                      info.epoch());
                }));
  }

  /// The competing clusters among all other remotes. This needs no source.
  public CompletableFuture<List<String>> thirdClusters() {
    if (!link.prefix().isEmpty()) {
      return completedFuture(List.of());
    }
    return Requests.forAll(
            host.remotes().stream()
                .filter(remote -> !remote.name().equals(link.spec().remote()))
                .toList(),
            remote -> host.within(THIRD_TIMEOUT_MS, () -> ask(remote)))
        .thenApply(
            found -> found.stream().flatMap(Optional::stream).flatMap(Optional::stream).toList());
  }

  private CompletableFuture<Optional<String>> ask(RemoteCluster remote) {
    return remote
        .metadata(Requests.clusterId(), null)
        .thenCompose(metadata -> {
          ClusterIdentity cluster = metadata.identity();
          if (!cluster.keepsLedger()
              || cluster.isSameCluster(host.identity())
              || cluster.isSameCluster(host.ledger(link).last().remote())) {
            return completedFuture(Optional.empty());
          }
          return remote
              .call(
                  PeerOperations.HANDSHAKE,
                  new Handshake(
                      link.name(), host.clusterId(), false, "", host.identity().incarnation()))
              .thenApply(info ->
                  Collections.disjoint(Set.copyOf(info.claimed()), link.topicIds(host.image()))
                      ? Optional.empty()
                      : Optional.of(cluster.qualifiedId()));
        });
  }
}
