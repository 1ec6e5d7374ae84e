package io.millrace.export;

import io.millrace.export.delivery.Delivered;
import io.millrace.export.delivery.HttpSender;
import io.millrace.export.delivery.Outbox;
import io.millrace.export.delivery.Pace;
import io.millrace.export.event.LogEvent;
import io.millrace.export.figures.Interval;
import io.millrace.export.otlp.Attributes;
import io.millrace.export.otlp.OtlpClient;
import io.millrace.export.otlp.SemanticMetrics;
import java.util.Map;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// An OTLP/HTTP receiver. Each signal has its own queue and sender thread, so that a receiver that
/// rejects or throttles one signal still gets the other.
final class OtlpDestination implements Destination {

  private final Outbox<LogEvent> logs;

  /// Serialized, because parsed messages take many times their size.
  private final Outbox<byte[]> metrics;

  private final SemanticMetrics conventions;

  /// @param attributes of this node's resource
  /// @param maxBytes of both queues together
  OtlpDestination(
      HttpSender sender, int nodeId, Map<String, String> attributes, long maxBytes, Pace pace) {
    Resource resource = Attributes.resource(attributes);
    OtlpClient client = new OtlpClient(sender, resource);
    this.logs = new Outbox<>("otlp-logs", client::sendLogs, maxBytes / 4, pace);
    this.metrics = new Outbox<>("otlp-metrics", client::sendMetrics, maxBytes * 3 / 4, pace);
    this.conventions = new SemanticMetrics(nodeId, resource, System.currentTimeMillis());
  }

  @Override
  public void start() {
    logs.start();
    metrics.start();
  }

  @Override
  public void line(LogEvent event) {
    logs.offer(event, event.weight());
  }

  @Override
  public void export(Interval interval, MetadataImage image) {
    conventions.write(
        interval, image, part -> metrics.put(part.toByteArray(), part.getSerializedSize()));
  }

  /// Queues a client's metrics. Any thread; never blocks.
  void offer(ResourceMetrics pushed) {
    metrics.offer(pushed.toByteArray(), pushed.getSerializedSize());
  }

  @Override
  public Delivered delivered() {
    return Delivered.sum("otlp", logs.delivered(), metrics.delivered());
  }

  @Override
  public void close() {
    metrics.close();
    logs.close();
  }
}
