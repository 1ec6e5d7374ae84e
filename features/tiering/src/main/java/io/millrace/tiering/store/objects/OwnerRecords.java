package io.millrace.tiering.store.objects;

import io.millrace.log.history.EpochJumps;
import io.millrace.runtime.ObjectStore;
import io.millrace.tiering.store.EmptyStoreException;
import io.millrace.tiering.store.NotOwnerException;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.Lane;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;

/// Reads and writes the record that names a partition's [Owner].
///
/// The key holds all information, so a check is one listing, and a late write of a former owner
/// cannot replace a takeover. Records are not encrypted: they outlive every key rotation.
public final class OwnerRecords {

  private static final Pattern KEY =
      Pattern.compile(".*/0(\\d{9})-((?:[\\w.*+-]|%\\p{XDigit}{2})+)\\.owner");

  /// When a check writes a record that is missing or incomplete.
  enum Claim {
    NEVER,
    UNLESS_EMPTY,
    ALWAYS
  }

  private final SealedObjects objects;
  private final Lane lane;

  OwnerRecords(SealedObjects objects, Lane lane) {
    this.objects = objects.unencrypted();
    this.lane = lane;
  }

  public Call<Optional<Owner>> find(TopicIdPartition partition) {
    return objects.list(lane, ObjectNames.owners(partition)).map(OwnerRecords::latest);
  }

  /// Fails if the record is missing or damaged.
  public Call<byte[]> verify(TopicIdPartition partition) {
    Call<byte[]> missing =
        then ->
            then.onFailed(
                new NoSuchFileException(
                    ObjectNames.owners(partition), null, "the owner record is missing"));
    return find(partition)
        .flatMap(found ->
            found.map(owner -> objects.readWhole(lane, key(partition, owner))).orElse(missing));
  }

  /// Fences every owner with a lower leader epoch, and drops the records of its pending copies: a
  /// restore brings back exactly what the manifest lists.
  public Call<Done> takeOver(TopicIdPartition partition, Owner owner) {
    String own = key(partition, owner);
    return write(partition, owner)
        .flatMap(_ ->
            objects.deleteIn(lane, ObjectNames.owners(partition), key -> key.compareTo(own) < 0))
        .flatMap(_ ->
            objects.deleteIn(
                lane, ObjectNames.manifests(partition), key -> key.endsWith(ObjectNames.PENDING)));
  }

  /// Undoes a takeover whose cluster has never led the partition.
  public Call<String> giveBack(TopicIdPartition partition, Owner owner, Owner former) {
    return write(partition, former).flatMap(_ -> objects.delete(lane, key(partition, owner)));
  }

  /// Fails with [NotOwnerException] unless the cluster may change the partition's objects.
  Call<Done> check(TopicIdPartition partition, String clusterId, int leaderEpoch, Claim claim) {
    if (objects.readOnly()) {
      return SealedObjects.refused();
    }
    return objects
        .list(lane, ObjectNames.owners(partition))
        .flatMap(found -> {
          Optional<Owner> recorded = latest(found);
          Owner owner = recorded.orElse(new Owner(clusterId, 0));
          if (!owner.admits(clusterId, leaderEpoch)) {
            return fenced(
                "cluster "
                    + owner.clusterId()
                    + " owns the partition since leader epoch "
                    + owner.leaderEpoch(),
                owner.leaderEpoch() > 0);
          }
          var complete = new ObjectStore.Entry(key(partition, owner), Blocks.storedBytes(0));
          Call<Done> finish =
              claim != Claim.NEVER && !found.contains(complete)
                  ? write(partition, owner)
                  : Call.of(Done.DONE);
          return recorded.isPresent()
              ? finish
              : checkNotRestored(partition, leaderEpoch)
                  .flatMap(_ ->
                      claim == Claim.UNLESS_EMPTY ? checkNotEmpty(partition) : Call.of(Done.DONE))
                  .flatMap(_ -> finish);
        });
  }

  /// A bare mount point or a wrong prefix must get no uploads: their local files would be deleted.
  private Call<Done> checkNotEmpty(TopicIdPartition partition) {
    Call<Done> refused = then -> then.onFailed(new EmptyStoreException());
    return objects
        .keysIn(lane, ObjectNames.manifests(partition))
        .flatMap(keys ->
            keys.isEmpty() ? objects.keysIn(lane, ObjectNames.segments(partition)) : Call.of(keys))
        .flatMap(keys -> keys.isEmpty() ? refused : Call.of(Done.DONE));
  }

  /// Without a record, only the jump in the manifests' leader epochs shows a takeover.
  private Call<Done> checkNotRestored(TopicIdPartition partition, int leaderEpoch) {
    return objects
        .keysIn(lane, ObjectNames.manifests(partition))
        .flatMap(keys ->
            keys.stream()
                .filter(ObjectNames::isManifest)
                .filter(
                    key -> ObjectNames.numberOf(key) - leaderEpoch > EpochJumps.TIER_RESTORE / 2)
                .findFirst()
                .map(key -> fenced("a restored cluster has written " + key, false))
                .orElse(Call.of(Done.DONE)));
  }

  private static Call<Done> fenced(String reason, boolean takenOver) {
    return then ->
        then.onFailed(new NotOwnerException("this cluster is fenced: " + reason, takenOver));
  }

  private Call<Done> write(TopicIdPartition partition, Owner owner) {
    return objects.write(lane, key(partition, owner), new byte[0]);
  }

  private static Optional<Owner> latest(List<ObjectStore.Entry> found) {
    return found.reversed().stream()
        .map(entry -> KEY.matcher(entry.key()))
        .filter(Matcher::matches)
        .findFirst()
        .map(key ->
            new Owner(
                URLDecoder.decode(key.group(2), StandardCharsets.UTF_8),
                Integer.parseInt(key.group(1))));
  }

  private static String key(TopicIdPartition partition, Owner owner) {
    return ObjectNames.owners(partition)
        + String.format(
            Locale.ROOT,
            "%010d-%s.owner",
            owner.leaderEpoch(),
            URLEncoder.encode(owner.clusterId(), StandardCharsets.UTF_8));
  }
}
