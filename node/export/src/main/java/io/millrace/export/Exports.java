package io.millrace.export;

import io.millrace.config.NodeConfig;
import io.millrace.export.delivery.Delivered;
import io.millrace.export.delivery.Pace;
import io.millrace.export.event.LogEvent;
import io.millrace.export.telemetry.ClientFigures;
import io.millrace.export.telemetry.ClientTelemetry;
import io.millrace.export.telemetry.TelemetryForwarding;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.NodeView;
import io.millrace.spi.FeatureInstance;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.jspecify.annotations.Nullable;

/// Exports a node's logs and metrics to the configured destinations, and collects client telemetry.
///
/// Runs on its own threads, outside the deterministic core.
public final class Exports implements FeatureInstance {

  /// The queue capacity of each destination.
  private static final long MOST_BYTES = Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 32);

  private final List<Destination> destinations = new ArrayList<>();
  private final long intervalMs;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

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

  /// Call before the node starts, so that its startup log is exported.
  public void startSenders() {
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
  public void registerBudgets(Budgets budgets) {
    if (clients != null) {
      clients.registerBudgets(budgets);
    }
  }

  @Override
  public void registerHandlers(ApiTable.Builder apis) {
    if (clients != null) {
      clients.registerHandlers(apis);
    }
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (clients != null) {
      clients.onImage(delta, image, manifest);
    }
  }

  /// Call after the node has started.
  public void startMetrics(NodeView node) {
    for (Destination destination : destinations) {
      PeriodicExport export =
          new PeriodicExport(destination, node::metrics, node::image, intervalMs);
      threads.add(Thread.ofPlatform().name("export-metrics").daemon().start(export));
    }
  }

  /// Flushes each queue for at most a second.
  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    if (clients != null) {
      clients.close();
    }
    destinations.forEach(Destination::close);
  }
}
