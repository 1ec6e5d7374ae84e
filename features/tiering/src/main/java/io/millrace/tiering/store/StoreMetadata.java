package io.millrace.tiering.store;

import io.millrace.tiering.store.SegmentStore.Done;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// What a store records about its own contents, independently of the catalog. The defaults describe
/// a plugin, which records nothing.
public interface StoreMetadata {

  StoreMetadata NONE = new StoreMetadata() {};

  /// A partition's objects, compared with a list of segments.
  ///
  /// @param problems the objects that are missing or have the wrong size, by segment id
  /// @param firstUnknownOffset the lowest start offset of any other object, or [Long#MAX_VALUE]
  record Comparison(Map<Uuid, List<String>> problems, long firstUnknownOffset) {}

  /// @param intact the latest manifest that is not damaged
  /// @param damagedEpoch the leader epoch of the last damaged manifest after it, or -1
  record LatestManifest(Optional<PartitionManifest> intact, int damagedEpoch) {
    public static final LatestManifest NONE = new LatestManifest(Optional.empty(), -1);
  }

  /// An object of a segment, or its pending record.
  ///
  /// @param startOffset [Long#MAX_VALUE] for a pending record
  record StoredObject(String key, Uuid segmentId, long startOffset) {}

  /// @param diverged whether some objects may hold records that the log has lost
  record Listing(List<StoredObject> objects, boolean diverged) {}

  default boolean canList() {
    return false;
  }

  default void list(TopicIdPartition partition, Completion<Listing> then) {
    then.onDone(new Listing(List.of(), false));
  }

  /// The partitions of these topics that have any object.
  ///
  /// @param topics their names, by id
  default void partitionsOf(Map<Uuid, String> topics, Completion<List<TopicIdPartition>> then) {
    then.onDone(List.of());
  }

  default void deleteObjects(List<StoredObject> objects, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Sets [Listing#diverged], until the topic is deleted.
  default void markDiverged(TopicIdPartition partition, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Whether this cluster is configured to leave the store unchanged.
  default boolean isReadOnly() {
    return false;
  }

  /// Fails with [NotOwnerException] unless the cluster may change the partition's objects.
  default void checkOwner(
      TopicIdPartition partition, String clusterId, int leaderEpoch, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Like [#checkOwner], and records the cluster as the owner of a partition that has none.
  ///
  /// @param hasRemoteRecords if so, fails with [EmptyStoreException] unless the store has an object
  ///   of the partition
  default void claim(
      TopicIdPartition partition,
      String clusterId,
      int leaderEpoch,
      boolean hasRemoteRecords,
      Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Fails with [EmptyStoreException] unless the store has a segment of any partition.
  default void checkHasSegments(Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Hides a partition from restores of the store, until a later leader epoch writes a manifest.
  default void markDeleted(TopicIdPartition partition, int leaderEpoch, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  default void readManifest(TopicIdPartition partition, Completion<LatestManifest> then) {
    then.onDone(LatestManifest.NONE);
  }

  /// Keeps the list of the segments that a restore has undone, until the topic is deleted.
  default void writeUndone(PartitionManifest undone, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  default void readUndone(TopicIdPartition partition, Completion<List<PartitionManifest>> then) {
    then.onDone(List.of());
  }

  /// Keeps a list of saved records until an operator has restored or purged their trash entry.
  default void writeUnresolved(Uuid id, PartitionManifest saved, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  default void readUnresolved(
      TopicIdPartition partition, Completion<List<Map.Entry<Uuid, PartitionManifest>>> then) {
    then.onDone(List.of());
  }

  default void deleteUnresolved(TopicIdPartition partition, Uuid id, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Deletes the manifests and deletion markers of the leader epochs in `(leaderEpoch, lastEpoch]`,
  /// and the pending records of these segments.
  ///
  /// @param check must succeed between the listing and the deletion
  default void deleteDivergent(
      TopicIdPartition partition,
      int leaderEpoch,
      int lastEpoch,
      List<RemoteLogSegmentMetadata> pending,
      Consumer<Completion<Done>> check,
      Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Records an uploaded segment until a manifest lists it or it is deleted.
  default void writePending(RemoteLogSegmentMetadata segment, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  /// Reads the pending segments whose objects all exist. They may never have been committed.
  default void readPending(
      TopicIdPartition partition, Completion<List<RemoteLogSegmentMetadata>> then) {
    then.onDone(List.of());
  }

  /// Selects the segments of which at least one object exists.
  default void existing(
      List<RemoteLogSegmentMetadata> segments, Completion<List<RemoteLogSegmentMetadata>> then) {
    then.onDone(segments);
  }

  /// Selects the segments whose objects all exist.
  default void complete(
      List<RemoteLogSegmentMetadata> segments, Completion<List<RemoteLogSegmentMetadata>> then) {
    then.onDone(segments);
  }

  /// Lists the partition's objects.
  ///
  /// @param segments iterated on another thread
  default void compare(
      TopicIdPartition partition,
      Iterable<RemoteLogSegmentMetadata> segments,
      Completion<Comparison> then) {
    then.onDone(new Comparison(Map.of(), Long.MAX_VALUE));
  }
}
