package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.shutdown.LastStop;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A start writes transaction indexes again, from its last producer snapshot on.
class AbortedAfterCrashesTest {

  private static final Path DIR = Path.of("/orders-0");

  @Test
  void anEntryThatAStartHasWrittenBelowTheRecoveryPointSurvivesTheNextPowerFailure()
      throws IOException {
    for (int seed = 0; seed < 30; seed++) {
      VirtualWorld world = VirtualWorld.builder(seed).epochMs(StagedWorld.START_MS).build();
      VirtualNode node = world.node("broker");
      PartitionLog log = open(node, 0);
      append(log, Batches.batch().by(7, 0, 0).transactional().of(1));
      append(log, Batches.marker(7, 0, false, 0));
      goOnInNewSegment(log);
      node.disk().delete(LogFiles.file(DIR, 2, LogFiles.SNAPSHOT));
      node.disk().delete(LogFiles.file(DIR, 0, LogFiles.TRANSACTION_INDEX));
      node.disk().syncDirectory(DIR);

      for (int start = 0; start < 2; start++) {
        node.powerOff();
        node = world.node("broker");
        log = open(node, log.checkpointOffset());
        goOnInNewSegment(log);
      }

      assertThat(log.abortedTransactions(0, 2)).containsExactly(new AbortedTransaction(7, 0, 1, 2));
    }
  }

  private static PartitionLog open(VirtualNode node, long recoveryPoint) throws IOException {
    return PartitionLog.open(
        new LogEnvironment(node, LogReports.NONE),
        DIR,
        LogConfig.DEFAULTS,
        new LogOpenState(0, recoveryPoint, LastStop.UNKNOWN, Uuid.ZERO_UUID));
  }

  private static void goOnInNewSegment(PartitionLog log) throws IOException {
    log.roll();
    append(log, Batches.batch().of(1));
    FlushTicket flush = log.flusher().prepareFlush(true);
    flush.run();
    log.flusher().completeFlush(flush);
  }

  private static void append(PartitionLog log, ByteBuffer batch) {
    BatchHeader.setBaseOffset(batch, 0, log.logEndOffset());
    BatchHeader.setLeaderEpoch(batch, 0, 0);
    assertThat(log.appendAsFollower(batch, 0, batch.limit(), 0))
        .isInstanceOf(AppendOutcome.Appended.class);
  }
}
