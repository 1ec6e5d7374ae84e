package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IdleCoresTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void ignoresTheFirstSample() {
    assertThat(averages(64, 0, 0)).containsExactly(0, 0, 0);
  }

  @Test
  void discountsOneQuietSampleAndFollowsALastingChange() {
    assertThat(averages(0, 1, 0)).containsExactly(0, 0.25, 0.1875);
    assertThat(averages(0, 1, 1, 1)[3]).isGreaterThan(0.5);
  }

  @Test
  void takesNoSampleRightAfterAnother() {
    var idle = new IdleCores(() -> 64, LongStream.of(0, 1, 2, SECOND).iterator()::nextLong);
    assertThat(DoubleStream.generate(idle).limit(4).toArray()).containsExactly(0, 0, 0, 16);
  }

  private static double[] averages(double... samples) {
    var clock = LongStream.iterate(0, it -> it + SECOND).iterator();
    var idle = new IdleCores(DoubleStream.of(samples).iterator()::nextDouble, clock::nextLong);
    return DoubleStream.generate(idle).limit(samples.length).toArray();
  }
}
