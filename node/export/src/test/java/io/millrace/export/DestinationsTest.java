package io.millrace.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.export.FakeServer.Told;
import io.millrace.export.delivery.Delivered;
import io.millrace.export.delivery.HttpSender;
import io.millrace.export.delivery.Pace;
import io.millrace.export.delivery.SendResult;
import io.millrace.export.event.LogEvent;
import io.millrace.export.otlp.Attributes;
import io.millrace.export.otlp.OtlpClient;
import io.millrace.runtime.metrics.MetricSink;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DestinationsTest {

  private static final int PARTITIONS = 5_000;

  /// Far smaller than one export.
  private static final long QUEUE_BYTES = 256 << 10;

  private static final Pace PACE = new Pace(0, 1, 4, 60_000, 60_000, 60_000);
  private static final LogEvent LINE = new LogEvent(1, "INFO", "main", "test", "hello", null);

  private static HttpSender sender(FakeServer server) {
    return new HttpSender(server.url(), Map.of(), Map.of());
  }

  private static void writeOffsets(MetricSink out) {
    out.family("kafka_consumergroup_current_offset", MetricSink.Kind.GAUGE, "");
    for (int i = 0; i < PARTITIONS; i++) {
      out.sample(i, "consumergroup", "g", "topic", "orders", "partition", Integer.toString(i));
    }
  }

  private static Delivered exportOneInterval(Destination destination) throws InterruptedException {
    try (destination) {
      destination.start();
      destination.line(LINE);
      PeriodicExport export =
          new PeriodicExport(
              destination,
              () -> CompletableFuture.completedFuture(DestinationsTest::writeOffsets),
              () -> MetadataImage.EMPTY,
              1_000);
      export.exportOnce();
      export.exportOnce();
    }
    return destination.delivered();
  }

  private static Told createAll(FakeServer.Got request) {
    int count = (int) new String(request.body(), StandardCharsets.UTF_8).lines().count() / 2;
    return new Told(
        200, "{\"items\":" + Collections.nCopies(count, "{\"create\":{\"status\":201}}") + "}");
  }

  @Test
  void anExportLargerThanTheQueueLosesNoDocument() throws Exception {
    try (FakeServer store = new FakeServer(DestinationsTest::createAll)) {
      Delivered result =
          exportOneInterval(new ElasticDestination(sender(store), 1, 4 * QUEUE_BYTES, PACE));

      // The other two are the log line and the node's document.
      assertThat(result).isEqualTo(new Delivered("elastic", PARTITIONS + 2, 0, 0, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 503})
  void allMetricsArriveWhileLogsFail(int status) throws Exception {
    try (FakeServer receiver =
        new FakeServer(request ->
            request.path().equals("/v1/logs") ? new Told(status, "", "600") : new Told(200, ""))) {
      Delivered result =
          exportOneInterval(new OtlpDestination(sender(receiver), 1, Map.of(), QUEUE_BYTES, PACE));

      assertThat(result.dropped() + result.refused()).as("only the log line").isEqualTo(1);
      int points = 0;
      while (points < PARTITIONS) {
        FakeServer.Got request = receiver.next();
        if (request.path().equals("/v1/metrics")) {
          points +=
              ExportMetricsServiceRequest.parseFrom(request.body())
                  .getResourceMetricsList()
                  .stream()
                  .flatMap(part -> part.getScopeMetrics(0).getMetricsList().stream())
                  .filter(metric -> metric.getName().equals("kafka.consumer_group.offset"))
                  .mapToInt(metric -> metric.getGauge().getDataPointsCount())
                  .sum();
        }
      }
      assertThat(points).isEqualTo(PARTITIONS);
    }
  }

  private static SendResult<LogEvent> sendLine(Told response) throws Exception {
    try (FakeServer receiver = new FakeServer(response)) {
      return new OtlpClient(sender(receiver), Attributes.resource(Map.of()))
          .sendLogs(List.of(LINE));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 502, 503, 504})
  void otlpRetriesTheseStatusesAfterTheRequestedDelay(int status) throws Exception {
    assertThat(sendLine(new Told(status, "<html>", "7")))
        .isEqualTo(SendResult.retry(List.of(LINE), 7_000, "status " + status + " from /v1/logs"));
  }

  @ParameterizedTest
  @ValueSource(ints = {307, 400, 401, 403, 404, 408, 413, 500, 501})
  void otlpRetriesNoOtherStatusAndReportsTheMessage(int status) throws Exception {
    assertThat(sendLine(new Told(status, "\10\3\22\2no", "7")))
        .isEqualTo(SendResult.rejected(1, "status " + status + " from /v1/logs: no"));
  }

  @Test
  void otlpRetriesNeitherAPartialSuccessNorASuccessWithAForeignBody() throws Exception {
    var partial = ExportLogsServiceResponse.newBuilder();
    partial.getPartialSuccessBuilder().setRejectedLogRecords(1).setErrorMessage("too old");

    assertThat(sendLine(new Told(200, partial.build().toByteString().toStringUtf8())))
        .isEqualTo(SendResult.rejected(1, "too old"));
    assertThat(sendLine(new Told(200, "OK")).accepted()).isEqualTo(1);
  }
}
