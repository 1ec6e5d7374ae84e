package io.millrace.log;

import static io.millrace.log.HostedWorld.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.LogFiles;
import io.millrace.log.shutdown.CleanShutdown;
import io.millrace.virtual.Crash;
import io.millrace.virtual.DiskFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class VolumeFlushTest {

  private static final List<TopicPartition> ALL =
      IntStream.range(0, 4).mapToObj(i -> new TopicPartition("orders", i)).toList();

  /// A second before the background flush.
  private static HostedWorld written(long seed) {
    HostedWorld hosted = new HostedWorld(seed);
    hosted.disk().faults().syncsVolumeFrom(ALL.size());
    hosted.start();
    for (TopicPartition partition : ALL) {
      hosted.create(partition, DATA);
    }
    hosted.settle();
    for (TopicPartition partition : ALL) {
      hosted.append(partition, 50);
      hosted.append(partition, 50);
    }
    hosted.runFor(57);
    return hosted;
  }

  @Test
  void manyLogsAreFlushedWithoutASyncOfTheirOwn() {
    HostedWorld hosted = written(1);
    List<Path> synced = hosted.watchSyncs();

    hosted.runFor(2);

    assertThat(synced).noneMatch(path -> path.toString().contains("orders"));
    assertThat(ALL).noneMatch(partition -> hosted.log(partition).flusher().needsFullFlush());
  }

  @Test
  void aStopStoresNewEpochsWithoutASyncForEachLog() {
    HostedWorld hosted = written(1);
    List<PartitionLog> logs = ALL.stream().map(hosted::log).toList();
    List<Path> synced = hosted.watchSyncs();

    hosted.stop();
    hosted.powerOff();

    assertThat(synced).noneMatch(path -> path.toString().contains("orders"));
    for (PartitionLog log : logs) {
      assertThat(hosted.content(log.dir().resolve(LogFiles.LEADER_EPOCHS)))
          .isEqualTo(EpochFile.content(log.epochs(), 100));
    }
  }

  @Test
  void whatItPromisesSurvivesAPowerFailureAtEveryStep() {
    boolean crashed = true;
    for (int operation = 1; crashed; operation++) {
      HostedWorld hosted = written(operation);
      List<PartitionLog> before = ALL.stream().map(hosted::log).toList();
      crashed = hosted.crashes(operation, Crash.POWER, () -> hosted.runFor(2));
      hosted.powerOff();
      hosted.start();

      for (TopicPartition partition : ALL) {
        PartitionLog log = before.get(partition.partition());
        if (log.checkpointOffset() > 0 || !crashed) {
          hosted.verify(partition, 100);
          assertThat(hosted.content(log.dir().resolve(LogFiles.LEADER_EPOCHS)))
              .isEqualTo(EpochFile.content(log.epochs(), 100));
        }
      }
    }
  }

  @Test
  void aFailureOfTheVolumeIsLeftToTheSyncsOfSingleFiles() {
    HostedWorld hosted = written(1);
    PartitionLog log = hosted.log(ALL.getFirst());
    hosted.disk().faults().errors(DiskFaults.Operation.SYNC, 1);

    hosted.runFor(2);

    assertThat(log.recoveryPoint()).isZero();
    assertThat(hosted.offline).contains(hosted.directory(DATA));
  }

  @Test
  void manyLogsAreClosedWithoutASyncOfTheirOwn() {
    HostedWorld hosted = written(1);
    hosted.runFor(2);
    ALL.forEach(partition -> hosted.append(partition, 50));
    List<Path> synced = hosted.watchSyncs();

    hosted.stop();

    assertThat(synced).noneMatch(path -> path.toString().contains("orders"));
    hosted.powerOff();
    hosted.start();
    ALL.forEach(partition -> hosted.verify(partition, 150));
  }

  @Test
  void aStopCountsAsCleanOnlyWhenAllIsDurable() {
    boolean crashed = true;
    for (int operation = 1; crashed; operation++) {
      HostedWorld hosted = written(operation);
      crashed = hosted.crashes(operation, Crash.POWER, hosted::stop);
      hosted.powerOff();
      boolean clean = CleanShutdown.isMarked(hosted.disk(), DATA);
      hosted.start();

      assertThat(clean || crashed).isTrue();
      if (clean) {
        ALL.forEach(partition -> hosted.verify(partition, 100));
      }
    }
  }

  @Test
  void aStopWhoseVolumeFailsPromisesNothing() {
    HostedWorld hosted = written(1);
    hosted.runFor(2);
    ALL.forEach(partition -> hosted.append(partition, 50));
    List<PartitionLog> logs = ALL.stream().map(hosted::log).toList();
    hosted.disk().faults().errors(DiskFaults.Operation.SYNC, 1);

    hosted.stop();

    assertThat(logs).extracting(PartitionLog::recoveryPoint).containsOnly(100L);
    assertThat(CleanShutdown.isMarked(hosted.disk(), DATA)).isFalse();
  }

  @Test
  void aTruncationOrAnotherFullFlushOvertakesIt() throws IOException {
    PartitionLog log = written(1).log(ALL.getFirst());
    VolumeFlush first = log.flusher().prepareVolumeFlush(true, null);
    log.truncateTo(50);
    assertThat(first.isCurrent()).isFalse();

    VolumeFlush second = log.flusher().prepareVolumeFlush(true, null);
    assertThat(second.isCurrent()).isTrue();
    log.flusher().prepareFlush(true).run();
    assertThat(second.isCurrent()).isFalse();
  }
}
