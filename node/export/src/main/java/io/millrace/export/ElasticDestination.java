package io.millrace.export;

import io.millrace.export.delivery.Delivered;
import io.millrace.export.delivery.HttpSender;
import io.millrace.export.delivery.Outbox;
import io.millrace.export.delivery.Pace;
import io.millrace.export.elastic.BulkSink;
import io.millrace.export.elastic.Document;
import io.millrace.export.elastic.MetricbeatDocuments;
import io.millrace.export.elastic.NodeDocuments;
import io.millrace.export.event.EcsForm;
import io.millrace.export.event.LogEvent;
import io.millrace.export.figures.Interval;
import org.apache.kafka.image.MetadataImage;

/// Elasticsearch or OpenSearch.
final class ElasticDestination implements Destination {

  private static final String LOGS = "logs-millrace-default";
  private static final int MOST_CHARS = 32 << 10;

  private final Outbox<Document> outbox;
  private final EcsForm lines;
  private final NodeDocuments node;
  private final MetricbeatDocuments metricbeat;

  ElasticDestination(HttpSender server, int nodeId, long mostBytes, Pace pace) {
    this.outbox = new Outbox<>("elastic", new BulkSink(server), mostBytes, pace);
    this.lines = new EcsForm(Integer.toString(nodeId), MOST_CHARS);
    this.node = new NodeDocuments(nodeId);
    this.metricbeat = new MetricbeatDocuments(nodeId);
  }

  @Override
  public void start() {
    outbox.start();
  }

  @Override
  public void line(LogEvent event) {
    outbox.offer(new Document(LOGS, () -> lines.format(event)), event.weight());
  }

  @Override
  public void export(Interval interval, MetadataImage image) {
    node.write(interval, this::put);
    metricbeat.write(interval.now(), image, this::put);
  }

  private void put(Document document) {
    outbox.put(document, document.json().get().length() + 100);
  }

  @Override
  public Delivered delivered() {
    return outbox.delivered();
  }

  @Override
  public void close() {
    outbox.close();
  }
}
