package io.millrace.simulation.audit.tier;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// The remote segments by the committed batches of `__remote_log_metadata`. Shares no code with the
/// brokers' catalog.
public final class CatalogModel {
  private static final Pattern SEGMENT_OBJECT =
      Pattern.compile(
          ObjectsMatchCatalog.SEGMENTS + "([^/]+)/([^/]+)/(\\d+)/\\d+-([\\w-]+)\\.[^/]+");

  private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();
  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> segments = new LinkedHashMap<>();
  private final Map<TopicIdPartition, Long> lastBatches = new HashMap<>();

  /// The batch that last announced each segment, by shard.
  private final Map<Integer, Map<Uuid, Long>> announced = new HashMap<>();

  /// Segments whose first record is lost. Brokers restore only those that they need.
  private final Set<Uuid> forgotten = new HashSet<>();

  /// A shard has lost its records below the offset.
  public void onLost(int shard, long offset) {
    announced
        .getOrDefault(shard, Map.of())
        .forEach((id, batch) -> {
          if (batch < offset) {
            forgotten.add(id);
          }
        });
  }

  /// Whether a segment id or object key belongs to a segment that brokers may no longer know.
  boolean isForgotten(String name) {
    return forgotten.stream().anyMatch(id -> name.contains(id.toString()));
  }

  boolean hasLostRecords() {
    return !forgotten.isEmpty();
  }

  /// @return the segments whose state the batch has changed, as they were before
  public List<RemoteLogSegmentMetadata> replay(int shard, RecordBatch batch) {
    List<RemoteLogSegmentMetadata> changed = new ArrayList<>();
    Record first = batch.iterator().next();
    Long before = lastBatches.put(decode(first).topicIdPartition(), batch.baseOffset());
    long readBelow = ByteBuffer.wrap(first.headers()[0].value()).getLong();
    if (before != null && readBelow <= before) {
      return changed;
    }
    for (Record record : batch) {
      RemoteLogMetadata change = decode(record);
      if (change instanceof RemoteLogSegmentMetadata begun) {
        segments.put(begun.remoteLogSegmentId(), begun);
        announced
            .computeIfAbsent(shard, _ -> new HashMap<>())
            .put(begun.remoteLogSegmentId().id(), batch.baseOffset());
        forgotten.remove(begun.remoteLogSegmentId().id());
      } else if (change instanceof RemoteLogSegmentMetadataUpdate update
          && segments.get(update.remoteLogSegmentId()) instanceof RemoteLogSegmentMetadata old
          && old.state() != update.state()
          && RemoteLogSegmentState.isValidTransition(old.state(), update.state())) {
        segments.put(update.remoteLogSegmentId(), old.createWithUpdates(update));
        changed.add(old);
      }
    }
    segments
        .values()
        .removeIf(segment -> segment.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED);
    return changed;
  }

  private RemoteLogMetadata decode(Record record) {
    return serde.deserialize(Utils.toArray(record.value()));
  }

  Collection<RemoteLogSegmentMetadata> all() {
    return segments.values();
  }

  /// Whether it serves readers now.
  public boolean isLive(RemoteLogSegmentMetadata segment) {
    RemoteLogSegmentMetadata now = segments.get(segment.remoteLogSegmentId());
    return now != null && now.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
  }

  /// Whether the catalog has ever named the partition that an object belongs to.
  boolean knowsPartitionOf(String key) {
    return lastBatches.keySet().stream()
        .anyMatch(it -> key.contains("/" + it.topicId() + "/" + it.partition() + "/"));
  }

  /// The brokers have deleted a segment that their catalog had lost.
  void remove(RemoteLogSegmentMetadata segment) {
    segments.remove(segment.remoteLogSegmentId());
  }

  /// The live segment that an object belongs to.
  public Optional<RemoteLogSegmentMetadata> ownerOf(String key) {
    Matcher name = SEGMENT_OBJECT.matcher(key);
    if (!name.matches()) {
      return Optional.empty();
    }
    var partition =
        new TopicIdPartition(
            Uuid.fromString(name.group(2)), Integer.parseInt(name.group(3)), name.group(1));
    var id = new RemoteLogSegmentId(partition, Uuid.fromString(name.group(4)));
    return Optional.ofNullable(segments.get(id)).filter(this::isLive);
  }

  /// The first offset from the partition's start on that no live segment has.
  public long copiedBelow(History partition) {
    return copiedBelow(partition, 0);
  }

  /// The same from a later offset on.
  long copiedBelow(History partition, long from) {
    long end = Math.max(from, partition.startOffset());
    for (RemoteLogSegmentMetadata segment :
        all().stream()
            .filter(one -> one.topicIdPartition().equals(partition.id()) && isLive(one))
            .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset))
            .toList()) {
      end = segment.startOffset() <= end ? Math.max(end, segment.endOffset() + 1) : end;
    }
    return end;
  }
}
