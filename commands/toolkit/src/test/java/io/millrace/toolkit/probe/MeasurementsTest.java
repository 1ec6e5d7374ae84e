package io.millrace.toolkit.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasurementsTest {
  private static final long MS = 1_000_000;

  private final Measurements measurements = new Measurements(Duration.ofSeconds(1));
  private final PendingRecords records = new PendingRecords(measurements);

  @ParameterizedTest
  @CsvSource({"900, 0", "2550, 2.5", "30050, 30"})
  void anOutageCountsInFullOnceItExceedsTheAllowedDelay(long outageMs, double seconds) {
    measurements.start(0);
    for (long dueMs = 0; dueMs < 60_000; dueMs += 250) {
      var sent = records.add(1, dueMs * MS);
      long doneMs = dueMs < 5_000 ? dueMs : Math.max(dueMs, 5_000 + outageMs);
      records.onAcknowledged(sent, sent.sequence, doneMs * MS);
      records.onRead(sent.sequence, sent.sequence, doneMs * MS);
    }
    measurements.settle(61_000 * MS);

    var result = measurements.snapshot();
    assertThat(result.unavailableSeconds()).isEqualTo(seconds);
    assertThat(result.total().checks()).isEqualTo(480);
    assertThat(result.latencyMicros().getMaxValue()).isBetween(outageMs * 1_000, outageMs * 1_002);
  }

  @Test
  void aClientThatHangsFailsItsChecksExceptDuringTheWarmUp() {
    records.add(1, 0);
    measurements.start(MS);
    records.add(1, MS);
    measurements.settle(2_000 * MS);

    assertThat(measurements.snapshot().total()).isEqualTo(new Measurements.Count(2, 2));
  }

  @Test
  void aSkippedRecordIsMissingOnlyIfItWasAcknowledged() {
    records.onAcknowledged(records.add(1, 0), 0, 0);
    var acknowledgedLate = records.add(1, 0);
    records.add(1, 0); // Its write fails.
    var read = records.add(1, 0);

    records.onRead(read.sequence, 0, 0);
    records.onRead(read.sequence, 0, 0);
    records.onAcknowledged(read, 0, 0);
    assertThat(measurements.snapshot().missing()).isOne();

    records.onAcknowledged(acknowledgedLate, 1, 0);
    assertThat(measurements.snapshot().missing()).isEqualTo(2);
  }
}
