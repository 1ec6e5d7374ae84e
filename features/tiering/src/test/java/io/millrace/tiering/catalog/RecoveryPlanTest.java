package io.millrace.tiering.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.epoch.LeaderEpochs;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {

  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");

  private final PartitionSegments catalog = new PartitionSegments(ORDERS);
  private long next;
  private int broker;
  private final LeaderEpochs epochs = new LeaderEpochs();

  private RecoveryPlan plan(List<RemoteLogSegmentMetadata> listed) {
    return new RecoveryPlan(catalog, listed, epochs);
  }

  private RemoteLogSegmentMetadata segment(long first, long last) {
    return segment(first, last, Map.of(0, first));
  }

  private RemoteLogSegmentMetadata segment(long first, long last, Map<Integer, Long> epochs) {
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(ORDERS, new Uuid(9, ++next)),
        first,
        last,
        0,
        broker,
        next,
        100,
        epochs,
        true);
  }

  private RemoteLogSegmentMetadata replay(RemoteLogSegmentMetadata segment, int records) {
    Change.announcing(segment)
        .subList(0, records)
        .forEach(change -> catalog.replay(change, SegmentRecords.Writer.UNKNOWN, ++next));
    return segment;
  }

  private RemoteLogSegmentMetadata live(long first, long last) {
    return replay(segment(first, last), 2);
  }

  private RemoteLogSegmentMetadata uncommitted(long first, long last) {
    return replay(segment(first, last), 1);
  }

  @Test
  void aListedSegmentIsLostIfItsStartOrItsCommitIs() {
    var listed = List.of(live(0, 9), uncommitted(10, 19), segment(20, 29));
    assertThat(plan(listed).lost()).isEqualTo(listed.subList(1, 3));
  }

  @Test
  void afterARestoreNoLostSegmentPassesForACopyOfLocalRecords() {
    var listed = List.of(segment(0, 9), segment(10, 29, Map.of(1, 10L, 2, 20L)), segment(30, 39));

    assertThat(plan(listed).limitedTo(listed, 0, 20))
        .<Map<Integer, Long>>map(RemoteLogSegmentMetadata::segmentLeaderEpochs)
        .containsExactly(Map.of(0, 0L), Map.of(1, 10L, ~2, 20L));
  }

  @Test
  void aPartlyUndoneSegmentDoesNotHideThePendingCopiesOfNewRecords() {
    epochs.assign(0, 0);
    epochs.assign(1, 10);
    var pending = List.of(segment(10, 19, Map.of(1, 10L)));

    assertThat(plan(List.of(live(0, 29))).continuation(pending, 0, 20)).isEqualTo(pending);
  }

  @Test
  void aCatalogFromBeforeACompactionGivesWayToTheManifest() {
    live(0, 9);
    live(10, 19);
    live(20, 29);
    RecoveryPlan plan = plan(List.of(segment(5, 14), segment(15, 24)));
    assertThat(plan.outdated(plan.lost(), List.of(), 5))
        .extracting(RemoteLogSegmentMetadata::startOffset)
        .containsExactly(0L, 10L);
  }

  @Test
  void pendingCopiesFillOnlyOffsetsThatHaveLeftTheDisk() {
    RecoveryPlan plan = plan(List.of(live(0, 9)));
    var abandoned = segment(10, 19);
    var repeated = segment(10, 19);
    var last = uncommitted(20, 29);
    var pending = List.of(segment(0, 9), abandoned, repeated, last);

    assertThat(plan.continuation(pending, 0, 10)).isEmpty();
    assertThat(plan.continuation(pending, 0, 25)).containsExactly(repeated, last);
    assertThat(plan.continuation(pending, 0, Long.MAX_VALUE)).containsExactly(repeated);
  }

  @Test
  void anUploadOfAWholeLogIsNotJoinedToAnotherReplicasSegments() {
    var listed = List.of(segment(0, 9), segment(10, 24));
    broker = 2;
    var pending = List.of(segment(0, 19), live(20, 29));
    RecoveryPlan plan = plan(listed);

    assertThat(plan.continuation(pending, 0, 0)).isEqualTo(pending);
    assertThat(plan.replacedBy(pending, 0)).isEqualTo(listed);
  }

  @Test
  void aBatchThatWasDecidedOnLostRecordsDoesNotCount() {
    catalog.replay(new Change(segment(0, 9), null), new SegmentRecords.Writer(500, 0, 0), 3);
    assertThat(catalog.all()).isEmpty();
  }
}
