package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.Lane;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/// Lets one of several overlapping restores take a partition over: a compare-and-set of its owner.
///
/// Some stores lack conditional writes, so it runs under a lock. A caller writes
/// `probes/NONCE.lock`, and holds the lock if its next listing shows no other.
///
/// `probes/TOPIC-ID.restoring` exists from a takeover until its confirmation. That changes the
/// ownership too, so a restore that was reviewed earlier cannot follow one that has reported
/// success.
public final class Takeovers {
  private static final String FOLDER = "probes/";
  private static final String LOCK = ".lock";
  private static final int MAX_PAUSE_MS = 400;

  /// About 20 s. The holder has then been killed.
  private static final int CHECKS_UNTIL_STALE = 100;

  /// @param active whether a leader of the owner has written a manifest. Until then, its restore
  ///   may have been interrupted
  /// @param restoring whether a takeover awaits its [confirmation][#confirm]
  public record Ownership(Optional<Owner> owner, boolean active, boolean restoring) {}

  private final SealedObjects objects;
  private final Lane lane;
  private final OwnerRecords owners;
  private final LongFunction<Call<Done>> pause;

  /// @param pause waits for so many milliseconds
  Takeovers(SealedObjects objects, Lane lane, LongFunction<Call<Done>> pause) {
    this.objects = objects.unencrypted();
    this.lane = lane;
    this.owners = new OwnerRecords(objects, lane);
    this.pause = pause;
  }

  public Call<Ownership> ownership(TopicIdPartition partition) {
    return owners
        .find(partition)
        .flatMap(owner ->
            objects
                .keysIn(lane, ObjectNames.manifests(partition))
                .flatMap(keys -> {
                  int since = owner.map(Owner::leaderEpoch).orElse(0);
                  boolean active =
                      keys.stream()
                          .anyMatch(key ->
                              ObjectNames.isManifest(key) && ObjectNames.numberOf(key) >= since);
                  return objects
                      .keysIn(lane, FOLDER)
                      .map(probes ->
                          new Ownership(owner, active, probes.contains(restoring(partition))));
                }));
  }

  /// @return false, without a change, if the ownership is no longer the expected one
  public Call<Boolean> takeOver(TopicIdPartition partition, Ownership expected, Owner owner) {
    return changeIf(
        () -> ownership(partition).map(expected::equals),
        () ->
            objects
                .write(lane, restoring(partition), new byte[0])
                .flatMap(_ -> owners.takeOver(partition, owner)));
  }

  /// Completes a takeover, once the owner's cluster has the topic and so responds to a review.
  ///
  /// @return false, without a change, if another restore has taken the partition over
  public Call<Boolean> confirm(TopicIdPartition partition, Owner owner) {
    return changeIf(
        () -> owners.find(partition).map(Optional.of(owner)::equals),
        () -> objects.delete(lane, restoring(partition)));
  }

  private Call<Boolean> changeIf(Supplier<Call<Boolean>> condition, Supplier<Call<?>> change) {
    return lock(List.of(), 0)
        .flatMap(lock ->
            condition
                .get()
                .flatMap(holds -> holds ? change.get().map(_ -> true) : Call.of(false))
                .flatMap(won -> objects.delete(lane, lock).map(_ -> won)));
  }

  private static String restoring(TopicIdPartition partition) {
    return FOLDER + partition.topicId() + ".restoring";
  }

  /// @param seen the locks that the last `checks` listings have shown
  /// @return the key of the caller's lock
  private Call<String> lock(List<String> seen, int checks) {
    return locks()
        .flatMap(others -> {
          if (others.isEmpty()) {
            return tryLock();
          }
          int unchanged = others.equals(seen) ? checks + 1 : 0;
          return (unchanged < CHECKS_UNTIL_STALE
                  ? randomPause()
                  : objects.deleteAll(lane, others.stream()))
              .flatMap(_ -> lock(others, unchanged));
        });
  }

  private Call<String> tryLock() {
    String own = FOLDER + objects.entropy().uuid() + LOCK;
    return objects
        .write(lane, own, new byte[0])
        .flatMap(_ -> locks())
        .flatMap(found ->
            found.equals(List.of(own))
                ? Call.of(own)
                : objects
                    .delete(lane, own)
                    .flatMap(_ -> randomPause())
                    .flatMap(_ -> lock(List.of(), 0)));
  }

  private Call<List<String>> locks() {
    return objects
        .keysIn(lane, FOLDER)
        .map(keys -> keys.stream().filter(key -> key.endsWith(LOCK)).toList());
  }

  private Call<Done> randomPause() {
    return pause.apply(
        Math.floorMod(objects.entropy().uuid().getLeastSignificantBits(), MAX_PAUSE_MS));
  }
}
