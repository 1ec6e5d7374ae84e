package io.millrace.export;

import io.millrace.export.delivery.Delivered;
import io.millrace.export.event.LogEvent;
import io.millrace.export.figures.Interval;
import org.apache.kafka.image.MetadataImage;

/// A system that receives a node's logs and metrics.
interface Destination extends AutoCloseable {

  void start();

  /// Queues a log event. Any thread; never blocks.
  void line(LogEvent event);

  /// Queues the metrics of one interval. Blocks while the receiver is slower than the caller.
  void export(Interval interval, MetadataImage image);

  Delivered delivered();

  /// Flushes the queues, for a limited time.
  @Override
  void close();
}
