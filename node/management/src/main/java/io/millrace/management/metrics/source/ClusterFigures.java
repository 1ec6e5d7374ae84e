package io.millrace.management.metrics.source;

import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;

/// How far this node has followed the metadata, and who leads the quorum as far as it knows:
/// Kafka's `broker-metadata-metrics`, and `KafkaServer`'s state.
public record ClusterFigures(Supplier<MetadataImage> metadata, IntSupplier quorumLeader)
    implements MetricSource {

  @Override
  public void write(MetricSink out) {
    var image = metadata.get();
    out.single(
        "kafka_server_broker_metadata_metrics_last_applied_record_offset",
        Kind.GAUGE,
        "Offset of the last applied metadata record.",
        image.highestOffsetAndEpoch().offset());
    out.single(
        "kafka_server_broker_metadata_metrics_last_applied_record_timestamp",
        Kind.GAUGE,
        "Timestamp of the last applied metadata record, in milliseconds since 1970.",
        image.provenance().lastContainedLogTimeMs());
    out.single(
        "kafka_server_metadataloader_currentmetadataversion",
        Kind.GAUGE,
        "The feature level of metadata.version, 0 until it is known.",
        image.features().metadataVersion().map(it -> (int) it.featureLevel()).orElse(0));
    out.single(
        "millrace_quorum_leader",
        Kind.GAUGE,
        "The node that leads the metadata quorum, -1 for none.",
        quorumLeader.getAsInt());
    long fenced =
        image.cluster().brokers().values().stream().filter(broker -> broker.fenced()).count();
    out.single(
        "millrace_cluster_brokers",
        Kind.GAUGE,
        "Registered brokers, including fenced ones.",
        image.cluster().brokers().size());
    out.single("millrace_cluster_fenced_brokers", Kind.GAUGE, "Fenced brokers.", fenced);
  }
}
