package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogEnvironment;
import io.millrace.log.LogReports;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A crash may bring the old log back until its folder is gone.
class LogSwapTest {

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  @Test
  void nothingIsAcknowledgedThatOnlyTheNewDirectoryHas() throws IOException {
    TwoDirectories broker = TwoDirectories.start(world);
    Partition partition = broker.partition();
    assertThat(append(partition).awaitOffset()).isEqualTo(AppendResult.ACKED);
    LogDirectory target =
        Objects.requireNonNull(
            broker.directories.directory(TwoDirectories.idOf(TwoDirectories.SECOND)));
    HostedLog copy =
        broker
            .directories
            .futures()
            .create(
                new LogEnvironment(broker.node, LogReports.NONE),
                partition.topicPartition(),
                partition.id().topicId(),
                target,
                Assigned.CACHING);
    List<Errors> told = new ArrayList<>();

    broker
        .directories
        .futures()
        .promote(
            copy,
            swap -> {
              int truncations = partition.hosted().log().truncations();
              assertThat(partition.swap().promote(copy.log(), truncations, swap)).isTrue();
              long end = append(partition).awaitOffset();
              assertThat(end).isEqualTo(2);
              assertThat(partition.highWatermark()).isEqualTo(1);
              assertThat(partition.appends().awaitAck(0, end, true, PendingAck.of(told::add)))
                  .isNull();
              assertThat(partition.appends().awaitAck(0, end, false, PendingAck.of(told::add)))
                  .isNull();
            });
    assertThat(told).isEmpty();

    partition.swap().release();
    assertThat(told).containsExactly(Errors.NONE, Errors.NONE);
    assertThat(append(partition).awaitOffset()).isEqualTo(AppendResult.ACKED);
  }

  private static AppendResult append(Partition partition) {

    AppendResult answer = Produced.by(partition, Produced.batch(1, 1));
    assertThat(answer.error()).isEqualTo(Errors.NONE);
    return answer;
  }
}
