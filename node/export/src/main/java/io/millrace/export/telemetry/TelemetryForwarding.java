package io.millrace.export.telemetry;

import java.util.function.Consumer;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;

/// Passes clients' metrics on as they came, with who the client is.
///
/// @param to must not wait
public record TelemetryForwarding(Consumer<ResourceMetrics> to) implements ClientTelemetryExporter {

  @Override
  public void exportMetrics(ClientTelemetryContext context, ClientTelemetryPayload payload) {

    Pushed.named(Pushed.client(context, payload), Pushed.metrics(payload)).forEach(to);
  }
}
