package io.millrace.export.otlp;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.export.figures.Interval;
import io.millrace.export.figures.MetricSnapshot;
import io.millrace.runtime.metrics.MetricSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.junit.jupiter.api.Test;

class SemanticMetricsTest {

  private static void writeNode(MetricSink out) {
    out.meter("kafka_server_brokertopicmetrics_bytesin", "")
        .sample(700)
        .sample(700, "topic", "orders");
    out.meter("kafka_network_requestmetrics_requests", "").sample(9, "request", "Produce");
    out.family("kafka_consumergroup_lag", MetricSink.Kind.GAUGE, "")
        .sample(4, "consumergroup", "g", "topic", "orders", "partition", "0")
        .sample(5, "consumergroup", "g", "topic", "orders", "partition", "1");
  }

  @Test
  void figuresHaveTheNamesOfTheConventions() {
    MetricSnapshot now = MetricSnapshot.of(2_000, SemanticMetricsTest::writeNode, _ -> true);
    List<Metric> metrics = new ArrayList<>();
    new SemanticMetrics(1, Attributes.resource(Map.of("service.name", "millrace")), 1_000)
        .write(
            new Interval(now, now),
            MetadataImage.EMPTY,
            part -> metrics.addAll(part.getScopeMetrics(0).getMetricsList()));

    Metric io = named("kafka.network.io", metrics);
    assertThat(io.getSum().getIsMonotonic()).isTrue();
    assertThat(io.getSum().getDataPoints(0).getAsInt()).isEqualTo(700);
    assertThat(io.getSum().getDataPoints(0).getAttributes(0))
        .isEqualTo(Attributes.text("direction", "in"));
    assertThat(named("kafka.request.time.total", metrics).getSum().getDataPointsList())
        .flatExtracting(NumberDataPoint::getAttributesList)
        .isEqualTo(
            Attributes.of("type", "Produce", "type", "FetchConsumer", "type", "FetchFollower"));
    assertThat(
            named("kafka.consumer_group.lag", metrics)
                .getGauge()
                .getDataPoints(1)
                .getAttributesList())
        .containsExactly(
            Attributes.text("group", "g"),
            Attributes.text("topic", "orders"),
            Attributes.integer("partition", 1));
    assertThat(named("kafka.request.count", metrics).getSum().getDataPoints(0).getAsInt())
        .isEqualTo(9);
    assertThat(named("kafka.consumer_group.lag", metrics).getGauge().getDataPointsCount())
        .isEqualTo(2);
    assertThat(
            named("kafka.consumer_group.lag_sum", metrics).getGauge().getDataPoints(0).getAsInt())
        .isEqualTo(9);
  }

  private static Metric named(String name, Iterable<Metric> metrics) {
    for (Metric metric : metrics) {
      if (metric.getName().equals(name)) {
        return metric;
      }
    }
    throw new AssertionError("no " + name);
  }
}
