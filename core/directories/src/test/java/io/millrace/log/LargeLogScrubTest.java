package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.directories.scrub.Scrubber;
import io.millrace.log.format.LogFiles;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs that are larger, or grow faster, than one step of the scrub.
class LargeLogScrubTest {
  private static final TopicPartition LARGE = new TopicPartition("a", 0);
  private static final int RECORDS = 1_000;
  private final HostedWorld on = new HostedWorld();

  /// The bit is in the base offset, the length or a record of an indexed batch.
  @ParameterizedTest
  @ValueSource(ints = {6, 10, 200})
  void aSpotCheckReachesABatchDeepInItsSegment(int at) {
    on.start();
    on.create(LARGE, HostedWorld.DATA);
    append(90);
    long position = on.log(LARGE).size();
    append(3);
    on.runFor(61);
    List<Long> found = new ArrayList<>();
    Scrubber scrubber = on.directories().scrubber();
    scrubber.listen((_, range) -> found.add(range.firstOffset()));
    on.run(() ->
        on.disk()
            .flipBit(LogFiles.file(on.log(LARGE).dir(), 0, LogFiles.LOG), 8 * (position + at)));

    scrubber.suspect(LARGE, 91 * RECORDS - 1);
    on.settle();

    assertThat(found).containsExactly(90L * RECORDS);
    assertThat(scrubber.figures().bytes()).isLessThan(1 << 20);
  }

  @Test
  void aPassEndsAlthoughALogGrowsFasterThanItIsRead() {
    on.scrub = new ScrubSettings(0, 10 << 10);
    on.start();
    on.create(LARGE, HostedWorld.DATA);
    append(15);
    on.runFor(61);

    on.directories().scrubber().requestPass();
    on.settle();
    for (int minute = 0; minute < 8; minute++) {
      append(15);
      on.runFor(60);
    }

    assertThat(on.directories().scrubber().figures().passes()).isOne();
  }

  @Test
  void aRequestedPassIncludesUnflushedBatches() {
    on.start();
    on.create(LARGE, HostedWorld.DATA);
    append(2);

    on.directories().scrubber().requestPass();
    on.settle();

    assertThat(on.directories().scrubber().figures().batches()).isEqualTo(2);
  }

  private void append(int batches) {
    for (int i = 0; i < batches; i++) {
      on.append(LARGE, RECORDS);
    }
  }
}
