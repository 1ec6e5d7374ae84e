package io.millrace.tiering.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.RecoveryOperations.TierRestoreRequest;
import io.millrace.admin.text.Redaction;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.store.objects.Inventory;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.transfer.Call;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/// Finds the risks of restoring topics into the cluster that uses this store.
public record TierRestoreReview(ObjectSegmentStore store, TierLane lane) {
  public static final Review NO_STORE =
      Review.refused(
          "This cluster has no tier.store. Start its brokers with the tier.* settings of the lost cluster.");

  private static final String RESOURCE = "tier store";
  private static final Review OTHER_STORE =
      risk(
          Risk.Kind.LOSES_RECORDS,
          "This cluster uses another store. The restore would fence the topics' owner, and this cluster could not read their records. Correct the cluster's address or its tier.store.");

  /// Never fails: a failure of the store is a risk.
  public CompletableFuture<Review> review(TierRestoreRequest request) {
    if (request.topicIds().isEmpty()) {
      return completedFuture(Review.SAFE);
    }
    Call<Boolean> sameStore =
        request.marker() instanceof Long marker
            ? store.probes().readMarker(marker).map(Optional::isPresent)
            : Call.of(true);
    return sameStore
        .flatMap(same -> same ? reviewTopics(request.topicIds()) : Call.of(OTHER_STORE))
        .toFuture()
        .exceptionally(failure ->
            risk(
                Risk.Kind.UNKNOWN,
                "The cluster cannot check the store and its owner: "
                    + Redaction.withoutSecrets(String.valueOf(failure.getMessage()))
                    + "."));
  }

  private Call<Review> reviewTopics(List<String> topicIds) {
    Inventory inventory = store.inventory();
    Set<String> selected = new HashSet<>(topicIds);
    return inventory
        .latestManifestKeys(selected)
        .flatMap(manifests -> {
          if (manifests.keySet().stream().map(TopicIdPartition::topicId).distinct().count()
              < selected.size()) {
            return Call.of(OTHER_STORE);
          }
          // The read fails if this cluster lacks the encryption key.
          return inventory
              .intactManifest(manifests.keySet().iterator().next())
              .flatMap(_ ->
                  store.metadata().isReadOnly()
                      ? Call.of(Review.SAFE)
                      : reviewOwner(topicIds, manifests));
        });
  }

  /// Earlier releases do not respond to the probe. Only their uploads reveal them.
  private Call<Review> reviewOwner(List<String> topicIds, Map<TopicIdPartition, String> manifests) {
    return new OwnerProbe(store.probes(), lane)
        .findOwner(topicIds)
        .flatMap(owner ->
            owner.isPresent()
                ? Call.of(ownerRuns("Cluster " + owner.get()))
                : store
                    .inventory()
                    .latestManifestKeys(new HashSet<>(topicIds))
                    .map(
                        now -> now.equals(manifests) ? Review.SAFE : ownerRuns("Another cluster")));
  }

  private static Review ownerRuns(String cluster) {
    return risk(
        Risk.Kind.TWO_WRITERS,
        cluster
            + " is running and has these topics. After a takeover it refuses writes to them, records that it has not uploaded stay only there, and this cluster can delete its remote records. Stop it, or use --drill.");
  }

  /// For a cluster that clients already use.
  public static Review earlyProducers() {
    return Review.of(
        Risk.of(
            Risk.Kind.WEAKENS_GUARANTEE,
            "cluster",
            "Producers that started before the restore may share an id with one in a restored topic. Restart them before they write there."));
  }

  private static Review risk(Risk.Kind kind, String detail) {
    return Review.of(Risk.of(kind, RESOURCE, detail).requiringConsent());
  }
}
