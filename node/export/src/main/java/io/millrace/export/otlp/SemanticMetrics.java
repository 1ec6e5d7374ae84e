package io.millrace.export.otlp;

import static io.millrace.export.otlp.Attributes.integer;
import static io.millrace.export.otlp.Attributes.text;

import io.millrace.export.figures.Interval;
import io.millrace.export.figures.MetricSnapshot;
import io.millrace.export.figures.Sample;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Maps a node's metrics to the names and attributes of OpenTelemetry's JMX rules for Kafka brokers
/// and of the collector's `kafkametrics` receiver. Cluster-wide values come from one node: a
/// partition's leader, a group's coordinator, or the leader of a topic's partition 0.
///
/// @param resource whose figures they are
/// @param startMs when the node started
public record SemanticMetrics(int nodeId, Resource resource, long startMs) {

  private static final String TOPIC = "kafka_server_brokertopicmetrics_";
  private static final String REQUEST = "kafka_network_requestmetrics_";
  private static final String REPLICAS = "kafka_server_replicamanager_";
  private static final String CONTROLLER = "kafka_controller_";
  private static final Predicate<Sample> TOTAL = sample -> sample.labels().isEmpty();

  public void write(Interval interval, MetadataImage image, Consumer<ResourceMetrics> out) {
    Points points = new Points(resource, startMs, interval.now().timeMs(), out);
    broker(interval.now(), points);
    requests(interval, points);
    controller(interval.now(), image, points);
    partitions(interval.now(), image, points);
    groups(interval.now(), points);
    points.flush();
  }

  private static void broker(MetricSnapshot now, Points points) {
    points.counter("kafka.message.count", "{message}", now.sum(TOPIC + "messagesin_total", TOTAL));
    // The convention is `direction`; `state` remains for existing queries.
    String io = "kafka.network.io";
    points.counter(
        io,
        "By",
        now.sum(TOPIC + "bytesin_total", TOTAL),
        text("direction", "in"),
        text("state", "in"));
    points.counter(
        io,
        "By",
        now.sum(TOPIC + "bytesout_total", TOTAL),
        text("direction", "out"),
        text("state", "out"));
    points.upDownCounter(
        "kafka.partition.count", "{partition}", now.value(REPLICAS + "partitioncount"));
    points.upDownCounter(
        "kafka.partition.underReplicated",
        "{partition}",
        now.value(REPLICAS + "underreplicatedpartitions"));
    String isr = "kafka.isr.operation.count";
    points.counter(
        isr, "{operation}", now.value(REPLICAS + "isrshrinks_total"), text("operation", "shrink"));
    points.counter(
        isr, "{operation}", now.value(REPLICAS + "isrexpands_total"), text("operation", "expand"));
    points.gauge(
        "kafka.lag.max",
        "{message}",
        now.all("millrace_follower_max_lag").stream().mapToDouble(Sample::value).max().orElse(0));
  }

  private static void requests(Interval interval, Points points) {
    MetricSnapshot now = interval.now();
    for (String api : new String[] {"Produce", "Fetch"}) {
      String type = api.toLowerCase(Locale.ROOT);
      Predicate<Sample> same = sample -> sample.label("request").equals(api);
      KeyValue of = text("type", type);
      points.counter(
          "kafka.request.count", "{request}", now.sum(REQUEST + "requests_total", same), of);
      points.counter(
          "kafka.request.failed", "{request}", now.sum(REQUEST + "errors_total", same), of);
    }
    for (String api : List.of("Produce", "FetchConsumer", "FetchFollower")) {
      Predicate<Sample> same = sample -> sample.label("request").equals(api);
      KeyValue of = text("type", api);
      points.counter(
          "kafka.request.time.total", "ms", now.sum(REQUEST + "totaltimems_sum", same), of);
      String times = REQUEST + "totaltimems";
      points.latency("kafka.request.time.50p", interval.quantile(times, 0.5, same), of);
      points.latency("kafka.request.time.99p", interval.quantile(times, 0.99, same), of);
    }
    if (now.has("kafka_network_requestchannel_requestqueuesize")) {
      points.upDownCounter(
          "kafka.request.queue",
          "{request}",
          now.sum("kafka_network_requestchannel_requestqueuesize", _ -> true));
    }
  }

  private static void controller(MetricSnapshot now, MetadataImage image, Points points) {
    String offline = CONTROLLER + "kafkacontroller_offlinepartitionscount";
    if (!now.has(offline)) {
      return;
    }
    double active = now.value(CONTROLLER + "kafkacontroller_activecontrollercount");
    points.upDownCounter("kafka.controller.active.count", "{controller}", active);
    points.upDownCounter("kafka.partition.offline", "{partition}", now.value(offline));
    points.counter(
        "kafka.leaderElection.unclean.count",
        "{election}",
        now.value(CONTROLLER + "controllerstats_uncleanleaderelections_total"));
    if (active > 0) {
      points.upDownCounter("kafka.brokers", "{broker}", image.cluster().brokers().size());
    }
  }

  private void partitions(MetricSnapshot now, MetadataImage image, Points points) {
    var starts = now.index("kafka_log_log_logstartoffset");
    for (Sample end : now.all("kafka_log_log_logendoffset")) {
      TopicImage topic = image.topics().getTopic(end.label("topic"));
      int index = Integer.parseInt(end.label("partition"));
      PartitionRegistration partition = topic == null ? null : topic.partitions().get(index);
      if (topic != null && partition != null && partition.leader == nodeId) {
        KeyValue[] of = {text("topic", topic.name()), integer("partition", index)};
        points.gauge("kafka.partition.current_offset", "1", end.value(), of);
        points.gauge("kafka.partition.oldest_offset", "1", starts.applyAsDouble(end.labels()), of);
        points.upDownCounter(
            "kafka.partition.replicas", "{replica}", partition.replicas.length, of);
        points.upDownCounter(
            "kafka.partition.replicas_in_sync", "{replica}", partition.isr.length, of);
        if (index == 0) {
          points.upDownCounter(
              "kafka.topic.partitions",
              "{partition}",
              topic.partitions().size(),
              text("topic", topic.name()));
        }
      }
    }
  }

  private static void groups(MetricSnapshot now, Points points) {
    perGroup(now, "kafka_consumergroup_current_offset", "offset", points);
    perGroup(now, "kafka_consumergroup_lag", "lag", points);
    now.all("kafka_consumergroup_members")
        .forEach(sample ->
            points.upDownCounter(
                "kafka.consumer_group.members",
                "{member}",
                sample.value(),
                text("group", sample.label("consumergroup"))));
  }

  private record OfTopic(String group, String topic) {}

  private static void perGroup(MetricSnapshot now, String figure, String name, Points points) {
    Map<OfTopic, Double> sums = new HashMap<>();
    for (Sample sample : now.all(figure)) {
      String group = sample.label("consumergroup");
      String topic = sample.label("topic");
      String metric = "kafka.consumer_group." + name;
      int partition = Integer.parseInt(sample.label("partition"));
      points.gauge(
          metric,
          "1",
          sample.value(),
          text("group", group),
          text("topic", topic),
          integer("partition", partition));
      sums.merge(new OfTopic(group, topic), sample.value(), Double::sum);
    }
    sums.forEach((of, sum) ->
        points.gauge(
            "kafka.consumer_group." + name + "_sum",
            "1",
            sum,
            text("group", of.group()),
            text("topic", of.topic())));
  }
}
