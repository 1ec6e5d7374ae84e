package io.millrace.export.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import org.junit.jupiter.api.Test;

class IntervalTest {

  private static MetricSnapshot reading(long timeMs, double sent, double... buckets) {
    return MetricSnapshot.of(timeMs, out -> write(out, sent, buckets), _ -> true);
  }

  private static void write(MetricSink out, double sent, double... buckets) {
    out.family("sent_total", Kind.COUNTER, "Bytes.")
        .sample(sent, "topic", "a \"b\"\\ {c=d} \n", "partition", "1");
    out.family("time", Kind.HISTOGRAM, "Time.");
    String[] most = {"1.0", "2.0", "4.0", "+Inf"};
    for (int i = 0; i < buckets.length; i++) {
      out.sampleOf("_bucket", buckets[i], "request", "Fetch", "le", most[i]);
    }
  }

  @Test
  void whatANodeWritesIsReadBackWhateverTopicsAreCalled() {
    Sample sample = reading(0, 0.5).all("sent_total").getFirst();
    assertThat(sample.value()).isEqualTo(0.5);
    assertThat(sample.label("topic")).isEqualTo("a \"b\"\\ {c=d} \n");
    assertThat(sample.label("partition")).isEqualTo("1");
  }

  @Test
  void ratesAndQuantilesAreThoseOfTheTimeBetween() {
    Interval interval =
        new Interval(reading(1_000, 100, 50, 50, 50, 50), reading(3_000, 300, 50, 150, 160, 160));
    assertThat(interval.rate("sent_total", _ -> true)).isEqualTo(100);
    // 100 of 110 took 1 to 2 ms, 10 took 2 to 4.
    assertThat(interval.quantile("time", 0.5, _ -> true)).isCloseTo(1.55, within(0.01));
    assertThat(interval.quantile("time", 0.99, _ -> true)).isCloseTo(3.78, within(0.01));
    assertThat(interval.quantile("time", 0.5, _ -> false)).isNaN();
  }
}
