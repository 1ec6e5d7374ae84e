package io.millrace.tiering.catalog;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.identity.TopicDeletion;
import java.util.Collection;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// The remote segments of one partition, in any state but the last. Only [#replay] changes them.
public final class PartitionSegments {

  private final TopicIdPartition partition;
  private final SegmentTable segments = new SegmentTable();

  // Offsets of the last two batches about the partition, whether they counted or not.
  private long lastBatch = -1;
  private long batchBefore = -1;

  private int leaderEpoch = -1;
  private int imageEpoch;
  private long createdBy = Long.MAX_VALUE;
  private boolean seenInImage;
  private boolean announced;

  PartitionSegments(TopicIdPartition partition) {
    this.partition = partition;
  }

  public TopicIdPartition partition() {
    return partition;
  }

  /// In the order of their first records.
  public Collection<RemoteSegment> all() {
    return segments;
  }

  public @Nullable RemoteSegment get(Uuid id) {
    return segments.get(id);
  }

  public boolean isLive(Uuid id) {
    RemoteSegment segment = segments.get(id);
    return segment != null && segment.isLive();
  }

  /// Differs whenever the segments may differ.
  public long version() {
    return lastBatch;
  }

  /// The highest in which a leader has written.
  public int leaderEpoch() {
    return leaderEpoch;
  }

  /// Whether Kafka or a restore wrote the last record, which then shows neither that the topic was
  /// created, nor its leader epoch.
  public boolean isAnnounced() {
    return announced;
  }

  /// The highest leader epoch that this broker has seen, also after the topic is deleted.
  public int lastKnownEpoch() {
    return Math.max(leaderEpoch, imageEpoch);
  }

  /// Whether the topic is deleted. An image without the topic may also be older than the topic, and
  /// a restore writes segments before it creates their topic.
  ///
  /// Restored metadata lacks topics that were never deleted. From then on, this broker must have
  /// seen the topic, or its deletion must be recorded after its last upload.
  public boolean isDeletedIn(MetadataImage image) {
    return image.offset() >= createdBy
        && image.topics().getTopic(partition.topicId()) == null
        && (seenInImage
            || MetadataRestores.count(image) == 0
            || precede(TopicDeletion.TABLE.get(image, partition.topicId())));
  }

  private boolean precede(@Nullable TopicDeletion deletion) {
    return all().stream()
        .allMatch(it ->
            it.isDiscarded()
                || (deletion != null && (!it.isLive() || it.changedMs() <= deletion.timeMs())));
  }

  /// Notes that the topic exists, for segments whose records do not tell since when.
  void onImage(MetadataImage image) {
    if (image.topics().getPartition(partition.topicId(), partition.partition())
        instanceof PartitionRegistration state) {
      imageEpoch = state.leaderEpoch;
      seenInImage = true;
    }
    if (image.offset() < createdBy && image.topics().getTopic(partition.topicId()) != null) {
      createdBy = image.offset();
    }
  }

  /// @param batchOffset where the record's batch begins
  void replay(Change change, SegmentRecords.Writer writer, long batchOffset) {
    if (batchOffset != lastBatch) {
      batchBefore = lastBatch;
      lastBatch = batchOffset;
    }
    leaderEpoch = Math.max(leaderEpoch, writer.leaderEpoch());
    boolean decidedOnLostRecords =
        writer.readBelow() > batchOffset && !writer.equals(SegmentRecords.Writer.UNKNOWN);
    if (writer.readBelow() <= batchBefore || decidedOnLostRecords) {
      return;
    }
    createdBy = writer.imageOffset();
    announced = writer.equals(SegmentRecords.Writer.UNKNOWN);
    if (change.record() instanceof RemoteLogSegmentMetadataUpdate update) {
      update(update, change);
    } else if (change.record() instanceof RemoteLogSegmentMetadata begun
        && begun.state() == RemoteLogSegmentState.COPY_SEGMENT_STARTED
        && segments.get(begun.remoteLogSegmentId().id()) == null) {
      segments.put(RemoteSegment.of(partition, begun, batchOffset));
    }
  }

  private void update(RemoteLogSegmentMetadataUpdate update, Change change) {
    RemoteSegment segment = segments.get(update.remoteLogSegmentId().id());
    if (segment == null
        || !RemoteLogSegmentState.isValidTransition(segment.state(), update.state())) {
      return;
    }
    if (update.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
      segments.drop(segment);
    } else {
      segments.put(segment.with(update, change));
    }
  }
}
