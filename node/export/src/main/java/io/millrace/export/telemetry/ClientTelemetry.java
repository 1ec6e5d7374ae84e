package io.millrace.export.telemetry;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.FeatureInstance;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.GetTelemetrySubscriptionsRequest;
import org.apache.kafka.common.requests.PushTelemetryRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.ClientMetricsManager;
import org.apache.kafka.server.metrics.ClientTelemetryExporterPlugin;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// GetTelemetrySubscriptions and PushTelemetry, answered on a thread of their own. When too many
/// wait there, the next clients are told to come later.
///
/// Kafka's manager is made for the first client that asks: most brokers have subscriptions seldom,
/// and all of them start.
public final class ClientTelemetry implements FeatureInstance {

  private static final Logger LOG = LoggerFactory.getLogger(ClientTelemetry.class);
  private static final int MOST_WAITING = 64;

  private final int mostBytes;
  private final List<ClientTelemetryExporter> exporters;
  private final ClientFigures figures;
  private final ThreadPoolExecutor working =
      new ThreadPoolExecutor(
          1,
          1,
          10,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MOST_WAITING),
          Thread.ofPlatform().name("client-telemetry").daemon().factory());

  private final AtomicLong queuedBytes = new AtomicLong();
  private final Budget budget =
      new Budget("telemetry-clients", Budget.BYTES, TelemetryLimits.INSTANCES_BYTES);
  private final ClientInstances instances = new ClientInstances(budget, this::evict);

  // Guarded by this.
  private MetadataImage image = MetadataImage.EMPTY;
  private @Nullable ClientMetricsManager manager;

  /// @param mostBytes of one push, packed and unpacked: `telemetry.max.bytes`
  /// @param figures serves them to Prometheus
  /// @param others whom else to give them to
  public ClientTelemetry(
      int mostBytes, ClientFigures figures, List<ClientTelemetryExporter> others) {
    this.mostBytes = mostBytes;
    this.figures = figures;
    this.exporters = List.copyOf(others);
    working.allowCoreThreadTimeOut(true);
  }

  @Override
  public void registerHandlers(ApiTable.Builder apis) {
    ApiHandler<GetTelemetrySubscriptionsRequestData> subscriptions = this::subscriptions;
    ApiHandler<PushTelemetryRequestData> push = this::push;
    apis.serve(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, subscriptions)
        .serve(ApiKeys.PUSH_TELEMETRY, push);
  }

  @Override
  public void registerBudgets(Budgets budgets) {
    budgets.register(budget);
    budgets.register(figures.budget);
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(figures);
  }

  private void subscriptions(
      Request request, GetTelemetrySubscriptionsRequestData body, Responder out) {
    var asked = new GetTelemetrySubscriptionsRequest(body, request.version());

    answer(
        request,
        out,
        asked,
        body.clientInstanceId(),
        0,
        () -> manager().processGetTelemetrySubscriptionRequest(asked, request.context()));
  }

  private void push(Request request, PushTelemetryRequestData body, Responder out) {
    var pushed = new PushTelemetryRequest(body, request.version());
    answer(
        request,
        out,
        pushed,
        body.clientInstanceId(),
        body.metrics().remaining(),
        () -> manager().processPushTelemetryRequest(pushed, request.context()));
  }

  private void answer(
      Request request,
      Responder out,
      AbstractRequest asked,
      Uuid instance,
      int bytes,
      Supplier<AbstractResponse> handler) {
    String connection = request.context().connectionId();
    boolean admitted = instances.admit(connection, request.application());
    request.connection().whenClosed(this, () -> instances.onClosed(connection));
    Runnable step =
        () -> {
          queuedBytes.addAndGet(-bytes);
          try {
            instances.beforeRequest(connection, instance);
            ApiMessage response = handler.get().data();
            instances.afterRequest(connection, assignedId(instance, response));
            out.respond(response);
          } catch (RuntimeException | Error e) {
            out.fail(e);
          }
        };
    if (queuedBytes.getAndAdd(bytes) > TelemetryLimits.QUEUED_BYTES
        || !admitted
        || !submit(request.connection().counted(step))) {
      queuedBytes.addAndGet(-bytes);
      out.respond(asked.getErrorResponse(0, Errors.THROTTLING_QUOTA_EXCEEDED.exception()).data());
    }
  }

  private static Uuid assignedId(Uuid requested, ApiMessage response) {
    return requested.equals(Uuid.ZERO_UUID)
            && response instanceof GetTelemetrySubscriptionsResponseData subscription
        ? subscription.clientInstanceId()
        : requested;
  }

  private boolean submit(Runnable step) {
    try {
      working.execute(step);
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  private synchronized void evict(String connection) {
    if (manager != null) {
      manager.connectionDisconnectListener().onDisconnect(connection);
    }
  }

  private synchronized ClientMetricsManager manager() {
    ClientMetricsManager known = manager;
    if (known == null) {
      ClientTelemetryExporterPlugin plugin = new ClientTelemetryExporterPlugin();
      plugin.add((ClientTelemetryExporter) figures);
      exporters.forEach(plugin::add);
      known = new ClientMetricsManager(plugin, mostBytes, Time.SYSTEM, new Metrics());
      manager = known;
      for (ConfigResource resource : image.configs().resourceData().keySet()) {
        follow(known, resource, image);
      }
    }
    return known;
  }

  @Override
  public synchronized void onImage(
      MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
    image = newImage;
    ClientMetricsManager known = manager;
    if (known != null && delta.configsDelta() != null) {
      delta
          .configsDelta()
          .changes()
          .keySet()
          .forEach(resource -> follow(known, resource, newImage));
    }
  }

  private static void follow(
      ClientMetricsManager manager, ConfigResource resource, MetadataImage image) {
    if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
      try {
        manager.updateSubscription(resource.name(), image.configs().configProperties(resource));
      } catch (RuntimeException e) {
        LOG.error("cannot subscribe to the client metrics of {}", resource.name(), e);
      }
    }
  }

  @Override
  public void close() {
    working.shutdownNow();
    ClientMetricsManager known;
    synchronized (this) {
      known = manager;
    }
    if (known != null) {
      try {
        known.close();
      } catch (Exception e) {
        LOG.warn("client telemetry did not shut down cleanly", e);
      }
    }
  }
}
