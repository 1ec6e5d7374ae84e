package io.millrace.linking.lease;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The mirror's part in a lease: it puts the link's topics under it, and takes it over at a
/// failover.
public final class LeaseCoordinator {
  static final int MIN_DURATION_MS = 3_000;
  private static final int DEFAULT_DURATION_MS = 15_000;
  private static final int MAX_DURATION_MS = 600_000;

  /// Includes 10 % for clocks that run at different rates.
  private static final long WAIT_NANOS_PER_MS = 1_100_000;

  private final LinkHost host;
  private final Link link;
  private @Nullable Long claimedNanos;

  public LeaseCoordinator(LinkHost host, Link link) {
    this.host = host;
    this.link = link;
  }

  /// Checks the lease of a new link.
  public CompletableFuture<?> check() {
    if (!(link.spec().witness() instanceof String witness)) {
      LeaseGrantor.require(link.spec().leaseMs() == null, "A lease needs a witness.");
      return completedFuture(null);
    }
    LeaseGrantor.require(
        link.controlsRemote(), "A lease needs a Millrace source, and a link without a prefix.");
    return define(witness)
        .thenCompose(lease ->
            LeaseGrantor.request(host, lease, lease.witnessId(), null)
                .exceptionallyCompose(failure -> {
                  LeaseGrantor.require(
                      !Requests.isUnknownOperation(failure),
                      "The witness runs Apache Kafka or a release before 0.3, which cannot grant a lease.");
                  return CompletableFuture.failedFuture(failure);
                })
                .thenCompose(_ ->
                    host.callRemote(
                        link,
                        LeaseGrantor.ENROLL,
                        new LeaseGrantor.Enrollment(lease, List.of(), true))));
  }

  private CompletableFuture<Lease> define(String witness) {
    int durationMs = Objects.requireNonNullElse(link.spec().leaseMs(), DEFAULT_DURATION_MS);
    LeaseGrantor.require(
        durationMs >= MIN_DURATION_MS && durationMs <= MAX_DURATION_MS,
        "A lease lasts " + MIN_DURATION_MS + " to " + MAX_DURATION_MS + " ms.");
    return host.remote(witness)
        .metadata(Requests.clusterId(), null)
        .thenCombine(
            host.identifyRemote(link),
            (metadata, source) -> {
              ClusterIdentity third = metadata.identity();
              LeaseGrantor.require(
                  !third.isSameCluster(source) && !third.isSameCluster(host.identity()),
                  "The witness must be a third cluster.");
              boolean distinct =
                  Stream.of(host.identity(), source, third)
                          .map(ClusterIdentity::clusterId)
                          .distinct()
                          .count()
                      == 3;
              Function<ClusterIdentity, String> id =
                  distinct ? ClusterIdentity::clusterId : ClusterIdentity::qualifiedId;
              return new Lease(
                  link.name(),
                  Stream.of(host.identity(), source).map(id).sorted().toList(),
                  id.apply(third),
                  durationMs);
            });
  }

  /// Restores a lease that either cluster has dropped.
  public CompletableFuture<?> enrollTopics() {
    return link.spec().witness() == null
        ? completedFuture(null)
        : enroll(link.topicIds(host.image()));
  }

  /// The primary enrolls first, so a topic that has the lease here has it there too.
  public CompletableFuture<?> enroll(List<String> ids) {
    if (ids.isEmpty() || !(link.spec().witness() instanceof String witness)) {
      return completedFuture(null);
    }
    CompletableFuture<Lease> defined =
        Lease.of(host.image(), link) instanceof Lease stored
            ? completedFuture(stored)
            : define(witness);
    return defined.thenCompose(lease ->
        host.callRemote(link, LeaseGrantor.ENROLL, new LeaseGrantor.Enrollment(lease, ids, false))
            .thenCompose(_ ->
                host.update(
                    link,
                    lease.add(host.image(), ids).stream()
                        .map(put -> LinkUpdate.of(put))
                        .toList())));
  }

  /// Whether the link has a witness, and a topic that is not under the lease.
  public boolean isIncomplete() {
    return link.spec().witness() != null
        && link.topics(host.image()).keySet().stream()
            .anyMatch(topic -> LinkConstraints.lease(host.image(), topic) == null);
  }

  /// @return the condition to wait for; empty once no other cluster can hold the lease
  public CompletableFuture<Optional<String>> takeOver() {
    if (!(Lease.of(host.image(), link) instanceof Lease lease)) {
      return completedFuture(Optional.empty());
    }
    if (claimedNanos != null) {
      return completedFuture(
          hasExpired(lease, claimedNanos)
              ? Optional.empty()
              : Optional.of("the former primary's lease to expire"));
    }
    return LeaseGrantor.request(
            host,
            lease,
            lease.witnessId(),
            new LeaseGrantor.Holder(link.epoch(), lease.idOf(host.identity())))
        .handle((decision, failure) -> {
          if (decision == LeaseGrantor.Decision.GRANTED) {
            claimedNanos = host.nanos();
          }
          return Optional.of(
              "the witness to grant the lease"
                  + (failure == null ? "" : ". " + Requests.reason(failure)));
        });
  }

  private boolean hasExpired(Lease lease, long sinceNanos) {
    return host.nanos() - sinceNanos > lease.durationMs() * WAIT_NANOS_PER_MS;
  }
}
