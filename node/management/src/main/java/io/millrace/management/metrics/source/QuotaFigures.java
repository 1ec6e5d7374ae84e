package io.millrace.management.metrics.source;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.quota.Usage.Reading;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.server.quota.ClientQuotaType;

/// What clients with a quota use of it: Kafka's `kafka.server:type=Produce,user=…,client-id=…` and
/// its like, as dashboards know them from the JMX exporter.
public record QuotaFigures(ClientQuotas quotas) implements MetricSource {

  @Override
  public void write(MetricSink out) {
    List<Reading> all = quotas.read();
    if (out.names() == Names.CONFLUENT) {
      confluent(out, all);
      return;
    }
    family(
        out,
        "byte_rate",
        "Bytes per second of clients with a quota.",
        all,
        EnumSet.of(ClientQuotaType.PRODUCE, ClientQuotaType.FETCH),
        Reading::used);
    family(
        out,
        "request_time",
        "Request time of clients with a quota, in percent of a thread.",
        all,
        EnumSet.of(ClientQuotaType.REQUEST),
        Reading::used);
    family(
        out,
        "tokens",
        "Partition creations and deletions left in a client's quota.",
        all,
        EnumSet.of(ClientQuotaType.CONTROLLER_MUTATION),
        Reading::used);
    family(
        out,
        "throttle_time",
        "Average throttle time in milliseconds.",
        all,
        EnumSet.allOf(ClientQuotaType.class),
        Reading::throttleMs);
  }

  /// Kafka's type is in the name there, not a label.
  private static void confluent(MetricSink out, List<Reading> all) {
    for (ClientQuotaType type :
        List.of(ClientQuotaType.PRODUCE, ClientQuotaType.FETCH, ClientQuotaType.REQUEST)) {
      List<Reading> some = all.stream().filter(each -> each.type() == type).toList();
      String prefix = "kafka_server_" + resource(type).toLowerCase(Locale.ROOT) + "_";
      boolean time = type == ClientQuotaType.REQUEST;
      out.family(
          prefix + (time ? "request_time" : "byte_rate"),
          Kind.GAUGE,
          time
              ? "Request time of clients with a quota, in percent of a thread."
              : "Bytes per second of clients with a quota.");
      some.forEach(each -> out.sample(each.used(), client(each)));
      out.family(prefix + "throttle_time", Kind.GAUGE, "Average throttle time in milliseconds.");
      some.forEach(each -> out.sample(each.throttleMs(), client(each)));
    }
  }

  private static String[] client(Reading reading) {
    List<String> labels = new ArrayList<>();
    add(labels, "user", reading.sharedBy().getOrDefault("user", ""));
    add(labels, "client_id", reading.sharedBy().getOrDefault("client-id", ""));
    return labels.toArray(String[]::new);
  }

  private static void family(
      MetricSink out,
      String name,
      String help,
      List<Reading> all,
      Set<ClientQuotaType> types,
      ToDoubleFunction<Reading> of) {
    List<Reading> some = all.stream().filter(each -> types.contains(each.type())).toList();

    out.family("kafka_server_quota_" + name, Kind.GAUGE, help);
    some.forEach(each -> out.sample(of.applyAsDouble(each), labels(each)));
  }

  private static String[] labels(Reading reading) {
    List<String> labels = new ArrayList<>(List.of("resource", resource(reading.type())));
    Map<String, String> sharedBy = reading.sharedBy();
    add(labels, "user", sharedBy.getOrDefault("user", ""));
    add(labels, "clientId", sharedBy.getOrDefault("client-id", ""));
    return labels.toArray(String[]::new);
  }

  private static void add(List<String> labels, String name, String value) {
    if (!value.isEmpty()) {
      labels.add(name);
      labels.add(value);
    }
  }

  private static String resource(ClientQuotaType type) {
    return switch (type) {
      case PRODUCE -> "Produce";
      case FETCH -> "Fetch";
      case REQUEST -> "Request";
      case CONTROLLER_MUTATION -> "ControllerMutation";
    };
  }
}
