package io.millrace.linking.lease;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Handles the lease requests of other clusters. Every grant commits a metadata record, so a broker
/// or controller with outdated metadata cannot grant.
public record LeaseGrantor(LinkHost host) {
  /// At the witness, by the key of a lease.
  private static final MetadataTable<String, Holder> HOLDERS =
      MetadataTable.of(TableRegistry.GRANTS, Codec.STRING, JsonCodecs.of(Holder.class));

  /// The higher epoch wins, then the higher cluster id.
  public record Holder(int epoch, String clusterId) {
    boolean precedes(Holder other) {
      return epoch != other.epoch ? epoch < other.epoch : clusterId.compareTo(other.clusterId) < 0;
    }
  }

  /// @param grantorId the cluster that the request is for
  /// @param holder null only checks that the grantor is reachable and permits the call
  public record LeaseRequest(
      Lease lease, String grantorId, @Nullable Holder holder, int brokerId) {}

  public record Enrollment(Lease lease, List<String> topicIds, boolean dryRun) {}

  public enum Decision {
    GRANTED,
    REFUSED,
    LINK_DELETED
  }

  public static final Operation<LeaseRequest, Decision> ACQUIRE =
      PeerOperations.peer(
          "lease", LeaseRequest.class, new TypeReference<>() {}, AclOperation.ALTER);

  /// Makes the primary's topics subject to the lease. Returns the number of changed entries.
  public static final Operation<Enrollment, Integer> ENROLL =
      PeerOperations.peer("enroll", Enrollment.class, new TypeReference<>() {}, AclOperation.ALTER);

  static CompletableFuture<Decision> request(
      LinkHost host, Lease lease, String grantorId, @Nullable Holder holder) {
    return host.findRemote(ClusterIdentity.of(grantorId))
        .thenCompose(remote ->
            remote.call(
                ACQUIRE, new LeaseRequest(lease, grantorId, holder, host.broker().nodeId())));
  }

  public CompletableFuture<Decision> acquire(LeaseRequest request) {
    require(
        Lease.names(request.grantorId, host.identity()),
        "The lease request is for another cluster.");
    host.broker().quorum().refusal(Capability.LINKS).ifPresent(reason -> require(false, reason));
    MetadataImage image = host.image();
    Lease lease = request.lease;
    if (!(request.holder instanceof Holder holder)) {
      return completedFuture(Decision.REFUSED);
    }
    if (Lease.names(lease.witnessId(), host.identity())) {
      return HOLDERS.get(image, lease.key()) instanceof Holder current && holder.precedes(current)
          ? completedFuture(Decision.REFUSED)
          : commit(request, HOLDERS.put(image, lease.key(), holder), Decision.GRANTED);
    }
    Put unchanged = Link.TABLE.unchanged(image, lease.link());
    if (lease.findLink(image) instanceof Link link) {
      return link.state().claimsPrimary()
          ? completedFuture(Decision.REFUSED)
          : commit(
              request,
              unchanged,
              link.spec().witness() == null ? Decision.LINK_DELETED : Decision.GRANTED);
    }
    // The first primary has the lease, but no link.
    return Lease.TABLE.contains(image, lease.key())
        ? completedFuture(Decision.REFUSED)
        : commit(request, unchanged, Decision.LINK_DELETED);
  }

  private CompletableFuture<Decision> commit(
      LeaseRequest request, Put condition, Decision decision) {
    Put nonce =
        nonces(request.lease.key())
            .put(host.image(), request.brokerId, host.broker().world().entropy().uuid().toString());
    return host.update(LinkUpdate.of(condition, nonce)).thenApply(_ -> decision);
  }

  /// By broker id: a random value that makes each grant a write.
  private static MetadataTable<Integer, String> nonces(String lease) {
    return MetadataTable.of(TableRegistry.GRANTS, Codec.INT, Codec.STRING).within(lease);
  }

  /// A new lease requires that this cluster can call both grantors. Further topics do not, so they
  /// are mirrored while the witness is down.
  public CompletableFuture<Integer> enroll(Enrollment request) {
    Lease lease = request.lease;
    require(
        lease.clusterIds().size() == 2
            && lease.includes(host.identity())
            && lease.durationMs() >= LeaseCoordinator.MIN_DURATION_MS,
        "The lease is not valid for this cluster.");
    host.broker().quorum().refusal(Capability.LINKS).ifPresent(reason -> require(false, reason));
    List<Put> puts = lease.add(host.image(), request.topicIds);
    require(
        request.topicIds.stream()
            .allMatch(id ->
                lease.covers(host.image(), id)
                    || !LinkConstraints.LEASED.contains(host.image(), id)),
        "A topic already has the lease of another link.");
    List<String> unchecked =
        Lease.all(host.image()).contains(lease)
            ? List.of()
            : List.of(lease.witnessId(), lease.peerOf(host.identity()));
    return puts.isEmpty()
        ? completedFuture(0)
        : Requests.forAll(unchecked, grantor -> request(host, lease, grantor, null))
            .thenCompose(
                _ -> request.dryRun ? completedFuture(null) : host.update(LinkUpdate.of(puts)))
            .thenApply(_ -> puts.size());
  }

  static void require(boolean condition, String problem) {
    if (!condition) {
      throw new InvalidRequestException(problem);
    }
  }
}
