package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkedTopic;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Detects a remote cluster that has lost the last switch, for example by a restore from a backup,
/// and accepts writes beside this primary.
public record OutdatedPrimary(LinkHost host, Link link) {

  public CompletableFuture<Boolean> exists() {
    if (link.spec().remote().isEmpty()) {
      // This cluster has always been the primary.
      return completedFuture(false);
    }
    return completedFuture(link)
        .thenCompose(host::handshake)
        .thenCompose(remote ->
            remote.epoch() >= link.epoch()
                ? completedFuture(false)
                : hasTopicsOtherThan(Set.copyOf(remote.mirrors())));
  }

  /// The operator decides, because the clusters may have been separated on purpose.
  CompletableFuture<?> report() {
    return exists()
        .thenAccept(exists -> {
          if (exists) {
            throw new InvalidRequestException(
                "The remote cluster is no longer the mirror, and accepts writes too. Run reverse here to save its new records and make it the mirror, or delete the link.");
          }
        });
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
