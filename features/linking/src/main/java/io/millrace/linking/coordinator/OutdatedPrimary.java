package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.metadata.link.LinkedTopic;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Detects another cluster that accepts writes beside this primary.
public record OutdatedPrimary(LinkHost host, Link link) {

  /// Whether the remote cluster has lost the last switch, for example by a restore from a backup.
  public CompletableFuture<Boolean> exists() {
    return wasAlwaysPrimary()
        ? completedFuture(false)
        : completedFuture(link).thenCompose(host::handshake).thenCompose(this::isOutdated);
  }

  /// The operator decides, because the clusters may have been separated on purpose.
  CompletableFuture<?> report() {
    return wasAlwaysPrimary()
        ? completedFuture(null)
        : completedFuture(link).thenCompose(host::handshake).thenCompose(this::verify);
  }

  /// A failover cannot demote the primary of topics that its source only mirrored.
  public CompletableFuture<Optional<String>> thirdPrimary() {
    return link.state() != LinkState.PRIMARY || wasAlwaysPrimary()
        ? completedFuture(Optional.empty())
        : host.sourceInfo(link).thenApply(this::describeForeignTopics);
  }

  private boolean wasAlwaysPrimary() {
    return link.spec().remote().isEmpty();
  }

  private CompletableFuture<Void> verify(PeerInfo remote) {
    return isOutdated(remote)
        .thenAccept(outdated -> {
          if (outdated) {
            throw new InvalidRequestException(
                LinkStatus.TWO_PRIMARIES
                    + " The remote cluster is no longer the mirror, and accepts writes too. Run reverse here to save its new records and make it the mirror, or delete the link.");
          }
          Optional<String> problem = describeForeignTopics(remote);
          if (problem.isPresent()) {
            throw new InvalidRequestException(problem.get());
          }
        });
  }

  private CompletableFuture<Boolean> isOutdated(PeerInfo remote) {
    return remote.epoch() >= link.epoch()
        ? completedFuture(false)
        : hasTopicsOtherThan(Set.copyOf(remote.mirrors()));
  }

  private Optional<String> describeForeignTopics(PeerInfo remote) {
    Set<String> foreign = Set.copyOf(remote.foreign());
    long count =
        link.topics(host.image()).values().stream()
            .filter(topic -> foreign.contains(topic.topicId().toString()))
            .count();
    return count == 0
        ? Optional.empty()
        : Optional.of(
            count
                + " topic(s) may also be writable in a third cluster, from which the remote cluster mirrors them. Its status lists them as skipped. Export their new records, and delete them here.");
  }

  private CompletableFuture<Boolean> hasTopicsOtherThan(Set<String> mirrors) {
    return host.metadata(link)
        .thenApply(remote ->
            link.topics(host.image()).values().stream()
                .map(LinkedTopic::topicId)
                .anyMatch(
                    id -> remote.topics().containsKey(id) && !mirrors.contains(id.toString())));
  }
}
