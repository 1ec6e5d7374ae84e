package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadCountsTest {
  @ParameterizedTest
  @CsvSource({
    "1, 96, 1, 4",
    "2, 2048, 1, 8",
    "64, 8192, 63, 64",
    "256, 8192, 64, 64",
    "64, 256, 16, 4"
  })
  void threadsGrowWithCoresAsFarAsTheHeapAllows(int cores, long heapMb, int loops, int workers) {
    ThreadCounts counts = new ThreadCounts(cores, heapMb << 20);
    assertThat(counts.loops()).isEqualTo(loops);
    assertThat(counts.workers()).isEqualTo(workers);
  }
}
