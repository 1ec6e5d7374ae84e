package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.tier.LogPrefix;
import io.millrace.log.tier.SealedSegment;
import io.millrace.log.tier.SegmentExport;
import io.millrace.virtual.Crash;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A log whose start lies before its first segment.
class TieredLogTest {

  @TempDir Path temp;
  private LogFixture on;

  /// Three sealed segments of ten records, each in an epoch of its own, by one producer.
  @BeforeEach
  void write() throws IOException {
    on = new LogFixture(temp).with("remote.storage.enable", true).with("local.retention.bytes", 1);
    for (int segment = 0; segment < 3; segment++) {
      on.leaderEpoch = segment;
      on.appended(Batches.batch().by(7, 0, 10 * segment).of(10));
      on.log().roll();
    }
    on.appended(Batches.batch().of(1));
  }

  @AfterEach
  void close() {
    on.close();
  }

  private long localStartAfterRetention(long copiedBelow) throws IOException {
    on.log().tierable().onCopied(copiedBelow, 0);
    on.log().retention(StagedWorld.START_MS, on.log().logEndOffset()).apply();
    return on.log().localStartOffset();
  }

  private PartitionLog offloaded() throws IOException {
    on.flush(true);
    assertThat(localStartAfterRetention(30)).isEqualTo(30);
    return on.log();
  }

  @Test
  void onlyWholeCopiedSegmentsLeaveTheDiskAndTheStartStays() throws IOException {
    on.flush(true);

    assertThat(localStartAfterRetention(0)).isZero();
    assertThat(localStartAfterRetention(25)).isEqualTo(20);
    assertThat(on.log().logStartOffset()).isZero();
    assertThat(((LogRead.Refused) on.log().read(19, 100, 31, true)).error())
        .isEqualTo(Errors.OFFSET_MOVED_TO_TIERED_STORAGE);
  }

  @Test
  void aSegmentStaysUntilItsEpochsAndProducersAreDurable() throws IOException {
    assertThat(localStartAfterRetention(30)).isZero();
  }

  @Test
  void aCrashBeforeAnyCheckpointKeepsStartEpochsAndProducers() throws IOException {
    offloaded().abandon();

    assertKnowsThePrefix(on.open(LogOpenState.unknown(Uuid.ZERO_UUID)));
  }

  @Test
  void producersOutliveRotInTheSnapshotAtTheLocalStart() throws IOException {
    offloaded().abandon();
    Files.write(LogFiles.file(on.dir, 30, LogFiles.SNAPSHOT), new byte[64]);

    assertKnowsThePrefix(on.open(LogOpenState.unknown(Uuid.ZERO_UUID)));
  }

  @Test
  void aNewSpareAsksForAFlush() throws IOException {
    assertThat(offloaded().flusher().fullFlushDue()).isTrue();
    on.flush(true);
    assertThat(on.log().flusher().fullFlushDue()).isFalse();
  }

  @Test
  void aStartRenewsASpareThatAPowerFailureHasEmptied() throws IOException {
    offloaded().abandon();
    Files.write(LogFiles.file(on.dir, 30, LogFiles.SPARE_SNAPSHOT), new byte[0]);
    on.open(LogOpenState.unknown(Uuid.ZERO_UUID)).abandon();
    Files.write(LogFiles.file(on.dir, 30, LogFiles.SNAPSHOT), new byte[64]);

    assertKnowsThePrefix(on.open(LogOpenState.unknown(Uuid.ZERO_UUID)));
  }

  @Test
  void theLocalStartNeverMovesToADamagedSnapshotAndLeavesNoSpareBehind() throws IOException {
    on.flush(true);
    Files.write(LogFiles.file(on.dir, 20, LogFiles.SNAPSHOT), new byte[64]);

    assertThat(localStartAfterRetention(20)).isEqualTo(10);
    assertThat(localStartAfterRetention(30)).isEqualTo(30);
    assertThat(LogFiles.file(on.dir, 10, LogFiles.SPARE_SNAPSHOT)).doesNotExist();
  }

  @Test
  void aStartFinishesALocalRetentionThatACrashCutShort() throws IOException {
    offloaded().abandon();
    Files.move(
        LogFiles.file(on.dir, 20, LogFiles.LOG + LogFiles.DELETED),
        LogFiles.file(on.dir, 20, LogFiles.LOG));

    assertKnowsThePrefix(on.open(LogOpenState.unknown(Uuid.ZERO_UUID)));
  }

  @Test
  void anActiveSegmentBeyondTheLocalRetentionIsSealedToBeCopied() throws IOException {
    on.with("local.retention.ms", 1_000).log().retention(StagedWorld.START_MS + 60_000, 31).apply();

    assertThat(on.log().tierable().sealed(0, 31))
        .extracting(SealedSegment::endOffset)
        .containsExactly(10L, 20L, 30L, 31L);
  }

  @Test
  void aFutureTimestampKeepsNoCopiedSegmentOnTheDisk() throws IOException {
    on.with("local.retention.bytes", -2).with("local.retention.ms", 1_000);
    on.with("message.timestamp.after.max.ms", Long.MAX_VALUE);
    long laterMs = StagedWorld.START_MS + 60_000;
    on.appended(Batches.batch().at(laterMs + 86_400_000).of(1));
    on.log().roll();
    on.flush(true);
    on.log().tierable().onCopied(32, 0);
    try (var files = Files.list(on.dir)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(StagedWorld.START_MS));
      }
    }

    on.log().retention(laterMs, 32).apply();

    assertThat(on.log().localStartOffset()).isEqualTo(32);
    assertThat(on.log().logStartOffset()).isZero();
  }

  @Test
  void aLogThatIsNoLongerTieredBeginsWithItsFirstSegment() throws IOException {
    offloaded();

    on.with("remote.storage.enable", false).log().retention(StagedWorld.START_MS, 31).apply();

    assertThat(on.log().logStartOffset()).isEqualTo(30);
  }

  @Test
  void aCutIntoRemoteOffsetsEmptiesTheLogAndKeepsItsStart() throws IOException {
    assertThat(offloaded().truncateTo(15)).isZero();
    assertThat(on.log().logStartOffset()).isZero();
  }

  @Test
  void aDamagedSnapshotIsMadeAnewForTheCopy() throws IOException {
    on.flush(true);
    Path snapshot = LogFiles.file(on.dir, 20, LogFiles.SNAPSHOT);
    byte[] sound = Files.readAllBytes(snapshot);
    Files.write(snapshot, new byte[sound.length]);

    SegmentExport export =
        Objects.requireNonNull(
            on.log().tierable().export(on.log().tierable().sealed(10, 20).getFirst()));
    export.batches().release();

    assertThat(export.producers().snapshot()).isEqualTo(sound);
  }

  @Test
  void aPowerFailureLeavesANewReplicaEmptyOrWithTheWholePrefix() throws IOException {
    LogPrefix prefix = Objects.requireNonNull(offloaded().tierable().prefix());
    Set<Long> ends = new TreeSet<>();
    for (int seed = 0; seed < 400; seed++) {
      VirtualWorld world = VirtualWorld.builder(seed).epochMs(StagedWorld.START_MS).build();
      VirtualNode node = world.node("follower");
      beginBehindAndCrash(node, prefix, 1 + seed % 80);

      PartitionLog found = open(world.node("follower"));
      ends.add(found.logEndOffset());
      if (found.logEndOffset() > 0) {
        assertKnowsThePrefix(found);
      } else {
        assertThat(found.producers().count() + found.epochs().size()).isZero();
      }
    }
    assertThat(ends).containsExactly(0L, 30L);
  }

  @Test
  void aLogThatACrashLeftEmptyAboveZeroStillNeedsItsPrefix() throws IOException {
    offloaded().incrementLogStartOffset(5);
    LogPrefix prefix = Objects.requireNonNull(on.log().tierable().prefix());
    Set<Long> ends = new TreeSet<>();
    for (int seed = 0; seed < 160; seed++) {
      VirtualWorld world = VirtualWorld.builder(seed).epochMs(StagedWorld.START_MS).build();
      VirtualNode node = world.node("leader");
      beginBehindAndCrash(node, prefix, 1 + seed % 80);
      PartitionLog found = open(world.node("leader"));
      ends.add(found.logEndOffset());
      assertThat(found.tierable().mayNeedPrefix()).isEqualTo(found.logEndOffset() < 30);
      assertThat(prefix.forLog(found.logStartOffset(), found.logEndOffset())).isEqualTo(prefix);
    }
    assertThat(ends).containsExactly(0L, 5L, 30L);
  }

  @Test
  void aPrefixIsIncompleteUntilItsOpenTransactionsHaveMarkers() throws IOException {
    MemoryRecords open =
        MemoryRecords.withTransactionalRecords(
            31, Compression.NONE, 8, (short) 0, 0, 2, new SimpleRecord(new byte[1]));
    on.log().appendAsFollower(open.buffer(), 0, open.sizeInBytes(), 2);
    on.log().roll();
    on.flush(true);
    byte[] producers = Files.readAllBytes(LogFiles.file(on.dir, 32, LogFiles.SNAPSHOT));
    on.log()
        .tierable()
        .beginBehind(new LogPrefix(0, 32, EpochFile.content(on.log().epochs(), 32), producers));
    assertThat(on.log().tierable().mayNeedPrefix()).isTrue();
  }

  @Test
  void aPrefixNeverLowersTheStartOrEndOfALog() throws IOException {
    LogPrefix prefix = Objects.requireNonNull(offloaded().tierable().prefix());
    assertThat(prefix.forLog(12, 12).logStartOffset()).isEqualTo(12);
    assertThat(prefix.forLog(30, 30)).isNull();
    assertThat(prefix.forLog(0, 31)).isNull();
  }

  @Test
  void aNewReplicaOutlivesAPowerFailureAndThenADamagedSnapshot() throws IOException {
    LogPrefix prefix = Objects.requireNonNull(offloaded().tierable().prefix());
    for (int seed = 0; seed < 20; seed++) {
      VirtualWorld world = VirtualWorld.builder(seed).epochMs(StagedWorld.START_MS).build();
      VirtualNode node = world.node("follower");
      PartitionLog log = open(node);
      node.disk().syncDirectory(Path.of("/"));
      log.tierable().beginBehind(prefix);

      node.powerOff();
      VirtualNode again = world.node("follower");
      again.disk().flipBit(LogFiles.file(log.dir(), 30, LogFiles.SNAPSHOT), 150);

      assertKnowsThePrefix(open(again));
    }
  }

  @Test
  void aFullDiskLosesSegmentsOneByOneAndNoPowerFailureTakesTheProducers() throws IOException {
    Set<Long> starts = new TreeSet<>();
    for (int seed = 0; seed < 200; seed++) {
      VirtualWorld world = VirtualWorld.builder(seed).epochMs(StagedWorld.START_MS).build();
      VirtualNode node = world.node("broker");
      PartitionLog log = open(node);
      for (int producer = 0; producer < 4; producer++) {
        ByteBuffer batch = Batches.batch().by(producer, 0, 0).of(10);
        BatchHeader.setBaseOffset(batch, 0, log.logEndOffset());
        BatchHeader.setLeaderEpoch(batch, 0, 0);
        log.appendAsFollower(batch, 0, batch.limit(), 0);
        log.roll();
      }
      for (int round = 0; round <= seed % 3; round++) {
        FlushTicket flush = log.flusher().prepareFlush(true);
        flush.run();
        log.flusher().completeFlush(flush);
        node.disk().faults().capacity(0);
        log.tierable().onCopied(30, 0);
        log.retention(StagedWorld.START_MS, 30).apply();
        log.retention(StagedWorld.START_MS, 30).apply();
        assertThat(log.localStartOffset()).isEqualTo(10L * (round + 1));
      }
      node.disk().faults().capacity(Long.MAX_VALUE);
      node.powerOff();

      PartitionLog found = open(world.node("broker"));
      starts.add(found.localStartOffset());
      assertThat(found.producers().count()).as("seed %s", seed).isEqualTo(4);
    }
    assertThat(starts).containsExactly(0L, 10L, 20L, 30L);
  }

  private void beginBehindAndCrash(VirtualNode node, LogPrefix prefix, int diskCalls)
      throws IOException {
    PartitionLog empty = open(node);
    node.disk().syncDirectory(Path.of("/"));
    node.disk().faults().crashAfter(diskCalls, Crash.POWER);
    try {
      empty.tierable().beginBehind(prefix);
      node.disk().faults().calm();
      node.powerOff();
    } catch (Error crash) {
      assertThat(node.alive()).as("%s", crash).isFalse();
    }
  }

  private PartitionLog open(VirtualNode node) throws IOException {
    return PartitionLog.open(
        new LogEnvironment(node, LogReports.NONE),
        Path.of("/orders-0"),
        on.config,
        LogOpenState.unknown(Uuid.ZERO_UUID));
  }

  private static void assertKnowsThePrefix(PartitionLog log) {
    assertThat(log.logStartOffset()).isZero();
    assertThat(log.localStartOffset()).isEqualTo(30);
    assertThat(log.epochs().epochForOffset(15)).isEqualTo(1);
    assertThat(log.producers().activeProducers())
        .extracting(ActiveProducer::lastSequence)
        .containsExactly(29);
  }
}
