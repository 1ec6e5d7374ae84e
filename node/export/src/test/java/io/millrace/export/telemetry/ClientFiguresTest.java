package io.millrace.export.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.export.otlp.Attributes;
import io.millrace.runtime.metrics.Exposition;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.junit.jupiter.api.Test;

class ClientFiguresTest {

  private static final int INTERVAL_MS = 1_000;

  private long nowMs;
  private ClientFigures figures = new ClientFigures(() -> nowMs);

  private record Context(AuthorizableRequestContext authorizableRequestContext)
      implements ClientTelemetryContext {
    @Override
    public int pushIntervalMs() {
      return INTERVAL_MS;
    }
  }

  private record Payload(boolean isTerminating, ByteBuffer data) implements ClientTelemetryPayload {
    @Override
    public Uuid clientInstanceId() {
      return new Uuid(1, 2);
    }

    @Override
    public String contentType() {
      return "OTLP";
    }
  }

  private void push(boolean last, double sentSince) {
    Sum sum =
        Sum.newBuilder()
            .setIsMonotonic(true)
            .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
            .addDataPoints(NumberDataPoint.newBuilder().setAsDouble(sentSince))
            .build();
    Metric metric =
        Metric.newBuilder()
            .setName("org.apache.kafka.producer.record.send.total")
            .setSum(sum)
            .build();
    MetricsData data =
        MetricsData.newBuilder()
            .addResourceMetrics(
                ResourceMetrics.newBuilder()
                    .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(metric)))
            .build();
    push(last, data.toByteArray());
  }

  private void push(boolean last, byte[] data) {
    RequestContext client =
        new RequestContext(
            new RequestHeader(ApiKeys.PUSH_TELEMETRY, (short) 0, "shop \"1\"", 1),
            "1",
            InetAddress.getLoopbackAddress(),
            KafkaPrincipal.ANONYMOUS,
            new ListenerName("PLAINTEXT"),
            SecurityProtocol.PLAINTEXT,
            ClientInformation.EMPTY,
            false);
    figures.exportMetrics(new Context(client), new Payload(last, ByteBuffer.wrap(data)));
  }

  private String text() {
    Exposition out = new Exposition();
    figures.write(out);
    return out.toString();
  }

  @Test
  void evictsClientsWhenTheirValuesExceedTheHeapShare() {
    figures = new ClientFigures(() -> nowMs, 1_000);

    push(false, 3);

    assertThat(text()).contains("forgotten_total 1").doesNotContain("kafka_client_");
  }

  @Test
  void rejectsAPushThatWouldExpandInMemory() {
    var empty =
        Collections.nCopies(
            (int) TelemetryLimits.FIELDS_PER_PUSH + 1, ResourceMetrics.getDefaultInstance());
    byte[] data = MetricsData.newBuilder().addAllResourceMetrics(empty).build().toByteArray();

    assertThatThrownBy(() -> push(false, data)).hasMessageContaining("fields");
  }

  @Test
  void aClientCannotOverrideItsPrincipal() {
    var pushed =
        ResourceMetrics.newBuilder()
            .setResource(Attributes.resource(Map.of("principal", "User:admin")))
            .addScopeMetrics(ScopeMetrics.getDefaultInstance())
            .build();
    var actual = Map.of("principal", "User:app");

    assertThat(Pushed.named(actual, List.of(pushed)).map(ResourceMetrics::getResource))
        .containsExactly(Attributes.resource(actual));
  }

  @Test
  void whatACounterGrewByIsAddedUpUntilTheClientLeaves() {
    push(false, 3);
    push(false, 4);
    assertThat(text())
        .contains("# TYPE kafka_client_producer_record_send_total counter")
        .contains("record_send_total{client_id=\"shop \\\"1\\\"\",client_instance_id=", "} 7\n");
    push(true, 1);
    assertThat(text()).doesNotContain("kafka_client_");
  }

  @Test
  void aClientThatFallsSilentIsForgotten() {
    push(false, 3);
    nowMs = 3 * INTERVAL_MS;
    assertThat(text()).contains("kafka_client_", "millrace_client_telemetry_clients 1");
    nowMs++;
    assertThat(text()).doesNotContain("kafka_client_");
  }
}
