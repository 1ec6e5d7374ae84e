package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.append.AppendOutcome;
import io.millrace.runtime.FileLimitException;
import io.millrace.virtual.Holdings;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A process that may not open one more file goes on with what it has.
class OpenFilesTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);

  private final HostedWorld hosted = new HostedWorld();

  @BeforeEach
  void start() {
    hosted.config = hosted.config.with("segment.bytes", 20_000);
    hosted.start();
    hosted.create(ORDERS, HostedWorld.DATA);
  }

  private void limit(long files) {
    hosted.disk().faults().openFiles(files);
  }

  @Test
  void whatIsOpenIsWrittenAndReadOn() {
    hosted.append(ORDERS, 5);
    limit(0);
    assertThat(hosted.append(ORDERS, 5)).isInstanceOf(AppendOutcome.Appended.class);
    hosted.verify(ORDERS, 10);
    hosted.runFor(200);
    assertThat(hosted.offline).isEmpty();
  }

  @Test
  void aNewLogIsRefusedByName() {
    limit(0);
    assertThatThrownBy(() -> hosted.create(PAYMENTS, HostedWorld.DATA))
        .hasStackTraceContaining(FileLimitException.class.getName())
        .hasStackTraceContaining("payments-0")
        .hasStackTraceContaining("ulimit -n");
    assertThat(hosted.directories().log(PAYMENTS)).isNull();
  }

  @Test
  void anAppendThatNeedsANewFileIsRefusedUntilThereIsOne() {
    while (hosted.log(ORDERS).size() < 15_000) {
      hosted.append(ORDERS, 9);
    }
    limit(0);
    AppendOutcome outcome = hosted.append(ORDERS, 9);
    while (outcome instanceof AppendOutcome.Appended) {
      outcome = hosted.append(ORDERS, 9);
    }
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Refused.class,
            refused -> {
              assertThat(refused.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
              assertThat(refused.message()).contains("too many open files");
            });
    long end = hosted.log(ORDERS).logEndOffset();
    hosted.runFor(200);
    assertThat(hosted.offline).isEmpty();
    limit(1_000);
    assertThat(hosted.append(ORDERS, 9)).isInstanceOf(AppendOutcome.Appended.class);
    hosted.verify(ORDERS, end + 9);
  }

  @Test
  void anIdleLogKeepsNoFileOpen() {
    for (int i = 0; i < 200; i++) {
      hosted.append(ORDERS, 9);
    }
    hosted.runFor(200);
    hosted.verify(ORDERS, 1_800);
    assertThat(openLogs()).hasSizeGreaterThan(5);
    hosted.runFor(200);
    assertThat(openLogs()).isEmpty();
    hosted.append(ORDERS, 9);
    hosted.verify(ORDERS, 1_809);
  }

  private List<Path> openLogs() {
    return hosted.node().holdings().files().stream()
        .map(Holdings.HeldFile::path)
        .filter(path -> path.toString().endsWith(".log"))
        .toList();
  }

  @Test
  void aStartThatMayOpenTooFewFilesFailsAndBlamesNoDirectory() {
    for (int i = 1; i < 9; i++) {
      hosted.create(new TopicPartition("orders", i), HostedWorld.DATA);
    }
    hosted.kill();
    limit(5);
    assertThatThrownBy(hosted::start).hasStackTraceContaining("too many open files");
    assertThat(hosted.offline).isEmpty();
    hosted.kill();
    limit(1_000);
    hosted.start();
    assertThat(hosted.directories().logs()).hasSize(9);
  }
}
