package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.SegmentContent;
import io.millrace.tiering.store.StoreMetadata.StoredObject;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// The keys of objects.
///
/// ```
/// segments/TOPIC/TOPIC-ID/PARTITION/OFFSET-SEGMENT-ID.000.log    the first 16 MiB of batches
/// segments/TOPIC/TOPIC-ID/PARTITION/OFFSET-SEGMENT-ID.index      and the other indexes
/// manifests/TOPIC/TOPIC-ID/PARTITION/EPOCH-TIME.manifest         the last in order counts
/// manifests/TOPIC/TOPIC-ID/PARTITION/SEGMENT-ID.pending          a copy that no manifest lists yet
/// manifests/TOPIC/TOPIC-ID/PARTITION/EPOCH-topic.trashed         the topic is in the trash
/// manifests/TOPIC/TOPIC-ID/PARTITION/SEGMENT-ID.undone           segments that a restore has undone
/// manifests/TOPIC/TOPIC-ID/PARTITION/SEGMENT-ID.unresolved       those whose trash entry is still there
/// manifests/TOPIC/TOPIC-ID/PARTITION/history.diverged            unknown segments hold a lost history
/// owners/TOPIC/TOPIC-ID/PARTITION/EPOCH-CLUSTER-ID.owner         the last in order counts
/// ```
final class ObjectNames {
  static final int PART_BYTES = 16 << 20;
  static final String MANIFESTS = "manifests/";
  static final String MANIFEST = ".manifest";

  static final String PENDING = ".pending";
  static final String UNDONE = ".undone";
  static final String UNRESOLVED = ".unresolved";
  static final String DIVERGED = "history.diverged";
  static final String DELETED = "-topic.trashed";
  static final String SEGMENTS = "segments/";
  static final String OWNERS = "owners/";

  private static final Pattern PARTITION =
      Pattern.compile("\\w+/([^/]+)/([\\w-]{22})/(\\d{1,9})/[^/]*");
  private static final Pattern NUMBERED = Pattern.compile(".*/0*(\\d{1,18})-[^/]+");
  private static final Pattern OF_SEGMENT =
      Pattern.compile(".*/(?:\\d{20}-([\\w-]{22})\\.[^/]+|([\\w-]{22})\\.pending(?:\\.tmp)?)");

  private ObjectNames() {}

  /// Empty unless the key is a segment's, or its pending record's.
  static Stream<StoredObject> objectOf(String key) {
    Matcher name = OF_SEGMENT.matcher(key);
    if (!name.matches()) {
      return Stream.empty();
    }
    return Stream.of(
        name.group(1) == null
            ? new StoredObject(key, Uuid.fromString(name.group(2)), Long.MAX_VALUE)
            : new StoredObject(key, Uuid.fromString(name.group(1)), numberOf(key)));
  }

  static boolean showsDivergence(String key) {
    return Stream.of(DIVERGED, UNDONE, UNRESOLVED).anyMatch(key::endsWith);
  }

  /// Empty for a key outside of all partitions.
  static Optional<TopicIdPartition> partitionOf(String key) {
    return Optional.of(PARTITION.matcher(key))
        .filter(Matcher::matches)
        .map(parts ->
            new TopicIdPartition(
                Uuid.fromString(parts.group(2)), Integer.parseInt(parts.group(3)), parts.group(1)));
  }

  /// The offset or leader epoch that an object's name begins with; -1 if there is none.
  static long numberOf(String key) {
    Matcher name = NUMBERED.matcher(key);
    return name.matches() ? Long.parseLong(name.group(1)) : -1;
  }

  static boolean isManifest(String key) {
    return key.endsWith(MANIFEST) && numberOf(key) >= 0;
  }

  static String owners(TopicIdPartition partition) {
    return OWNERS + folder(partition);
  }

  static String pending(RemoteLogSegmentMetadata segment) {
    return manifests(segment.topicIdPartition()) + segment.remoteLogSegmentId().id() + PENDING;
  }

  static String undone(RemoteLogSegmentMetadata last) {
    return manifests(last.topicIdPartition()) + last.remoteLogSegmentId().id() + UNDONE;
  }

  static String unresolved(TopicIdPartition partition, Uuid id) {
    return manifests(partition) + id + UNRESOLVED;
  }

  static Uuid idOf(String unresolved) {
    return Uuid.fromString(
        unresolved.substring(unresolved.lastIndexOf('/') + 1, unresolved.lastIndexOf('.')));
  }

  static String segments(TopicIdPartition partition) {
    return SEGMENTS + folder(partition);
  }

  static String manifests(TopicIdPartition partition) {
    return MANIFESTS + folder(partition);
  }

  static String manifest(TopicIdPartition partition, int leaderEpoch, long timeMs) {
    return manifests(partition)
        + String.format(Locale.ROOT, "%010d-%015d", leaderEpoch, timeMs)
        + MANIFEST;
  }

  static String deletionMarker(TopicIdPartition partition, int leaderEpoch) {
    return manifests(partition) + String.format(Locale.ROOT, "%010d", leaderEpoch) + DELETED;
  }

  static int parts(RemoteLogSegmentMetadata segment) {
    return Math.ceilDiv(segment.segmentSizeInBytes(), PART_BYTES);
  }

  static int partBytes(RemoteLogSegmentMetadata segment, int part) {
    return Math.min(PART_BYTES, segment.segmentSizeInBytes() - part * PART_BYTES);
  }

  static String part(RemoteLogSegmentMetadata segment, int part) {
    return stem(segment) + String.format(Locale.ROOT, ".%03d.log", part);
  }

  /// The indexes that have an object.
  static List<IndexType> indexes(RemoteLogSegmentMetadata segment) {
    return Arrays.stream(IndexType.values())
        .filter(type -> type != IndexType.TRANSACTION || !segment.isTxnIdxEmpty())
        .toList();
  }

  static String index(RemoteLogSegmentMetadata segment, IndexType type) {
    return stem(segment) + SegmentContent.suffix(type);
  }

  /// All keys of a segment. They follow from its metadata, so a stale listing hides none.
  static List<String> all(RemoteLogSegmentMetadata segment) {
    return Stream.concat(
            IntStream.range(0, parts(segment)).mapToObj(part -> part(segment, part)),
            indexes(segment).stream().map(type -> index(segment, type)))
        .toList();
  }

  private static String stem(RemoteLogSegmentMetadata segment) {
    return segments(segment.topicIdPartition())
        + String.format(
            Locale.ROOT, "%020d-%s", segment.startOffset(), segment.remoteLogSegmentId().id());
  }

  private static String folder(TopicIdPartition partition) {
    return partition.topic() + "/" + partition.topicId() + "/" + partition.partition() + "/";
  }
}
