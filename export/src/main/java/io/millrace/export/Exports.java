package io.millrace.export;

import io.millrace.export.delivery.Delivered;
import io.millrace.export.delivery.Pace;
import io.millrace.export.event.LogEvent;
import io.millrace.export.figures.Interval;
import io.millrace.export.figures.Reading;
import io.millrace.export.telemetry.ClientFigures;
import io.millrace.export.telemetry.ClientTelemetry;
import io.millrace.export.telemetry.TelemetryForwarding;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.server.Addition;
import io.millrace.server.NodeView;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.metrics.MetricSource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the systems that a node's properties name of its log lines, and every few seconds of its
/// metrics. Asks clients for theirs.
///
/// Has threads of its own: one reads figures, one a system sends.
public final class Exports implements Addition {

  private static final Logger LOG = LoggerFactory.getLogger(Exports.class);

  /// What may wait for each system: a few minutes of a large node.
  private static final long MOST_BYTES = Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 32);

  private final List<Destination> destinations = new ArrayList<>();
  private final long intervalMs;
  private final AtomicBoolean gathering = new AtomicBoolean();
  private @Nullable ScheduledExecutorService reader;

  // The reader's own.
  private @Nullable Reading last;

  private final @Nullable ClientTelemetry clients;

  private Exports(ExportSettings settings, NodeConfig config) {
    int nodeId = config.nodeId();
    List<ClientTelemetryExporter> forwarding = new ArrayList<>();
    this.intervalMs = settings.intervalMs();
    if (settings.elastic() != null) {
      destinations.add(new ElasticDestination(settings.elastic(), nodeId, MOST_BYTES, Pace.USUAL));
    }
    if (settings.otlp() != null) {
      Map<String, String> resource = new LinkedHashMap<>();
      resource.put("service.name", "millrace");
      resource.put("service.instance.id", Integer.toString(nodeId));
      resource.putAll(settings.resource());
      OtlpDestination collector =
          new OtlpDestination(settings.otlp(), nodeId, resource, MOST_BYTES, Pace.USUAL);
      destinations.add(collector);
      forwarding.add(new TelemetryForwarding(collector::offer));
    }
    // As with Kafka, clients are asked for metrics only where somebody wants them.
    boolean asks =
        config.roles().broker() && (config.metrics().isPresent() || !forwarding.isEmpty());
    clients =
        asks
            ? new ClientTelemetry(
                config.values().getInt("telemetry.max.bytes"),
                new ClientFigures(System::currentTimeMillis),
                forwarding)
            : null;
  }

  /// @throws org.apache.kafka.common.KafkaException where the properties cannot be followed
  public static Exports of(NodeConfig config) {
    return new Exports(ExportSettings.of(config.properties()), config);
  }

  /// Whether there is anybody to tell.
  public boolean wanted() {
    return !destinations.isEmpty();
  }

  /// Begins to send log lines. Metrics follow when the node begins.
  public void start() {
    destinations.forEach(Destination::start);
  }

  /// Takes a log line. Any thread, which never waits for others.
  public void line(LogEvent event) {
    destinations.forEach(destination -> destination.line(event));
  }

  @Override
  public List<MetricSource> metrics() {
    List<MetricSource> sources = new ArrayList<>();
    if (wanted()) {
      sources.add(
          out -> Delivered.write(out, destinations.stream().map(Destination::delivered).toList()));
    }
    if (clients != null) {
      sources.addAll(clients.metrics());
    }
    return sources;
  }

  @Override
  public void addTo(ApiTable.Builder apis) {
    if (clients != null) {
      clients.addTo(apis);
    }
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (clients != null) {
      clients.onImage(delta, image, manifest);
    }
  }

  @Override
  public void begin(NodeView node) {
    if (wanted()) {
      ScheduledExecutorService executor =
          Executors.newSingleThreadScheduledExecutor(
              Thread.ofPlatform().name("export-figures").daemon().factory());
      reader = executor;
      executor.scheduleAtFixedRate(
          () -> read(node, executor), 0, intervalMs, TimeUnit.MILLISECONDS);
    }
  }

  /// Asks for figures, unless the node is still busy with the last question.
  private void read(NodeView node, ScheduledExecutorService executor) {
    if (gathering.compareAndSet(false, true)) {
      node.metrics(text -> {
        gathering.set(false);
        if (!executor.isShutdown()) {
          executor.execute(() -> tell(node, new String(text, StandardCharsets.UTF_8)));
        }
      });
    }
  }

  private void tell(NodeView node, String text) {
    try {
      Reading now = Reading.of(System.currentTimeMillis(), text);
      if (last != null) {
        Interval interval = new Interval(last, now);
        destinations.forEach(destination -> destination.figures(interval, node.image()));
      }
      last = now;
    } catch (RuntimeException e) {
      LOG.error("metrics cannot be sent", e);
    }
  }

  /// Sends what waits, for a second at most.
  @Override
  public void end() {
    if (reader != null) {
      reader.shutdownNow();
    }
    if (clients != null) {
      clients.end();
    }
    destinations.forEach(Destination::close);
  }
}
