package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.DamagedObjectException;
import io.millrace.tiering.store.EmptyStoreException;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.Lane;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// The metadata of an [ObjectSegmentStore]. A pending record holds Kafka's
/// `RemoteLogSegmentMetadataRecord`.
record ObjectStoreMetadata(SealedObjects objects, Lane lane) implements StoreMetadata {

  @Override
  public boolean canList() {
    return true;
  }

  @Override
  public void list(TopicIdPartition partition, Completion<Listing> then) {
    Call.all(
            Stream.of(ObjectNames.manifests(partition), ObjectNames.segments(partition))
                .map(folder -> objects.keysIn(lane, folder))
                .toList())
        .map(keys ->
            new Listing(
                keys.stream().flatMap(List::stream).flatMap(ObjectNames::objectOf).toList(),
                keys.getFirst().stream().anyMatch(ObjectNames::showsDivergence)))
        .start(then);
  }

  @Override
  public void partitionsOf(Map<Uuid, String> topics, Completion<List<TopicIdPartition>> then) {
    new Inventory(objects, lane).partitionsOf(topics).start(then);
  }

  @Override
  public void deleteObjects(List<StoredObject> orphans, Completion<Done> then) {
    objects.deleteAll(lane, orphans.stream().map(StoredObject::key)).start(then);
  }

  @Override
  public void markDiverged(TopicIdPartition partition, Completion<Done> then) {
    objects
        .write(lane, ObjectNames.manifests(partition) + ObjectNames.DIVERGED, new byte[0])
        .start(then);
  }

  @Override
  public boolean isReadOnly() {
    return objects.readOnly();
  }

  @Override
  public void checkOwner(
      TopicIdPartition partition, String clusterId, int leaderEpoch, Completion<Done> then) {
    new OwnerRecords(objects, lane)
        .check(partition, clusterId, leaderEpoch, OwnerRecords.Claim.NEVER)
        .start(then);
  }

  @Override
  public void claim(
      TopicIdPartition partition,
      String clusterId,
      int leaderEpoch,
      boolean hasRemoteRecords,
      Completion<Done> then) {
    var claim = hasRemoteRecords ? OwnerRecords.Claim.UNLESS_EMPTY : OwnerRecords.Claim.ALWAYS;
    new OwnerRecords(objects, lane).check(partition, clusterId, leaderEpoch, claim).start(then);
  }

  @Override
  public void checkHasSegments(Completion<Done> then) {
    objects
        .folders(lane, ObjectNames.SEGMENTS)
        .start(
            then.after(topics -> {
              if (topics.isEmpty()) {
                then.onFailed(new EmptyStoreException());
              } else {
                then.onDone(Done.DONE);
              }
            }));
  }

  @Override
  public void markDeleted(TopicIdPartition partition, int leaderEpoch, Completion<Done> then) {
    objects
        .write(lane, ObjectNames.deletionMarker(partition, leaderEpoch), new byte[0])
        .start(then);
  }

  @Override
  public void readManifest(
      TopicIdPartition partition, Completion<StoreMetadata.LatestManifest> then) {
    new Inventory(objects, lane).latestManifest(partition).start(then);
  }

  @Override
  public void writeUndone(PartitionManifest undone, Completion<Done> then) {
    write(ObjectNames.undone(undone.segments().getLast()), undone, then);
  }

  private void write(String key, PartitionManifest list, Completion<Done> then) {
    var content = new ManifestBytes(list);
    objects.write(lane, key, content.length(), content).start(then);
  }

  @Override
  public void readUndone(TopicIdPartition partition, Completion<List<PartitionManifest>> then) {
    new Inventory(objects, lane).undoneManifests(partition).start(then);
  }

  @Override
  public void writeUnresolved(Uuid id, PartitionManifest saved, Completion<Done> then) {
    write(ObjectNames.unresolved(saved.partition(), id), saved, then);
  }

  @Override
  public void readUnresolved(
      TopicIdPartition partition, Completion<List<Map.Entry<Uuid, PartitionManifest>>> then) {
    new Inventory(objects, lane).unresolved(partition).start(then);
  }

  @Override
  public void deleteUnresolved(TopicIdPartition partition, Uuid id, Completion<Done> then) {
    objects.deleteAll(lane, Stream.of(ObjectNames.unresolved(partition, id))).start(then);
  }

  @Override
  public void deleteDivergent(
      TopicIdPartition partition,
      int leaderEpoch,
      int lastEpoch,
      List<RemoteLogSegmentMetadata> pending,
      Consumer<Completion<Done>> check,
      Completion<Done> then) {
    Predicate<String> isLater =
        key ->
            (ObjectNames.isManifest(key) || key.endsWith(ObjectNames.DELETED))
                && ObjectNames.numberOf(key) > leaderEpoch
                && ObjectNames.numberOf(key) <= lastEpoch;
    Call<Done> checked = check::accept;
    objects
        .keysIn(lane, ObjectNames.manifests(partition))
        .map(keys ->
            Stream.concat(
                keys.stream().filter(isLater), pending.stream().map(ObjectNames::pending)))
        .flatMap(keys -> checked.flatMap(_ -> objects.deleteAll(lane, keys)))
        .start(then);
  }

  @Override
  public void writePending(RemoteLogSegmentMetadata segment, Completion<Done> then) {
    objects
        .write(lane, ObjectNames.pending(segment), new RemoteLogMetadataSerde().serialize(segment))
        .start(then);
  }

  @Override
  public void readPending(
      TopicIdPartition partition, Completion<List<RemoteLogSegmentMetadata>> then) {
    objects
        .keysIn(lane, ObjectNames.manifests(partition))
        .flatMap(keys ->
            collect(
                keys.stream().filter(key -> key.endsWith(ObjectNames.PENDING)).map(this::pending)))
        .start(then);
  }

  private Call<Optional<RemoteLogSegmentMetadata>> pending(String key) {
    return objects
        .readWhole(lane, key)
        .map(
            content -> (RemoteLogSegmentMetadata) new RemoteLogMetadataSerde().deserialize(content))
        .flatMap(this::ifComplete)
        .recover(NoSuchFileException.class, Call.of(Optional.empty()))
        .recover(DamagedObjectException.class, Call.of(Optional.empty()));
  }

  @Override
  public void complete(
      List<RemoteLogSegmentMetadata> segments, Completion<List<RemoteLogSegmentMetadata>> then) {
    collect(segments.stream().map(this::ifComplete)).start(then);
  }

  private Call<Optional<RemoteLogSegmentMetadata>> ifComplete(RemoteLogSegmentMetadata segment) {
    return Call.all(
            ObjectNames.all(segment).stream().map(key -> objects.exists(lane, key)).toList())
        .map(exist -> Optional.of(segment).filter(_ -> !exist.contains(false)));
  }

  @Override
  public void existing(
      List<RemoteLogSegmentMetadata> segments, Completion<List<RemoteLogSegmentMetadata>> then) {
    collect(
            segments.stream()
                .map(segment ->
                    anyExists(segment, 0).map(exists -> Optional.of(segment).filter(_ -> exists))))
        .start(then);
  }

  private Call<Boolean> anyExists(RemoteLogSegmentMetadata segment, int fromIndex) {
    List<String> keys = ObjectNames.all(segment);
    return fromIndex == keys.size()
        ? Call.of(false)
        : objects
            .exists(lane, keys.get(fromIndex))
            .flatMap(exists -> exists ? Call.of(true) : anyExists(segment, fromIndex + 1));
  }

  @Override
  public void compare(
      TopicIdPartition partition,
      Iterable<RemoteLogSegmentMetadata> segments,
      Completion<StoreMetadata.Comparison> then) {
    new Inventory(objects, lane)
        .sizes(partition)
        .map(sizes -> {
          Map<Uuid, List<String>> problems = new LinkedHashMap<>();
          for (RemoteLogSegmentMetadata segment : segments) {
            List<String> found = Inventory.tickOff(segment, sizes);
            if (!found.isEmpty()) {
              problems.put(segment.remoteLogSegmentId().id(), found);
            }
          }
          return new StoreMetadata.Comparison(
              problems,
              sizes.keySet().stream()
                  .mapToLong(ObjectNames::numberOf)
                  .filter(offset -> offset >= 0)
                  .min()
                  .orElse(Long.MAX_VALUE));
        })
        .start(then);
  }

  private static <T> Call<List<T>> collect(Stream<Call<Optional<T>>> calls) {
    return Call.all(calls.toList()).map(found -> found.stream().flatMap(Optional::stream).toList());
  }
}
