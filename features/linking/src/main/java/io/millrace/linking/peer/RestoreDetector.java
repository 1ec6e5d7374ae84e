package io.millrace.linking.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.RemoteCommit;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.link.LinkUpdate;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a remote cluster whose disks were all restored. Such a cluster keeps its identity and
/// cannot tell by itself, but its metadata log lacks a commit that it has reported before.
public final class RestoreDetector {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreDetector.class);
  private static final long STORE_INTERVAL_NANOS = 10_000_000_000L;

  /// @param lost whether the receiver lacks the commit in the request
  public record Comparison(boolean lost, CommitPoint latest) {}

  /// Needs no cluster ACL, because a link may have only read permissions on topics.
  public static final Operation<CommitPoint, Comparison> COMPARE =
      PeerOperations.peer("commit", CommitPoint.class, new TypeReference<>() {}, null);

  private final LinkHost host;

  /// May be newer than the stored commit.
  private @Nullable RemoteCommit latest;

  private long storeDueNanos = Long.MIN_VALUE;

  public RestoreDetector(LinkHost host) {
    this.host = host;
  }

  /// A broker that lacks the commit catches up with the controller before it says so.
  public static CompletableFuture<Comparison> handle(LinkHost host, CommitPoint commit) {
    return compareLocally(host, commit)
        .thenCompose(first ->
            first.lost
                ? host.update(LinkUpdate.of()).thenCompose(_ -> confirm(host, commit))
                : completedFuture(first));
  }

  private static CompletableFuture<Comparison> confirm(LinkHost host, CommitPoint commit) {
    long applied = host.image().offset();
    return compareLocally(host, commit)
        .thenApply(result -> {
          if (result.latest.offset() <= applied) {
            throw new InvalidRequestException("This broker's metadata log is out of date.");
          }
          return result;
        });
  }

  private static CompletableFuture<Comparison> compareLocally(LinkHost host, CommitPoint commit) {
    var result = new CompletableFuture<Comparison>();
    host.broker()
        .quorum()
        .raft()
        .commits()
        .checkForCommit(
            commit, (lost, end) -> host.after(0, () -> result.complete(new Comparison(lost, end))));
    return result;
  }

  /// Returns the remote cluster's latest commit, and whether it has lost the known one. Stores
  /// nothing.
  public CompletableFuture<RemoteCommit> compare(Link link) {
    ClusterIdentity remote = host.ledger(link).last().remote();
    RemoteCommit known =
        Objects.requireNonNullElseGet(latest, () -> RemoteCommit.of(host.image(), link));
    // An operator has accepted any change of the identity.
    CommitPoint commit = known.cluster().hasSameHistory(remote) ? known.commit() : CommitPoint.NONE;
    var unchanged = new RemoteCommit(remote, commit, false);
    if (!remote.keepsLedger()) {
      return completedFuture(unchanged);
    }
    return host.callRemote(link, COMPARE, commit)
        .thenApply(result ->
            result.lost || result.latest.offset() > commit.offset()
                ? new RemoteCommit(remote, result.latest, result.lost)
                : unchanged)
        .exceptionallyCompose(failure ->
            Requests.isUnknownOperation(failure)
                ? completedFuture(unchanged)
                : failedFuture(failure));
  }

  /// Stores the latest commit at intervals, and at once after an election, a restore or a failed
  /// request.
  CompletableFuture<?> observe(Link link) {
    return compare(link)
        .exceptionallyCompose(failure -> {
          storeDueNanos = Long.MIN_VALUE;
          return latest == null ? failedFuture(failure) : completedFuture(latest);
        })
        .thenCompose(
            found -> maybeStore(link, found).thenRun(() -> latest = found.withRestored(false)));
  }

  private CompletableFuture<?> maybeStore(Link link, RemoteCommit found) {
    MetadataImage image = host.image();
    RemoteCommit stored = RemoteCommit.of(image, link);
    if (!found.restored()
        && found.commit().epoch() == stored.commit().epoch()
        && host.nanos() < storeDueNanos) {
      return completedFuture(null);
    }
    storeDueNanos = host.nanos() + STORE_INTERVAL_NANOS;
    found.problems(link).forEach(problem -> LOG.warn("Link {}: {}", link.name(), problem));
    return host.update(
        link, found.withRestored(found.restored() || stored.restored()).store(image, link));
  }
}
