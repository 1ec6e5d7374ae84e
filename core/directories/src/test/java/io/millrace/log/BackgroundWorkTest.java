package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.directories.scrub.Scrubber;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// The schedule of periodic work.
class BackgroundWorkTest {
  private final HostedWorld on = new HostedWorld();

  private void createLogs(int count, int records) {
    on.start();
    for (int i = 0; i < count; i++) {
      on.create(partition(i), HostedWorld.DATA);
      if (records > 0) {
        on.append(partition(i), records);
      }
    }
    on.runFor(61);
  }

  private static TopicPartition partition(int index) {
    return new TopicPartition("t", index);
  }

  private Scrubber scrubber() {
    return on.directories().scrubber();
  }

  @Test
  void idleLogsAreSkippedUntilTheyChange() {
    on.config = on.config.with("flush.ms", 1);
    createLogs(1_000, 0);
    on.runFor(125);
    on.visits = 0;
    on.runFor(15);
    assertThat(on.visits).as("three audits of a part of the logs").isEqualTo(600);

    on.append(partition(999), 1);
    on.runFor(2);
    assertThat(on.log(partition(999)).recoveryPoint()).isEqualTo(1);
  }

  @Test
  void aRequestedScrubResumesAfterAPowerFailure() {
    on.scrub = new ScrubSettings(ScrubSettings.DEFAULTS.intervalMs(), 2_048);
    createLogs(20, 100);
    scrubber().requestPass();
    on.runFor(60);
    long before = scrubber().figures().batches();
    assertThat(before).isBetween(5L, 15L);

    on.powerOff();
    on.start();
    assertThat(on.directories().of(on.directory(HostedWorld.DATA)).backlogAges().scrubNanos())
        .isGreaterThan(60_000_000_000L);
    on.runFor(120);
    assertThat(scrubber().progress(on.directory(HostedWorld.DATA)).running()).isFalse();
    assertThat(before + scrubber().figures().batches()).isBetween(20L, 22L);
  }

  @Test
  void aRestartDoesNotRepeatACompletedScrub() {
    createLogs(2, 1);
    on.runFor(3_600);
    assertThat(scrubber().figures().passes()).isEqualTo(1);
    on.stop();
    on.start();
    on.runFor(3_700);
    assertThat(scrubber().figures().batches()).isZero();
  }
}
