package io.millrace.tiering.lead;

import static io.millrace.tiering.lead.Garbage.Verdict.DELETE;
import static io.millrace.tiering.lead.Garbage.Verdict.DISCARD;
import static io.millrace.tiering.lead.Garbage.Verdict.FORGET;
import static io.millrace.tiering.lead.Garbage.Verdict.KEEP;
import static io.millrace.tiering.lead.Garbage.Verdict.REINSTATE;
import static io.millrace.tiering.lead.Garbage.Verdict.RETIRE;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.COPY_SEGMENT_STARTED;
import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.DELETE_SEGMENT_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.lead.Garbage.Stop;
import io.millrace.tiering.lead.Garbage.Verdict;
import io.millrace.tiering.store.StoreMetadata.StoredObject;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The log starts at offset 100, and is served below 200. Retirements before time 50 have expired.
class GarbageTest {
  private static final long NOT_RETIRED = -1;

  private final List<RemoteSegment> segments = new ArrayList<>();
  private final Set<Uuid> inUse = new HashSet<>();
  private final Set<Stop> stops = EnumSet.noneOf(Stop.class);
  private Garbage.Listing listing = Garbage.Listing.NONE;
  private boolean trashEnabled = true;
  private boolean dropsAll;
  private boolean deletable = true;
  private long erasedBelow;
  private long localFrom = Long.MAX_VALUE;

  @Test
  void segmentsBelowTheStartWaitForTheTrash() {
    retired(0, 10, 49);
    retired(10, 20, 50);
    live(20, 100);
    inUse.add(live(100, 200));
    assertThat(verdicts()).containsExactly(DISCARD, KEEP, RETIRE, KEEP);
  }

  @Test
  void anErasureEndsTheWaitOfWholeSegments() {
    retired(0, 10, 60);
    live(10, 20);
    retired(20, 30, 60);
    erasedBelow = 29;
    assertThat(verdicts()).containsExactly(DISCARD, DISCARD, KEEP);
  }

  @Test
  void withoutATrashOnlyTheSegmentsBehindAnEarlierEntryWait() {
    trashEnabled = false;
    live(0, 10);
    retired(10, 20, 60);
    live(20, 30);
    assertThat(verdicts()).containsExactly(DISCARD, KEEP, KEEP);
  }

  @Test
  void theLocalTrashOnlyDelaysADiscard() {
    trashEnabled = false;
    erasedBelow = 20;
    localFrom = 10;
    live(0, 10);
    live(10, 20);
    retired(20, 30, 0);
    live(30, 40);
    live(100, 110);
    assertThat(verdicts()).containsExactly(DISCARD, KEEP, KEEP, RETIRE, KEEP);
  }

  @Test
  void aSpareCopyWaitsOnlyIfItHasRemovedRecords() {
    live(90, 110);
    live(100, 200);
    live(150, 201);
    assertThat(verdicts()).containsExactly(RETIRE, DISCARD, KEEP);
  }

  @Test
  void aSegmentThatServesAgainLosesItsRetirement() {
    inUse.add(retired(100, 200, 0));
    assertThat(verdicts()).containsExactly(REINSTATE);
  }

  @Test
  void anUploadIsDiscardedUnlessItIsUnderWay() {
    add(200, 210, COPY_SEGMENT_STARTED, NOT_RETIRED);
    inUse.add(add(200, 210, COPY_SEGMENT_STARTED, NOT_RETIRED));
    assertThat(verdicts()).containsExactly(DISCARD, KEEP);
  }

  @Test
  void aDiscardedSegmentWaitsForReadersAndTheManifest() {
    add(0, 10, DELETE_SEGMENT_STARTED, NOT_RETIRED);
    assertThat(verdicts()).containsExactly(DELETE);
    deletable = false;
    assertThat(verdicts()).containsExactly(KEEP);
  }

  @Test
  void disablingTieringBypassesTheTrash() {
    dropsAll = true;
    retired(0, 10, 60);
    inUse.add(live(100, 200));
    assertThat(verdicts()).containsExactly(DISCARD, DISCARD);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNCONFIRMED_RESTORE", "DEPOSED", "GAP", "UNSETTLED_START"})
  void theseStopsKeepLiveSegments(Stop stop) {
    retired(0, 10, 0);
    dropsAll = true;
    stops.add(stop);
    assertThat(find().isEmpty()).isTrue();
  }

  @Test
  void anOrphanIsUnreferencedInTwoListings() {
    var inCatalog = new StoredObject("a", add(200, 210, COPY_SEGMENT_STARTED, NOT_RETIRED), 200);
    var inManifest = new StoredObject("b", new Uuid(9, 1), 100);
    var old = new StoredObject("c", new Uuid(9, 2), 100);
    var recent = new StoredObject("d", new Uuid(9, 3), 100);
    listing =
        new Garbage.Listing(
            List.of(inCatalog, inManifest, old, recent),
            Set.of(inManifest.segmentId()),
            Set.of(inCatalog, inManifest, old));

    assertThat(find().unreferenced()).containsExactly(old, recent);
    assertThat(find().orphans()).containsExactly(old);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNCONFIRMED_RESTORE", "DEPOSED", "GAP", "UNUSABLE_MANIFEST"})
  void theseStopsKeepOrphansAndRestartTheirWait(Stop stop) {
    listTwice(new StoredObject("a", new Uuid(9, 1), 0));
    stops.add(stop);
    assertThat(find().orphans()).isEmpty();
    assertThat(find().unreferenced()).isEmpty();
  }

  @Test
  void aLostHistoryStaysFromTheLogStartOn() {
    var below = new StoredObject("a", new Uuid(9, 1), 99);
    listTwice(below, new StoredObject("b", new Uuid(9, 2), 100));
    stops.add(Stop.DIVERGED);
    assertThat(find().orphans()).containsExactly(below);
  }

  @Test
  void aDeletedPartitionGoesAfterTheTrashAndItsDiscards() {
    live(0, 10);
    assertThat(findDeleted(true).isEmpty()).isTrue();
    assertThat(findDeleted(false).with(DISCARD)).isEqualTo(segments);
    assertThat(findDeleted(false).wholePartition()).isFalse();

    segments.clear();
    add(0, 10, DELETE_SEGMENT_STARTED, NOT_RETIRED);
    assertThat(findDeleted(false).with(DELETE)).isEqualTo(segments);
    assertThat(findDeleted(false).wholePartition()).isTrue();
  }

  @Test
  void anotherOwnersSegmentsOnlyLeaveTheCatalog() {
    add(0, 10, DELETE_SEGMENT_STARTED, NOT_RETIRED);
    stops.add(Stop.FOREIGN_OWNER);
    assertThat(findDeleted(true).segments()).containsOnlyKeys(FORGET);
    assertThat(findDeleted(false).wholePartition()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNCONFIRMED_RESTORE", "UNPROVEN_DELETION"})
  void theseStopsKeepADeletedPartition(Stop stop) {
    stops.add(stop);
    assertThat(findDeleted(false).isEmpty()).isTrue();
  }

  private void listTwice(StoredObject... objects) {
    listing = new Garbage.Listing(List.of(objects), Set.of(), Set.of(objects));
  }

  private Garbage findDeleted(boolean inTrash) {
    return Garbage.find(new Garbage.Deleted(segments, stops, inTrash));
  }

  private Garbage find() {
    return Garbage.find(
        new Garbage.Live(
            segments,
            stops,
            new Garbage.Log(100, 200, inUse, dropsAll, _ -> deletable),
            new Garbage.Trash(trashEnabled, 50, erasedBelow, localFrom),
            listing));
  }

  private List<Verdict> verdicts() {
    Garbage garbage = find();
    return segments.stream()
        .flatMap(it -> Stream.of(Verdict.values()).filter(v -> garbage.with(v).contains(it)))
        .toList();
  }

  private Uuid live(long start, long end) {
    return add(start, end, COPY_SEGMENT_FINISHED, NOT_RETIRED);
  }

  private Uuid retired(long start, long end, long timeMs) {
    return add(start, end, COPY_SEGMENT_FINISHED, timeMs);
  }

  private Uuid add(long start, long end, RemoteLogSegmentState state, long retiredMs) {
    segments.add(
        new RemoteSegment(
            new TopicIdPartition(new Uuid(1, 2), 0, "orders"),
            1,
            segments.size(),
            start,
            end,
            1,
            0,
            0,
            new long[0],
            false,
            null,
            null,
            state,
            retiredMs != NOT_RETIRED,
            1,
            retiredMs,
            0));
    return segments.getLast().id();
  }
}
