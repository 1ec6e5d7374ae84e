package io.millrace.management.metrics.source;

import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.PartitionRegistration;

/// This broker as a member of its cluster, and what it tells of topics as a whole. The menus of
/// most boards are made of these.
public record BrokerFigures(
    int nodeId,
    Supplier<MetadataImage> metadata,
    Supplier<BrokerState> state,
    FetchSessions sessions,
    Fetchers fetchers)
    implements MetricSource {

  @Override
  public void write(MetricSink out) {
    out.single(
        "kafka_server_kafkaserver_brokerstate",
        Kind.GAUGE,
        "1 starting, 2 recovering, 3 running, 6 in controlled shutdown, 7 shutting down.",
        state.get().value());
    BrokerRegistration registration = metadata.get().cluster().broker(nodeId);
    out.family(
        "kafka_broker_info",
        Kind.GAUGE,
        "Always 1. The labels give this broker's id and advertised address.");
    if (registration != null && !registration.listeners().isEmpty()) {
      var endpoint = registration.listeners().values().iterator().next();
      out.sample(
          1,
          "id",
          Integer.toString(nodeId),
          "address",
          Utils.formatAddress(endpoint.host(), endpoint.port()));
    }
    topics(out);
    out.single(
        "kafka_server_fetchsessioncache_numincrementalfetchsessions",
        Kind.GAUGE,
        "Fetch sessions.",
        sessions.size());
    out.meter(
            "kafka_server_fetchsessioncache_incrementalfetchsessionevictions",
            "Evicted fetch sessions.")
        .sample(sessions.evictions());
    fetchers.write(out, nodeId, metadata.get());
  }

  /// By the names of the Kafka exporter.
  private void topics(MetricSink out) {
    var topics = metadata.get().topics().topicsByName().values();
    out.family(
        "kafka_topic_partitions",
        Kind.GAUGE,
        "Partitions of a topic, reported by the leader of its first online partition.");
    for (TopicImage topic : topics) {
      if (firstLeader(topic) == nodeId) {
        out.sample(topic.partitions().size(), "topic", topic.name());
      }
    }
    if (out.names() == Names.STRIMZI) {
      out.family(
          "kafka_topic_partition_leader_is_preferred",
          Kind.GAUGE,
          "1 if the preferred replica leads the partition.");
      for (TopicImage topic : topics) {
        topic
            .partitions()
            .forEach((index, partition) -> {
              if (partition.leader == nodeId) {
                out.sampleAt(
                    Labels.of("topic", topic.name(), "partition", index.toString()),
                    partition.hasPreferredLeader() ? 1 : 0);
              }
            });
      }
    }
  }

  private static int firstLeader(TopicImage topic) {
    for (int i = 0; i < topic.partitions().size(); i++) {
      PartitionRegistration partition = topic.partitions().get(i);
      if (partition != null && partition.leader >= 0) {
        return partition.leader;
      }
    }
    return -1;
  }
}
