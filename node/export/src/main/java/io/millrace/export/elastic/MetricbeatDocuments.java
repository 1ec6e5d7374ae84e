package io.millrace.export.elastic;

import io.millrace.export.event.EcsForm;
import io.millrace.export.figures.MetricSnapshot;
import io.millrace.export.figures.Sample;
import io.millrace.management.json.JsonLine;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/// What Metricbeat's Kafka module would write, so that its dashboard works without it: the metric
/// sets `partition` and `consumergroup`. Each broker tells of its own replicas, and of the groups
/// that it coordinates.
public final class MetricbeatDocuments {

  static final String INDEX = "metricbeat-millrace";

  private final int nodeId;
  private String address = "";

  public MetricbeatDocuments(int nodeId) {
    this.nodeId = nodeId;
  }

  public void write(MetricSnapshot reading, MetadataImage image, Consumer<Document> documents) {
    address = address(image);
    partitions(reading, image, documents);
    groups(reading, documents);
  }

  /// Where clients reach this broker.
  private String address(MetadataImage image) {
    BrokerRegistration broker = image.cluster().broker(nodeId);
    return broker == null
        ? ""
        : broker.listeners().values().stream()
            .findFirst()
            .map(endpoint -> Utils.formatAddress(endpoint.host(), endpoint.port()))
            .orElse("");
  }

  private void partitions(MetricSnapshot reading, MetadataImage image, Consumer<Document> into) {
    var starts = reading.index("kafka_log_log_logstartoffset");
    for (Sample end : reading.all("kafka_log_log_logendoffset")) {
      String topic = end.label("topic");
      int index = Integer.parseInt(end.label("partition"));
      TopicImage known = image.topics().getTopic(topic);
      PartitionRegistration partition = known == null ? null : known.partitions().get(index);
      if (partition != null) {
        String id = index + "-" + topic;
        JsonLine json =
            begin(reading, "partition")
                .with("kafka.topic.name", topic)
                .with("kafka.partition.id", index)
                .with("kafka.partition.topic_id", id)
                .with("kafka.partition.topic_broker_id", id + "-" + nodeId)
                .with("kafka.partition.broker.id", nodeId)
                .with("kafka.partition.partition.leader", partition.leader)
                .with("kafka.partition.partition.replica", nodeId)
                .with("kafka.partition.partition.is_leader", partition.leader == nodeId)
                .with("kafka.partition.partition.insync_replica", isIn(partition.isr))
                .with("kafka.partition.offset.oldest", starts.applyAsDouble(end.labels()))
                .with("kafka.partition.offset.newest", end.value());
        into.accept(Document.of(INDEX, json.toString()));
      }
    }
  }

  private boolean isIn(int[] brokers) {
    for (int broker : brokers) {
      if (broker == nodeId) {
        return true;
      }
    }
    return false;
  }

  private void groups(MetricSnapshot reading, Consumer<Document> into) {
    var lags = reading.index("kafka_consumergroup_lag");
    for (Sample offset : reading.all("kafka_consumergroup_current_offset")) {
      int index = Integer.parseInt(offset.label("partition"));
      JsonLine json =
          begin(reading, "consumergroup")
              .with("kafka.topic.name", offset.label("topic"))
              .with("kafka.partition.id", index)
              .with("kafka.partition.topic_id", index + "-" + offset.label("topic"))
              .with("kafka.consumergroup.id", offset.label("consumergroup"))
              .with("kafka.consumergroup.topic", offset.label("topic"))
              .with("kafka.consumergroup.partition", index)
              .unlessEmpty("kafka.consumergroup.client.id", offset.label("client_id"))
              .with("kafka.consumergroup.offset", offset.value())
              .with("kafka.consumergroup.consumer_lag", lags.applyAsDouble(offset.labels()));
      into.accept(Document.of(INDEX, json.toString()));
    }
  }

  private JsonLine begin(MetricSnapshot reading, String set) {
    return new JsonLine()
        .with("@timestamp", EcsForm.time(reading.timeMs()))
        .with("event.module", "kafka")
        .with("event.dataset", "kafka." + set)
        .with("metricset.name", set)
        .with("service.type", "kafka")
        .unlessEmpty("service.address", address)
        .with("kafka.broker.id", nodeId)
        .unlessEmpty("kafka.broker.address", address);
  }
}
