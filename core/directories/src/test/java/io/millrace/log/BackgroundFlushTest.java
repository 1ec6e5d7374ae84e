package io.millrace.log;

import static io.millrace.log.HostedWorld.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.format.OffsetCheckpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cost and the bounds of the background flush, at its default interval.
class BackgroundFlushTest {
  private static final int ROUND_SECONDS = 10;
  private static final int LOGS = 30;

  /// More than `index.interval.bytes`, so that each append changes the offset index.
  private static final int RECORDS = 50;

  private final HostedWorld on = new HostedWorld();
  private final List<TopicPartition> all =
      IntStream.range(0, LOGS).mapToObj(i -> new TopicPartition("orders", i)).toList();

  private void start() {
    on.backgroundFlushMs = ROUND_SECONDS * 1_000;
    on.start();
    all.forEach(partition -> on.create(partition, DATA));
  }

  private void write(List<TopicPartition> partitions, int seconds, int records) {
    for (int i = 0; i < seconds; i++) {
      partitions.forEach(partition -> on.append(partition, records));
      on.runFor(1);
    }
  }

  private static long ofLogs(List<Path> synced) {
    return synced.stream().filter(path -> path.toString().contains("orders")).count();
  }

  @Test
  void aWrittenLogGetsOneSyncPerRoundAndItsIndexesOnePerMinute() {
    start();
    write(all, 25, RECORDS);
    List<Path> synced = on.watchSyncs();

    write(all, 6 * ROUND_SECONDS, RECORDS);

    assertThat(ofLogs(synced)).isBetween(6L * LOGS, (6L + 2) * LOGS);
  }

  @ParameterizedTest
  @ValueSource(ints = {LOGS, Integer.MAX_VALUE})
  void theSyncsAreSpreadOverTheRound(int volumeSyncFiles) {
    on.disk().faults().syncsVolumeFrom(volumeSyncFiles);
    start();
    write(all, 25, RECORDS);

    for (int second = 0; second < ROUND_SECONDS; second++) {
      List<Path> synced = on.watchSyncs();
      write(all, 1, RECORDS);
      assertThat(synced.stream().filter(path -> path.toString().endsWith(".log")))
          .hasSize(LOGS / ROUND_SECONDS);
    }
  }

  @Test
  void aSlowDeviceGetsSyncsOfItsVolumeUntilItRecovers() {
    on.disk().faults().syncsVolumeFrom(LOGS);
    start();
    write(all, 25, RECORDS);
    on.disk().faults().syncNanos(200_000_000);
    write(all, 5, RECORDS);

    List<Path> synced = on.watchSyncs();
    write(all, 3 * ROUND_SECONDS, RECORDS);
    assertThat(ofLogs(synced)).isZero();
    assertThat(all).allMatch(partition -> on.log(partition).recoveryPoint() >= 45L * RECORDS);

    on.disk().faults().syncNanos(300_000);
    write(all, 6 * ROUND_SECONDS, RECORDS);
    assertThat(ofLogs(synced)).isGreaterThanOrEqualTo(LOGS);
  }

  @Test
  void slowSyncsDoNotLengthenTheRound() {
    start();
    write(all, 25, RECORDS);
    on.disk().faults().syncNanos(100_000_000);
    List<Path> synced = on.watchSyncs();

    write(all, 6 * ROUND_SECONDS, RECORDS);

    assertThat(synced.stream().filter(path -> path.toString().endsWith(".log")))
        .hasSizeGreaterThanOrEqualTo(6 * LOGS - LOGS / ROUND_SECONDS);
  }

  @Test
  void newLogsShareTheSyncOfTheirDirectory() {
    start();
    write(all, 1, RECORDS);
    List<Path> synced = on.watchSyncs();

    on.runFor(ROUND_SECONDS);

    // The segment, two indexes, the topic id, and the epochs and the claim, each with the folder.
    assertThat(ofLogs(synced)).isLessThanOrEqualTo(8L * LOGS);
    assertThat(synced).filteredOn(DATA::equals).hasSizeLessThan(10);
    on.powerOff();
    on.start();
    all.forEach(partition -> on.verify(partition, RECORDS));
  }

  @Test
  void logsThatAreNoLongerWrittenAreCheckpointedAndThenCostNoSync() {
    start();
    write(all, 25, RECORDS);
    on.runFor(8 * ROUND_SECONDS);
    List<Path> synced = on.watchSyncs();

    on.runFor(12 * ROUND_SECONDS);

    // Only the write of each minute that would show a failed disk: a file and its directory.
    assertThat(synced)
        .map(Path::toString)
        .allMatch(path -> path.matches("/(data|more)(/replication-offset-checkpoint.tmp)?"))
        .hasSize(2 * 2 * 2);
    assertThat(checkpoint().values()).hasSize(LOGS).containsOnly(25L * RECORDS);
  }

  /// The number of written logs changes, so that the flush changes between all its modes.
  @ParameterizedTest
  @ValueSource(ints = {27, 46, 68, 99})
  void aPowerFailureLosesAtMostOneRound(int failureSecond) {
    on.disk().faults().syncsVolumeFrom(3 * LOGS / ROUND_SECONDS);
    start();
    List<List<Long>> ends = new ArrayList<>();
    int[] writtenLogs = {20, 20, LOGS, LOGS, 20, 20, 3, 3, 20, 20};
    for (int second = 0; second < failureSecond; second++) {
      write(all.subList(0, writtenLogs[second / ROUND_SECONDS]), 1, 1);
      ends.add(all.stream().map(partition -> on.log(partition).logEndOffset()).toList());
      for (int i = 0; i < LOGS && second >= ROUND_SECONDS; i++) {
        assertThat(on.log(all.get(i)).recoveryPoint())
            .isGreaterThanOrEqualTo(ends.get(second - ROUND_SECONDS).get(i));
      }
    }

    on.powerOff();
    on.start();

    for (TopicPartition partition : all) {
      long end = on.log(partition).logEndOffset();
      assertThat(end)
          .isGreaterThanOrEqualTo(
              ends.get(failureSecond - 1 - ROUND_SECONDS).get(partition.partition()));
      on.verify(partition, end);
    }
  }

  /// Recovery reads from the checkpoint on. Each of these logs exceeds its share in one round.
  @Test
  void theFullFlushOfALargeLogIsNotDeferred() {
    start();
    write(all, 25, 1);
    List<TopicPartition> large = all.subList(0, 2);

    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 3; i++) {
        large.forEach(partition -> on.append(partition, 4_000));
      }
      write(all, ROUND_SECONDS, 1);
      for (TopicPartition partition : large) {
        assertThat(on.log(partition).flusher().bytesSinceFullFlush()).isLessThan(10_000);
      }
    }
  }

  private Map<TopicPartition, Long> checkpoint() {
    Map<TopicPartition, Long> points = new HashMap<>();
    on.run(() ->
        points.putAll(
            OffsetCheckpoint.read(on.disk(), DATA.resolve(OffsetCheckpoint.RECOVERY_POINTS))));
    return points;
  }
}
