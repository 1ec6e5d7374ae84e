package io.millrace.log;

import static io.millrace.log.HostedWorld.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.log.compact.OnePass;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.LogFiles;
import io.millrace.log.inspect.DirectoryInspection;
import io.millrace.log.inspect.DirectoryReport;
import io.millrace.log.inspect.Finding;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalSettings;
import io.millrace.log.shutdown.Integrity;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final Path FOLDER = DATA.resolve("orders-0");
  private static final Path SEGMENT = LogFiles.file(FOLDER, 0, LogFiles.LOG);
  private static final Path JOURNAL = DATA.resolve(Journal.FILE);
  private static final int BLOCK = 4096;

  private final HostedWorld hosted = new HostedWorld();
  private long syncedBytes;

  private void produce(TopicPartition partition, int records) {
    hosted.append(partition, records);
    hosted.directories().requestFlush(partition);
    hosted.runNanos(20_000_000);
  }

  private void startWithOneBatch() {
    hosted.start();
    hosted.create(ORDERS, DATA);
    produce(ORDERS, 10);
  }

  /// 20 records are synced in the segment, and 30 more only in the journal.
  private void startWithThreeGroups() {
    hosted.start();
    hosted.create(ORDERS, DATA);
    hosted.append(ORDERS, 20);
    hosted.settle();
    syncedBytes = hosted.log(ORDERS).size();
    for (int i = 0; i < 3; i++) {
      produce(ORDERS, 10);
    }
    assertThat(hosted.log(ORDERS).recoveryPoint()).isEqualTo(20);
    assertThat(hosted.log(ORDERS).durableEnd()).isEqualTo(50);
  }

  /// The power fails, and the device has nothing of the segment that was not synced.
  private void loseTheTail() {
    hosted.powerOff();
    truncate(SEGMENT, syncedBytes);
  }

  private void truncate(Path path, long size) {
    hosted.run(() -> {
      DiskFile file = hosted.disk().open(path);
      file.truncate(size);
      file.release();
    });
  }

  private List<Path> journalFiles() {
    return hosted.disk().filesBelow(DATA).stream()
        .filter(path -> path.toString().matches(".*(journal|txnindex).*"))
        .toList();
  }

  @Test
  void oneSyncServesAllLogsThatWait() {
    startWithThreeGroups();
    List<TopicPartition> all =
        IntStream.range(0, 64).mapToObj(i -> new TopicPartition("many", i)).toList();
    for (TopicPartition partition : all) {
      hosted.create(partition, DATA);
      produce(partition, 1);
    }
    hosted.settle();
    all.forEach(partition -> hosted.append(partition, 1));
    List<Path> synced = hosted.watchSyncs();

    all.forEach(hosted.directories()::requestFlush);
    hosted.runNanos(5_000_000);

    assertThat(synced).containsExactly(JOURNAL);
    assertThat(all).allMatch(partition -> hosted.log(partition).durableEnd() == 2);
  }

  @Test
  void oneSyncServesTheFirstWritesInANewTopicAfterARollAndAfterAStart() {
    List<TopicPartition> all = createMany(500);

    assertThat(syncsOfOneRound(all)).containsExactly(JOURNAL);
    for (int rolls = 0; rolls < 2; rolls++) {
      rollAll(all);
      assertThat(syncsOfOneRound(all)).containsExactly(JOURNAL);
      hosted.runFor(2);
    }
    hosted.stop();
    hosted.start();
    assertThat(syncsOfOneRound(all)).containsExactly(JOURNAL);

    hosted.powerOff();
    hosted.start();
    all.forEach(partition -> hosted.verify(partition, 4));
  }

  @Test
  void logsThatHaveUsedUpTheirClaimsShareTheirSyncs() {
    List<TopicPartition> all = createMany(500);
    for (int claims = 0; claims < 2; claims++) {
      syncsOfOneRound(all);
      rollAll(all);
    }

    assertThat(syncsOfOneRound(all).stream().map(Path::getParent).distinct())
        .hasSizeLessThan(all.size() / 2);

    hosted.powerOff();
    hosted.start();
    all.forEach(partition -> hosted.verify(partition, 3));
  }

  private List<TopicPartition> createMany(int count) {
    List<TopicPartition> all =
        IntStream.range(0, count).mapToObj(i -> new TopicPartition("many", i)).toList();
    hosted.journal = new JournalSettings(64 * Journal.MIN_BYTES);
    hosted.disk().faults().syncsVolumeFrom(256);
    hosted.start();
    all.forEach(partition -> hosted.create(partition, DATA));
    hosted.settle();
    return all;
  }

  private void rollAll(List<TopicPartition> all) {
    hosted.run(() -> {
      for (TopicPartition partition : all) {
        hosted.log(partition).roll();
      }
    });
  }

  /// The journal has the end of one segment, and all of the next.
  private Path journalAcrossARoll() {
    startWithThreeGroups();
    hosted.append(ORDERS, 10);
    hosted.run(() -> hosted.log(ORDERS).roll());
    produce(ORDERS, 10);
    produce(ORDERS, 10);
    assertThat(hosted.log(ORDERS).recoveryPoint()).isEqualTo(20);
    assertThat(hosted.log(ORDERS).durableEnd()).isEqualTo(80);
    return LogFiles.file(FOLDER, 60, LogFiles.LOG);
  }

  @Test
  void aSegmentWhoseNameWasNotDurableIsCreatedAgain() throws IOException {
    Path next = journalAcrossARoll();
    loseTheTail();
    hosted.run(() -> hosted.disk().delete(next));

    assertThat(DirectoryInspection.of(hosted.disk(), DATA, _ -> {}).findings())
        .anyMatch(it -> it.toString().contains("is created again from the journal"));
    hosted.start();

    hosted.verify(ORDERS, 80);
    assertThat(hosted.log(ORDERS).integrity()).isEqualTo(Integrity.WHOLE);
  }

  @Test
  void theVersionKeepsRelease08AwayOnlyWhileASegmentMayNeedToBeCreated() {
    int versionAt = 11;
    startWithThreeGroups();
    assertThat(hosted.content(JOURNAL)[versionAt]).isEqualTo((byte) 1);

    hosted.run(() -> hosted.log(ORDERS).roll());
    produce(ORDERS, 10);
    assertThat(hosted.content(JOURNAL)[versionAt]).isEqualTo((byte) 2);

    hosted.runFor(61);
    assertThat(hosted.content(JOURNAL)[versionAt]).isEqualTo((byte) 1);
  }

  @Test
  void aBusyDirectorySyncsEveryTwoMillisecondsAndAnIdleOneAtOnce() {
    List<TopicPartition> all = createMany(20);
    long before = hosted.journalFigures().syncs();
    long begun = hosted.node().clock().nanos();
    for (int i = 0; i < 2_000; i++) {
      hosted.append(all.get(i % all.size()), 1);
      hosted.directories().requestFlush(all.get(i % all.size()));
      hosted.runNanos(100_000);
    }
    long intervals = (hosted.node().clock().nanos() - begun) / 2_000_000;
    assertThat(hosted.journalFigures().syncs() - before).isBetween(intervals / 2, intervals + 20);

    hosted.settle();
    hosted.append(all.getFirst(), 1);
    List<Path> synced = hosted.watchSyncs();
    hosted.directories().requestFlush(all.getFirst());
    hosted.runNanos(200_000);
    assertThat(synced).containsExactly(JOURNAL);
  }

  @Test
  void aSteadyLoadOfFullBatchesIsWrittenOnce() {
    TopicPartition bulk = createMany(1).getFirst();
    for (int i = 0; i < 1_000; i++) {
      hosted.append(bulk, 150);
      hosted.directories().requestFlush(bulk);
      hosted.runNanos(2_000_000);
    }
    hosted.runNanos(20_000_000);

    assertThat(hosted.log(bulk).durableEnd()).isEqualTo(150_000);
    assertThat(hosted.journalFigures().writtenBytes()).isLessThan(hosted.log(bulk).size() / 20);
  }

  private List<Path> syncsOfOneRound(List<TopicPartition> all) {
    all.forEach(partition -> hosted.append(partition, 1));
    List<Path> synced = hosted.watchSyncs();
    hosted.run(() -> all.forEach(hosted.directories()::requestFlush));
    hosted
        .world()
        .runUntil(
            () ->
                all.stream().map(hosted::log).allMatch(it -> it.durableEnd() == it.logEndOffset()),
            1_000_000_000L);
    List<Path> beforeTheAcknowledgements = List.copyOf(synced);
    hosted.runNanos(50_000_000);
    return beforeTheAcknowledgements;
  }

  @Test
  void aNodeWithoutSyncedTopicsHasNoJournal() {
    hosted.config =
        LogConfig.DEFAULTS.with(LogConfig.WRITE_CACHING, true).with("flush.messages", 5);
    startWithOneBatch();
    hosted.runFor(120);

    assertThat(journalFiles()).isEmpty();
  }

  @Test
  void aCleanStopLeavesOnlyKafkasFiles() {
    startWithThreeGroups();
    assertThat(journalFiles()).hasSize(5);

    hosted.stop();
    hosted.powerOff();

    assertThat(journalFiles()).isEmpty();
    hosted.start();
    hosted.verify(ORDERS, 50);
  }

  @Test
  void aStopBeforeTheReplayKeepsTheJournal() throws IOException {
    startWithThreeGroups();
    loseTheTail();

    LogDirectories.open(hosted.node(), new LogDirectoriesConfig(List.of(DATA), 1), (_, _) -> {})
        .close(-1, hosted.node().loops().getFirst(), _ -> {});
    hosted.settle();

    hosted.start();
    hosted.verify(ORDERS, 50);
  }

  @Test
  void aLargeAppendIsWrittenOnce() {
    startWithThreeGroups();

    produce(ORDERS, 1_000);

    assertThat(hosted.log(ORDERS).recoveryPoint()).isEqualTo(1_050);
    assertThat(hosted.journalFigures().syncs()).isEqualTo(3);
  }

  @Test
  void aSmallDiskDoesWithoutUntilItHasRoom() {
    hosted.disk().faults().capacity(500_000);
    startWithOneBatch();
    assertThat(hosted.log(ORDERS).durableEnd()).isEqualTo(10);
    assertThat(hosted.journalFigures().ringBytes()).isZero();

    hosted.disk().faults().capacity(1_500_000);
    hosted.runFor(61);

    assertThat(hosted.journalFigures().ringBytes()).isEqualTo(Journal.MIN_BYTES);
  }

  @Test
  void aDiskThatRefusesTheJournalsWritesHoldsNobodyUp() {
    startWithThreeGroups();
    hosted.append(ORDERS, 10);
    hosted.disk().faults().capacity(0);

    hosted.directories().requestFlush(ORDERS);
    hosted.settle();

    assertThat(hosted.log(ORDERS).recoveryPoint()).isEqualTo(60);
    hosted.disk().faults().calm();
    produce(ORDERS, 10);
    hosted.powerOff();
    hosted.start();
    hosted.verify(ORDERS, 70);
    assertThat(hosted.log(ORDERS).integrity()).isEqualTo(Integrity.WHOLE);
  }

  @Test
  void aLogThatCannotBeSyncedKeepsItsEntriesAndHoldsNobodyUp() {
    startWithThreeGroups();
    hosted.busy.add(ORDERS);
    TopicPartition other = new TopicPartition("other", 0);
    hosted.create(other, DATA);

    for (int i = 1; i <= 200; i++) {
      produce(other, 1);
      assertThat(hosted.log(other).durableEnd()).isEqualTo(i);
    }
    hosted.stop();

    loseTheTail();
    hosted.start();
    hosted.verify(ORDERS, 50);
  }

  @Test
  void nothingIsAcknowledgedAfterTheJournalsSyncHasFailed() {
    startWithThreeGroups();
    PartitionLog log = hosted.log(ORDERS);
    hosted.disk().faults().losePagesOf(JOURNAL::equals);

    produce(ORDERS, 10);
    hosted.directories().requestFlush(ORDERS);
    hosted.runFor(120);

    assertThat(log.durableEnd()).isEqualTo(50);
    assertThat(hosted.offline).containsExactly(hosted.directory(DATA));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Journal.MIN_BYTES})
  void pagesThatAFailedSyncHasLostAreWrittenAgain(int journalBytes) {
    hosted.journal = new JournalSettings(journalBytes);
    startWithOneBatch();
    produce(ORDERS, 10);
    produce(ORDERS, 10);
    hosted.disk().faults().losePagesOf(SEGMENT::equals);
    produce(ORDERS, 500);
    assertThat(hosted.offline).hasSize(1);

    hosted.kill();
    hosted.start();
    produce(ORDERS, 10);
    hosted.powerOff();

    hosted.start();
    hosted.verify(ORDERS, 540);
  }

  @Test
  void rotInTheMiddleIsDamageAndNotTheEnd() throws IOException {
    startWithThreeGroups();
    loseTheTail();
    hosted.disk().flipBit(JOURNAL, 8 * (3 * BLOCK + 200));

    hosted.start();

    PartitionLog log = hosted.log(ORDERS);
    assertThat(log.logEndOffset()).isEqualTo(50);
    assertThat(log.damage())
        .map(range -> range.firstOffset() + "-" + range.nextOffset())
        .containsExactly("30-40");
    assertThat(log.integrity()).isEqualTo(Integrity.LACKING);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, BLOCK})
  void oneHeaderIsEnough(int rotten) throws IOException {
    startWithThreeGroups();
    loseTheTail();
    hosted.disk().flipBit(JOURNAL, 8L * (rotten + 14));

    hosted.start();

    hosted.verify(ORDERS, 50);
    assertThat(hosted.log(ORDERS).integrity()).isEqualTo(Integrity.WHOLE);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 100, 3 * BLOCK + 7})
  void aJournalThatIsGoneOrShortIsALoss(int size) {
    startWithThreeGroups();
    loseTheTail();
    if (size < 0) {
      hosted.run(() -> hosted.disk().delete(JOURNAL));
    } else {
      truncate(JOURNAL, size);
    }

    hosted.start();

    assertThat(hosted.log(ORDERS).integrity()).isEqualTo(Integrity.LACKING);
  }

  @Test
  void theDoctorKnowsWhatTheJournalBringsBack() throws IOException {
    startWithThreeGroups();
    hosted.runFor(6);
    loseTheTail();

    DirectoryReport report = DirectoryInspection.of(hosted.disk(), DATA, _ -> {});

    assertThat(report.findings()).map(Finding::severity).containsExactly(Finding.Severity.NOTE);
    assertThat(report.partitions().getFirst().findings())
        .singleElement()
        .asString()
        .contains("MENDED", "offsets 20 to 49 are written again from the journal");
    assertThat(hosted.disk().size(SEGMENT)).isEqualTo(syncedBytes);

    hosted.disk().delete(JOURNAL);
    assertThat(
            DirectoryInspection.of(hosted.disk(), DATA, _ -> {}).partitions().getFirst().findings())
        .singleElement()
        .asString()
        .contains("DAMAGE", "relies on a journal");
  }

  /// The files are those of [#startWithThreeGroups] after a power failure. They are never written
  /// anew.
  @Test
  void replaysAJournalOfVersion1() throws IOException {
    Path stored = Path.of("src/test/resources/journal-1");
    hosted.disk().createDirectories(FOLDER);
    try (Stream<Path> files = Files.walk(stored)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hosted.put(DATA.resolve(stored.relativize(file)), 0, Files.readAllBytes(file));
      }
    }

    hosted.start();

    hosted.verify(ORDERS, 50);
    assertThat(hosted.log(ORDERS).integrity()).isEqualTo(Integrity.WHOLE);
  }

  @Test
  void nothingIsReplayedIntoACompactedSegment() {
    hosted.config = hosted.config.with("cleanup.policy", "compact");
    startWithThreeGroups();
    PartitionLog log = hosted.log(ORDERS);
    hosted.run(() -> {
      FlushTicket all = log.flusher().prepareFlush(true);
      all.run();
      log.flusher().completeFlush(all);
      log.roll();
    });
    hosted.append(ORDERS, 1);
    hosted.run(() -> OnePass.over(hosted.owned(ORDERS), StagedWorld.START_MS));
    byte[] compacted = hosted.content(SEGMENT);
    assertThat(hosted.values(ORDERS)).containsExactly(49L, 50L);

    hosted.kill();
    hosted.start();

    assertThat(hosted.content(SEGMENT)).isEqualTo(compacted);
  }

  /// Deletes, durably, the files with these suffixes. "empty" matches all files without content.
  private void cleanUp(String suffixes) {
    hosted.run(() -> {
      for (Path file : hosted.disk().filesBelow(DATA)) {
        if (file.toString().matches(".*(" + suffixes + ")")
            || (suffixes.contains("empty") && hosted.disk().size(file) == 0)) {
          hosted.disk().delete(file);
        }
      }
      hosted.disk().syncDirectory(FOLDER);
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deleted",
        "empty",
        "index",
        "deleted|tmp|cleaned|swap|empty|[.]index|timeindex|snapshot"
      })
  void aCleanupBeforeAndAfterAPowerFailureLosesNothing(String suffixes) {
    startWithThreeGroups();
    cleanUp(suffixes);
    produce(ORDERS, 10);
    loseTheTail();
    cleanUp(suffixes);

    hosted.start();

    hosted.verify(ORDERS, 60);
    assertThat(hosted.log(ORDERS).integrity()).isEqualTo(Integrity.WHOLE);
  }

  @Test
  void anEmptyActiveSegmentSurvivesACleanupOfEmptyFiles() {
    startWithThreeGroups();
    hosted.run(() -> hosted.log(ORDERS).roll());
    hosted.runFor(11);
    cleanUp("empty");
    produce(ORDERS, 10);
    produce(ORDERS, 10);
    hosted.powerOff();
    cleanUp("empty");

    hosted.start();

    hosted.verify(ORDERS, 70);
  }
}
