package io.millrace.tiering.catalog;

import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.COPY_SEGMENT_STARTED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.DELETE_SEGMENT_FINISHED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.DELETE_SEGMENT_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.format.BatchHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;

/// Which batches of `__remote_log_metadata` count.
class ShardTest {

  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");

  private final Shard shard = new Shard(0, 0);

  private static RemoteLogSegmentId id(int segment) {
    return new RemoteLogSegmentId(ORDERS, new Uuid(9, segment));
  }

  private static Change begun(int segment) {
    return new Change(
        new RemoteLogSegmentMetadata(id(segment), 0, 9, 5, 1, 6, 100, Map.of(0, 0L, 2, 4L), true),
        null);
  }

  private static Change to(int segment, RemoteLogSegmentState state) {
    return new Change(
        new RemoteLogSegmentMetadataUpdate(id(segment), 7, Optional.empty(), state, 1), null);
  }

  /// On what is replayed now.
  private MemoryRecords decided(Change... changes) {
    return new SegmentRecords()
        .encode(new SegmentRecords.Writer(shard.position(), 2, 50), List.of(changes));
  }

  private void arrives(MemoryRecords batch) {
    BatchHeader.setBaseOffset(batch.buffer(), 0, shard.position());
    shard.replay(batch, 0);
  }

  private void live(int segment) {
    arrives(decided(begun(segment)));
    arrives(decided(to(segment, COPY_SEGMENT_FINISHED)));
  }

  private List<RemoteLogSegmentState> states() {
    return shard.of(ORDERS).all().stream().map(RemoteSegment::state).toList();
  }

  @Test
  void aStoreIsToldWhatWasWritten() {
    arrives(decided(begun(1)));

    assertThat(shard.of(ORDERS).all().iterator().next().metadata()).isEqualTo(begun(1).record());
  }

  @Test
  void aDiscardThatWasDecidedBeforeTheCommitDoesNotCount() {
    arrives(decided(begun(1)));
    MemoryRecords discard = decided(to(1, DELETE_SEGMENT_STARTED));

    arrives(decided(to(1, COPY_SEGMENT_FINISHED)));
    arrives(discard);

    assertThat(states()).containsExactly(COPY_SEGMENT_FINISHED);
  }

  @Test
  void aCompactionCountsAsAWholeOrNotAtAll() {
    live(1);
    arrives(decided(begun(2)));
    Compacted compacted = new Compacted(10, 99);
    Change[] commit = {
      new Change(to(2, COPY_SEGMENT_FINISHED).record(), compacted), to(1, DELETE_SEGMENT_STARTED)
    };
    MemoryRecords late = decided(commit);

    arrives(decided(begun(3)));
    arrives(late);
    assertThat(states())
        .containsExactly(COPY_SEGMENT_FINISHED, COPY_SEGMENT_STARTED, COPY_SEGMENT_STARTED);

    arrives(decided(commit));
    assertThat(states())
        .containsExactly(DELETE_SEGMENT_STARTED, COPY_SEGMENT_FINISHED, COPY_SEGMENT_STARTED);
    assertThat(shard.of(ORDERS).all())
        .extracting(RemoteSegment::compacted)
        .containsOnlyOnce(compacted);
  }

  @Test
  void kafkasRecordsCountByKafkasRulesAndForeignOnesAreLeftOut() {
    arrives(
        MemoryRecords.withRecords(
            Compression.NONE,
            new SimpleRecord(new byte[] {1, 2, 3}),
            new SimpleRecord((byte[]) null)));
    for (Change change :
        List.of(
            begun(1),
            to(1, DELETE_SEGMENT_STARTED),
            to(1, COPY_SEGMENT_FINISHED),
            begun(1),
            to(2, COPY_SEGMENT_FINISHED))) {
      arrives(
          MemoryRecords.withRecords(
              Compression.NONE,
              new SimpleRecord(new RemoteLogMetadataSerde().serialize(change.record()))));
    }

    assertThat(states()).containsExactly(DELETE_SEGMENT_STARTED);
  }

  @Test
  void aRottenBatchIsNotPassedOver() {
    MemoryRecords batch = decided(begun(1));
    batch.buffer().put(70, (byte) ~batch.buffer().get(70));

    shard.replay(batch, 1);

    assertThat(shard.position()).isZero();
    assertThat(shard.isLoaded()).isFalse();
  }

  @Test
  void anImageFromBeforeTheTopicDoesNotMakeItDeleted() {
    live(1);

    assertThat(shard.of(ORDERS).isDeletedIn(emptyImageAt(49))).isFalse();
    assertThat(shard.of(ORDERS).isDeletedIn(emptyImageAt(51))).isTrue();
  }

  @Test
  void recordsAreNeededFromTheOldestSegmentOnThatStillHasObjects() {
    live(1);
    live(2);
    arrives(decided(to(1, DELETE_SEGMENT_STARTED)));
    assertThat(shard.firstNeededOffset()).isZero();

    arrives(decided(to(1, DELETE_SEGMENT_FINISHED)));
    assertThat(shard.firstNeededOffset()).isEqualTo(2);
  }

  private static MetadataImage emptyImageAt(long offset) {
    return new MetadataDelta.Builder().build().apply(new MetadataProvenance(offset, 1, 0, true));
  }

  @Test
  void aShardWithAnUndecodableRecordIsNotKnownToBeComplete() {
    Shard read = new Shard(0, 0);
    var valid = new SimpleRecord(new RemoteLogMetadataSerde().serialize(begun(1).record()));
    read.replay(MemoryRecords.withRecords(0L, Compression.NONE, 0, valid), 1);
    assertThat(read.isOriginal()).isTrue();

    read.replay(
        MemoryRecords.withRecords(1L, Compression.NONE, 0, new SimpleRecord(new byte[1])), 2);
    assertThat(read.isOriginal()).isFalse();
    assertThat(read.skippedRecords()).isOne();
  }
}
