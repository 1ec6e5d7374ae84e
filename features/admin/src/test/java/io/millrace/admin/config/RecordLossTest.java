package io.millrace.admin.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordLossTest {

  @Test
  void aShorterRetentionDeletesWhatIsOlder() {
    assertThat(RecordLoss.of("retention.ms", "604800000", "3600000"))
        .isEqualTo("Records older than 1 h are deleted");
    assertThat(RecordLoss.of("retention.ms", "-1", "90000"))
        .isEqualTo("Records older than 90 s are deleted");
    assertThat(RecordLoss.of("retention.bytes", "-1", "1000000"))
        .isEqualTo("Each partition keeps its newest 1,000,000 bytes, the rest is deleted");
  }

  @Test
  void aLongerOneDeletesNothing() {
    assertThat(RecordLoss.of("retention.ms", "3600000", "604800000")).isNull();
    assertThat(RecordLoss.of("retention.ms", "3600000", "-1")).isNull();
    assertThat(RecordLoss.of("retention.bytes", "1000", "1000")).isNull();
  }

  @Test
  void anotherCleanupPolicyDeletesWhatItIsFor() {
    assertThat(RecordLoss.of("cleanup.policy", "delete", "compact"))
        .isEqualTo("Only the last record of each key stays");
    assertThat(RecordLoss.of("cleanup.policy", "compact", "compact, delete"))
        .isEqualTo("Records past the retention are deleted");
    assertThat(RecordLoss.of("cleanup.policy", "compact,delete", "delete")).isNull();
  }

  @Test
  void whatNoBrokerTakesIsLeftToTheBroker() {
    assertThat(RecordLoss.of("retention.ms", "1000", "soon")).isNull();
    assertThat(RecordLoss.of("segment.bytes", "1000", "1")).isNull();
  }

  @Test
  void anUnknownLimitIsAWarning() {
    assertThat(RecordLoss.of("retention.ms", "-1", null)).startsWith("Records may be deleted");
    assertThat(RecordLoss.of("segment.bytes", null, "1")).isNull();
  }
}
