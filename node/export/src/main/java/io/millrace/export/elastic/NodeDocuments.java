package io.millrace.export.elastic;

import io.millrace.export.event.EcsForm;
import io.millrace.export.figures.Interval;
import io.millrace.export.figures.MetricSnapshot;
import io.millrace.export.figures.Sample;
import io.millrace.management.json.JsonLine;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// How a node did since the last time: one document for it (throughput, errors, health), one for
/// each kind of request (latency), each topic with traffic, and each group with its lag.
public final class NodeDocuments {

  static final String INDEX = "metrics-millrace-default";

  private static final String TOPIC = "kafka_server_brokertopicmetrics_";
  private static final String REQUEST = "kafka_network_requestmetrics_";
  private static final String REPLICAS = "kafka_server_replicamanager_";
  private static final String CONTROLLER = "kafka_controller_kafkacontroller_";
  private static final Predicate<Sample> TOTAL = sample -> sample.labels().isEmpty();

  private final String node;

  public NodeDocuments(int nodeId) {
    this.node = Integer.toString(nodeId);
  }

  public void write(Interval interval, Consumer<Document> documents) {
    documents.accept(node(interval));
    requests(interval, documents);
    topics(interval, documents);
    groups(interval.now(), documents);
  }

  private Document node(Interval interval) {
    MetricSnapshot now = interval.now();
    JsonLine json =
        begin(now, "node")
            .with(
                "millrace.records_in_per_second", interval.rate(TOPIC + "messagesin_total", TOTAL))
            .with("millrace.bytes_in_per_second", interval.rate(TOPIC + "bytesin_total", TOTAL))
            .with("millrace.bytes_out_per_second", interval.rate(TOPIC + "bytesout_total", TOTAL))
            .with(
                "millrace.requests_per_second",
                interval.rate(REQUEST + "requests_total", _ -> true))
            .with(
                "millrace.failures_per_second", interval.rate(REQUEST + "errors_total", _ -> true))
            .with("millrace.partitions", now.value(REPLICAS + "partitioncount"))
            .with("millrace.leaders", now.value(REPLICAS + "leadercount"))
            .with("millrace.under_replicated", now.value(REPLICAS + "underreplicatedpartitions"))
            .with("millrace.under_min_isr", now.value(REPLICAS + "underminisrpartitioncount"))
            .with("millrace.offline_replicas", now.value(REPLICAS + "offlinereplicacount"))
            .with("millrace.cpu_cores", interval.rate("process_cpu_seconds_total", _ -> true))
            .with(
                "millrace.heap_bytes",
                now.sum("jvm_memory_used_bytes", sample -> sample.label("area").equals("heap")));
    if (now.has(CONTROLLER + "offlinepartitionscount")) {
      json.with("millrace.offline_partitions", now.value(CONTROLLER + "offlinepartitionscount"))
          .with("millrace.fenced_brokers", now.value(CONTROLLER + "fencedbrokercount"));
    }
    return Document.of(INDEX, json.toString());
  }

  private void requests(Interval interval, Consumer<Document> into) {
    for (Sample sample : interval.now().all(REQUEST + "requests_total")) {
      String name = sample.label("request");
      Predicate<Sample> same = each -> each.label("request").equals(name);
      double rate = interval.rate(REQUEST + "requests_total", same);
      if (rate > 0) {
        into.accept(
            Document.of(
                INDEX,
                begin(interval.now(), "request")
                    .with("millrace.request", name)
                    .with("millrace.requests_per_second", rate)
                    .with(
                        "millrace.failures_per_second",
                        interval.rate(REQUEST + "errors_total", same))
                    .with("millrace.p50_ms", interval.quantile(REQUEST + "totaltimems", 0.5, same))
                    .with("millrace.p99_ms", interval.quantile(REQUEST + "totaltimems", 0.99, same))
                    .toString()));
      }
    }
  }

  private void topics(Interval interval, Consumer<Document> into) {
    Map<String, Double> records = byTopic(interval, "messagesin_total");
    Map<String, Double> in = byTopic(interval, "bytesin_total");
    Map<String, Double> out = byTopic(interval, "bytesout_total");
    TreeSet<String> active = new TreeSet<>(in.keySet());
    active.addAll(out.keySet());
    for (String topic : active) {
      into.accept(
          Document.of(
              INDEX,
              begin(interval.now(), "topic")
                  .with("kafka.topic.name", topic)
                  .with("millrace.records_in_per_second", records.getOrDefault(topic, 0.0))
                  .with("millrace.bytes_in_per_second", in.getOrDefault(topic, 0.0))
                  .with("millrace.bytes_out_per_second", out.getOrDefault(topic, 0.0))
                  .toString()));
    }
  }

  /// Rates of topics that have any.
  private static Map<String, Double> byTopic(Interval interval, String name) {
    Map<String, Double> rates = new TreeMap<>();
    interval
        .now()
        .all(TOPIC + name)
        .forEach(sample -> rates.merge(sample.label("topic"), sample.value(), Double::sum));
    interval
        .before()
        .all(TOPIC + name)
        .forEach(sample -> rates.merge(sample.label("topic"), -sample.value(), Double::sum));
    rates.remove("");
    rates.values().removeIf(growth -> growth <= 0);
    rates.replaceAll((_, growth) -> growth / interval.seconds());
    return rates;
  }

  private record Lagging(String group, String topic) {}

  private void groups(MetricSnapshot now, Consumer<Document> into) {
    Map<Lagging, Double> lags = new java.util.LinkedHashMap<>();
    Map<Lagging, Double> ages = new java.util.HashMap<>();
    now.all("kafka_consumergroup_lag")
        .forEach(sample -> lags.merge(lagging(sample), sample.value(), Double::sum));
    now.all("kafka_consumer_lag_millis")
        .forEach(sample -> ages.merge(lagging(sample), sample.value(), Math::max));
    lags.forEach((who, lag) -> {
      JsonLine json =
          begin(now, "group")
              .with("kafka.consumergroup.id", who.group())
              .with("kafka.topic.name", who.topic())
              .with("millrace.lag", lag);
      Double age = ages.get(who);
      if (age != null) {
        json.with("millrace.lag_ms", age);
      }
      into.accept(Document.of(INDEX, json.toString()));
    });
  }

  private static Lagging lagging(Sample sample) {
    return new Lagging(sample.label("consumergroup"), sample.label("topic"));
  }

  private JsonLine begin(MetricSnapshot now, String set) {
    return new JsonLine()
        .with("@timestamp", EcsForm.time(now.timeMs()))
        .with("event.module", "millrace")
        .with("event.dataset", "millrace." + set)
        .with("metricset.name", set)
        .with("service.name", "millrace")
        .with("service.node.name", node);
  }
}
