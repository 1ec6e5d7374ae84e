package io.millrace.simulation.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WorkCountsTest {

  private static final String BOUNDS = "work-counts.properties";
  private static final double TOLERANCE = 0.1;

  @Test
  void workPerBatchStaysWithinItsBounds() throws Exception {
    Properties bounds = new Properties();
    try (InputStream in = WorkCountsTest.class.getResourceAsStream("/" + BOUNDS)) {
      bounds.load(in);
    }

    Map<String, Double> counts = CountingJvm.run(BatchLoad.class);

    assertThat(counts.keySet()).containsExactlyInAnyOrderElementsOf(bounds.stringPropertyNames());
    assertSoftly(softly ->
        counts.forEach((name, count) ->
            softly
                .assertThat(count)
                .as("%s in %s; -Dcounts.sites=true shows the methods", name, BOUNDS)
                .isPositive()
                .isLessThanOrEqualTo(
                    Double.parseDouble(bounds.getProperty(name)) * (1 + TOLERANCE))));
  }
}
