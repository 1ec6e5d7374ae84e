package io.millrace.linking.lease;

import io.millrace.admin.link.LinkState;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.Link;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renews this broker's leases, and tells its partitions when they end. A restarted broker has
/// none.
public final class LeaseRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewer.class);
  private static final int RENEWALS_PER_DURATION = 5;
  private static final int RETRY_MS = 200;

  private final LinkHost host;
  private final Map<String, Long> endNanos = new TreeMap<>();

  /// The leases and grantors with a request in flight, or not yet due again.
  private final Set<String> busy = new TreeSet<>();

  private final Set<String> expired = new TreeSet<>();

  public LeaseRenewer(LinkHost host) {
    this.host = host;
  }

  /// Follows the metadata. Also called periodically.
  public void update() {
    MetadataImage image = host.image();
    for (Lease lease : Lease.all(image)) {
      Link link = lease.findLink(image);
      if (link != null && !link.state().acceptsWrites()) {
        endNanos.remove(lease.key());
      } else {
        var holder =
            new LeaseGrantor.Holder(link == null ? 0 : link.epoch(), lease.idOf(host.identity()));
        maybeRenew(lease, holder, lease.peerOf(host.identity()));
        maybeRenew(lease, holder, lease.witnessId());
        if (host.nanos() < endNanos.getOrDefault(lease.key(), Long.MAX_VALUE)) {
          expired.remove(lease.key());
        } else if (expired.add(lease.key())) {
          LOG.warn(
              "The lease of link {} has expired. Its topics refuse writes until the mirror or the witness renews it.",
              lease.link());
        }
      }
      publish(lease);
    }
  }

  /// Whether the link has a lease that this broker does not hold.
  public boolean isMissing(String link) {
    return Lease.all(host.image()).stream()
        .anyMatch(lease ->
            lease.link().equals(link)
                && host.nanos() >= endNanos.getOrDefault(lease.key(), Long.MIN_VALUE));
  }

  private void maybeRenew(Lease lease, LeaseGrantor.Holder holder, String grantorId) {
    String key = lease.key() + " " + grantorId + " " + holder.epoch();
    if (!busy.add(key)) {
      return;
    }
    long end = host.nanos() + lease.durationMs() * 1_000_000L;
    LeaseGrantor.request(host, lease, grantorId, holder)
        .whenComplete((decision, failure) -> {
          if (decision == LeaseGrantor.Decision.GRANTED) {
            endNanos.merge(lease.key(), end, Math::max);
            publish(lease);
          } else if (decision == LeaseGrantor.Decision.LINK_DELETED) {
            host.update(lease.remove(host.image()));
          }
          host.after(
              failure == null ? lease.durationMs() / RENEWALS_PER_DURATION : RETRY_MS,
              () -> busy.remove(key));
        });
  }

  /// Groups may read a mirror, and a planned switch waits for the transactions of a fenced source.
  private void publishToCoordinators() {
    Map<String, Long> ends = new TreeMap<>();
    for (Lease lease : Lease.all(host.image())) {
      boolean exempt =
          lease.findLink(host.image()) instanceof Link link
              && !link.state().claimsPrimary()
              && link.state() != LinkState.DEMOTED;
      ends.put(
          lease.key(),
          exempt ? Long.MAX_VALUE : endNanos.getOrDefault(lease.key(), Long.MIN_VALUE));
    }
    host.broker().leases().publish(ends, host::nanos);
  }

  private void publish(Lease lease) {
    publishToCoordinators();
    long end = endNanos.getOrDefault(lease.key(), Long.MIN_VALUE);
    for (HostedTopic topic : host.broker().partitions().table().topics()) {
      if (lease.key().equals(LinkConstraints.lease(host.image(), topic.name()))) {
        for (int index = 0; index < topic.bound(); index++) {
          if (topic.partition(index) instanceof Partition partition) {
            new PartitionLink(partition).leaseUntil(end);
          }
        }
      }
    }
  }
}
