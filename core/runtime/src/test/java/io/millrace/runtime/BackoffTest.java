package io.millrace.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {

  @ParameterizedTest
  @CsvSource({
    "10, 0, 10",
    "10, 3, 80",
    "10, 4, 100",
    "10, 64, 100",
    "10, 2147483647, 100",
    "0, 70, 0",
    "500, 0, 100"
  })
  void doublesUpToTheMaximumWithoutOverflow(long initialMs, int retries, long expectedMs) {
    assertThat(new Backoff(initialMs, 100).delayMs(retries)).isEqualTo(expectedMs);
  }
}
