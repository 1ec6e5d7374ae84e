package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class IdleCoresTest {
  @Test
  void ignoresTheFirstSample() {
    assertThat(averages(64, 0, 0)).containsExactly(0, 0, 0);
  }

  @Test
  void discountsOneQuietSampleAndFollowsALastingChange() {
    assertThat(averages(0, 1, 0)).containsExactly(0, 0.25, 0.1875);
    assertThat(averages(0, 1, 1, 1)[3]).isGreaterThan(0.5);
  }

  private static double[] averages(double... samples) {
    var idle = new IdleCores(DoubleStream.of(samples).iterator()::nextDouble);
    return DoubleStream.generate(idle).limit(samples.length).toArray();
  }
}
