package io.millrace.management.metrics.source;

import io.millrace.admin.report.RepairStatus;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.Objects;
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
    writeRepairs(out, Objects.requireNonNullElse(RepairStatus.of(image), RepairStatus.NONE));
  }

  private static void writeRepairs(MetricSink out, RepairStatus repair) {
    out.family(
            "millrace_repair_replicas",
            Kind.GAUGE,
            "Replicas on failed brokers and disks, by the state of their repair.")
        .sample(repair.scheduled(), "state", "scheduled")
        .sample(repair.queued(), "state", "queued")
        .sample(repair.copying(), "state", "copying")
        .sample(
            repair.blocked().stream().mapToInt(RepairStatus.Blocked::replicas).sum(),
            "state",
            "blocked");
    out.single(
        "millrace_repair_remaining_bytes",
        Kind.GAUGE,
        "Bytes that the queued and running repairs still copy.",
        repair.remainingBytes());
    out.single(
        "millrace_repair_remaining_seconds",
        Kind.GAUGE,
        "Estimated time until the running repairs end, -1 if unknown.",
        seconds(repair.remainingMs()));
    out.single(
        "millrace_repair_start_time_seconds",
        Kind.GAUGE,
        "End of the next countdown to a repair, in seconds since 1970; -1 for none.",
        seconds(repair.startMs()));
  }

  private static double seconds(long ms) {
    return ms < 0 ? -1 : ms / 1e3;
  }
}
