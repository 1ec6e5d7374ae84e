package io.millrace.export.telemetry;

import io.millrace.runtime.Application;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;

/// Keeps what each client pushed last, for Prometheus to fetch: `kafka_client_…` with the client's
/// id and instance as labels.
///
/// Clients choose names and labels, so the values have a budget, and a client that exceeds it loses
/// its own. A client that is silent for three intervals is forgotten. A monitor.
public final class ClientFigures implements ClientTelemetryExporter, MetricSource {

  final Budget budget;

  private final LongSupplier clockMs;

  // In the order of their last push.
  private final LinkedHashMap<Uuid, ClientValues> clients = new LinkedHashMap<>();

  private long pushes;
  private long forgotten;

  public ClientFigures(LongSupplier clockMs) {
    this(clockMs, TelemetryLimits.RETAINED_BYTES);
  }

  ClientFigures(LongSupplier clockMs, long maxBytes) {
    this.clockMs = clockMs;
    this.budget = new Budget("client-metrics", Budget.BYTES, maxBytes);
  }

  @Override
  public void exportMetrics(ClientTelemetryContext context, ClientTelemetryPayload payload) {
    Map<String, String> client = Pushed.client(context, payload);

    var metrics = Pushed.metrics(payload);
    synchronized (this) {
      pushes++;
      long nowMs = clockMs.getAsLong();
      ClientValues values = clients.remove(payload.clientInstanceId());
      while (!clients.isEmpty() && clients.firstEntry().getValue().untilMs() < nowMs) {
        clients.pollFirstEntry().getValue().charge.close();
      }
      if (values == null) {
        var caller = context.authorizableRequestContext();
        var owner =
            Application.of(
                caller.principal().toString(), caller.clientId(), caller.clientAddress());
        values = new ClientValues(client, budget.open(owner));
      }
      values.take(metrics, nowMs + 3L * context.pushIntervalMs());
      if (payload.isTerminating()) {
        values.charge.close();
      } else if (values.charge.tryAdd(values.bytes() - values.charge.amount())) {
        clients.put(payload.clientInstanceId(), values);
      } else {
        values.charge.close();
        forgotten++;
      }
    }
  }

  private record Snapshot(
      int clients,
      long pushes,
      long forgotten,
      SortedMap<String, List<ClientValues.Value>> families) {}

  private synchronized Snapshot snapshot() {
    long now = clockMs.getAsLong();
    List<Uuid> silent = new ArrayList<>();
    clients.forEach((client, known) -> {
      if (known.untilMs() < now) {
        silent.add(client);
        known.charge.close();
      }
    });
    silent.forEach(clients::remove);
    SortedMap<String, List<ClientValues.Value>> families = new TreeMap<>();
    for (ClientValues known : clients.values()) {
      known.forEach(
          value -> families.computeIfAbsent(value.name(), _ -> new ArrayList<>()).add(value));
    }
    return new Snapshot(clients.size(), pushes, forgotten, families);
  }

  @Override
  public void write(MetricSink out) {
    Snapshot snapshot = snapshot();
    out.single(
        "millrace_client_telemetry_clients",
        Kind.GAUGE,
        "Clients that push metrics.",
        snapshot.clients());
    out.single(
        "millrace_client_telemetry_pushes_total",
        Kind.COUNTER,
        "Metric pushes received from clients.",
        snapshot.pushes());
    out.single(
        "millrace_client_telemetry_forgotten_total",
        Kind.COUNTER,
        "Clients whose metrics were evicted at the size limit.",
        snapshot.forgotten());
    snapshot
        .families()
        .forEach((name, family) -> {
          out.family(name, family.getFirst().kind(), "A metric pushed by clients (KIP-714).");
          family.forEach(value -> out.sample(value.now(), value.labels()));
        });
  }
}
