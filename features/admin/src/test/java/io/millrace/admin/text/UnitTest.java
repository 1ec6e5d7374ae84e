package io.millrace.admin.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          COUNT | 1M | 1000000
          COUNT | 1,000,000 | 1000000
          COUNT | 1_000.5 | 1000.5
          COUNT | 1e6 | 1000000
          COUNT | +010 | 10
          COUNT | -9223372036854775807 | -9223372036854775807
          PER_SECOND | 2.5k/s | 2500
          PERCENT | 85% | 85
          BYTES | 1KB | 1000
          BYTES | 16 KiB | 16384
          TB | 500GB | 0.5
          MB_PER_SECOND | 1GB/s | 1000
          GBIT_PER_SECOND | 500Mbps | 0.5
          HOURS | 1d | 24
          HOURS | .5 | 0.5
          SECONDS | -1h30m | -5400
          DAYS | 7D | 7
          DAYS | 1y | 365
          """)
  void convertsToItsOwnUnit(Unit unit, String text, BigDecimal expected) {
    assertThat(unit.parse(text)).isEqualByComparingTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          COUNT | ''
          COUNT | .
          COUNT | 1,5
          COUNT | 0,500
          COUNT | 1d
          COUNT | 1f
          COUNT | 500m
          COUNT | 1k1k
          COUNT | 1e999
          COUNT | NaN
          BYTES | 1MB/s
          MB_PER_SECOND | 2k
          GBIT_PER_SECOND | 1GB
          SECONDS | 1h30
          SECONDS | 1.2.3s
          SECONDS | 1KB
          HOURS | 1M
          DAYS | 6m
          """)
  void refusesAmbiguousTextAndOtherDimensions(Unit unit, String text) {
    assertThat(unit.parse(text)).isNull();
  }
}
