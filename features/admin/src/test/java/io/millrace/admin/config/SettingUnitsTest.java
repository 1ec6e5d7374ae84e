package io.millrace.admin.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.text.InvalidInput;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingUnitsTest {
  @ParameterizedTest
  @CsvSource({
    "retention.ms, 7d, 604800000",
    "segment.ms, 1h30min, 5400000",
    "log.retention.hours, 2w, 336",
    "offsets.retention.minutes, 1.5h, 90",
    "leader.imbalance.check.interval.seconds, 5m, 300",
    "segment.bytes, 256MiB, 268435456",
    "retention.bytes, 1 GB, 1000000000",
    "leader.replication.throttled.rate, 10MB/s, 10000000",
    "log.cleaner.dedupe.buffer.size, 1MiB, 1048576",
    "retention.ms, -1, -1",
    "retention.ms, 1.000, 1.000",
    "retention.ms, ${env:RETENTION}, ${env:RETENTION}",
    "broker.rack, 1d, 1d"
  })
  void convertsOnlyAQuantityWithAUnit(String key, String value, String stored) {
    assertThat(SettingUnits.convert(key, value)).isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 1GB",
    "retention.ms, 6M",
    "retention.ms, '1,5d'",
    "retention.bytes, 7d",
    "log.retention.hours, 30min",
    "log.retention.hours, -1h"
  })
  void refusesAValueThatWouldNeedGuessingOrRounding(String key, String value) {
    assertThatThrownBy(() -> SettingUnits.convert(key, value))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining(key + "=" + value);
  }
}
