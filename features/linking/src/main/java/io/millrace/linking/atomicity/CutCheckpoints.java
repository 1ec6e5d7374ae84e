package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import java.util.List;

/// Stores a link's cut: often while transactions move it, and rarely otherwise.
final class CutCheckpoints {
  private static final long MIN_INTERVAL_NANOS = 200_000_000L;
  private static final long IDLE_INTERVAL_NANOS = 5_000_000_000L;

  /// Limits the metadata log's traffic to 200 KB/s per link.
  private static final long NANOS_PER_BYTE = 5_000;

  private final LinkHost host;
  private final String name;
  private CutSnapshot stored;
  private CutSnapshot durable;
  private String version;
  private String attempted;
  private long storedNanos;
  private long dueNanos;
  private boolean writing;

  CutCheckpoints(LinkHost host, String name) {
    this.host = host;
    this.name = name;
    this.stored = CutStore.load(host.image(), name);
    this.durable = stored;
    this.version = CutStore.version(host.image(), name);
    this.attempted = version;
    this.dueNanos = host.nanos();
    // A restarted leader knows its RPO only once the stored cut has passed its recovered log.
    this.storedNanos = dueNanos - IDLE_INTERVAL_NANOS;
  }

  /// A cut that any failover keeps: the stored one, or a later one with no transactions in between.
  CutSnapshot durable() {
    return durable;
  }

  /// False if another broker has replaced or deleted the cut.
  boolean areCurrent() {
    String found = CutStore.version(host.image(), name);
    return found.equals(attempted) || found.equals(version);
  }

  void maybeStore(Link link, CutInput input) {
    if (writing || host.nanos() < dueNanos) {
      return;
    }
    dueNanos = host.nanos() + MIN_INTERVAL_NANOS;
    CutSnapshot next = input.cut.snapshot();
    boolean urgent =
        input.sawTransactions
            || next.partitions().size() != stored.partitions().size()
            || !next.guarantee().equals(stored.guarantee())
            || !next.groupOffsets().equals(stored.groupOffsets());
    if (next.equals(stored)) {
      // Later snapshots of an idle cut then compare by identity.
      stored = next;
      durable = next;
      return;
    }
    if (!urgent && host.nanos() - storedNanos < IDLE_INTERVAL_NANOS) {
      durable = next;
      return;
    }
    input.sawTransactions = input.cut.isBlocked();
    version = CutStore.version(host.image(), name);
    attempted = CutStore.newVersion(host);
    LinkUpdate update = CutStore.replace(host.image(), name, next, attempted, false);
    dueNanos +=
        NANOS_PER_BYTE
            * update.puts().stream().mapToLong(put -> String.valueOf(put.value()).length()).sum();
    writing = true;
    completedFuture(update)
        .thenCompose(_ -> host.update(link, List.of(update)))
        .whenComplete((_, failure) -> {
          writing = false;
          input.sawTransactions |= failure != null;
          if (failure == null) {
            version = attempted;
            stored = next;
            durable = next;
            storedNanos = host.nanos();
          }
        });
  }
}
