package io.millrace.tiering.store;

import io.millrace.runtime.DiskFile;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// Keeps segments outside of the cluster. Thread-safe.
///
/// No call waits, and none uses the node's loops or workers to wait for the store. Every call ends
/// in bounded time, whatever the store does. Uploads that hang keep no download waiting.
public interface SegmentStore {

  /// The result of a call that has none.
  enum Done {
    DONE
  }

  /// Stores a segment. It is done when the copy is proven to be readable.
  ///
  /// @param then gets what the store wants to find in the segment's metadata from now on
  void upload(
      RemoteLogSegmentMetadata segment,
      SegmentContent content,
      Completion<Optional<CustomMetadata>> then);

  /// Writes `length` bytes of the segment, from `position` on, to the beginning of `target`.
  void download(
      RemoteLogSegmentMetadata segment,
      int position,
      int length,
      DiskFile target,
      Completion<Done> then);

  /// Whether a download fails where the bytes are not those that were uploaded.
  default boolean checksDownloads() {
    return false;
  }

  /// Reads an index as it was uploaded. A segment without a transaction index has an empty one.
  void readIndex(RemoteLogSegmentMetadata segment, IndexType type, Completion<byte[]> then);

  /// Removes whatever there is of the segment, half an upload too.
  void delete(RemoteLogSegmentMetadata segment, Completion<Done> then);

  default StoreMetadata metadata() {
    return StoreMetadata.NONE;
  }

  /// Replaces the partition's manifest. A plugin keeps none.
  void writeManifest(PartitionManifest manifest, Completion<Done> then);

  /// Removes the manifests of a partition, and whatever else the store can find of it.
  void deletePartition(TopicIdPartition partition, Completion<Done> then);

  /// Sets how many bytes a second all uploads may take together, and all downloads.
  void limit(long uploadRate, long downloadRate);

  /// Ends the store's threads and connections. Calls that are under way may never be answered.
  void close();
}
