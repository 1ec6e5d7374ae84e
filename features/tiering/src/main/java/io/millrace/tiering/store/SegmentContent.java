package io.millrace.tiering.store;

import io.millrace.runtime.DiskFile;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// What is uploaded of a segment.
///
/// @param batches the segment's file, lent until the upload ends. It may be renamed or deleted
///   meanwhile
/// @param indexes all five, in the formats of Kafka's files. That of transactions may be empty
public record SegmentContent(DiskFile batches, Map<IndexType, byte[]> indexes) {

  public byte[] index(IndexType type) {
    return Objects.requireNonNull(indexes.get(type));
  }

  /// How the name of an index ends.
  public static String suffix(IndexType type) {
    return switch (type) {
      case OFFSET -> ".index";
      case TIMESTAMP -> ".timeindex";
      case PRODUCER_SNAPSHOT -> ".snapshot";
      case TRANSACTION -> ".txnindex";
      case LEADER_EPOCH -> ".epochs";
    };
  }
}
