package io.millrace.management.metrics.source;

import io.millrace.management.metrics.MetricDetails;
import io.millrace.replication.Partitions;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// How the partitions of this broker are, and what they have done: Kafka's `ReplicaManager`,
/// `Partition`, `Log` and [TopicFigures].
public final class PartitionFigures implements MetricSource {

  private record Snapshot(PartitionRows rows, TrafficBook.Reading traffic) {}

  /// Kafka's allowance for the coordinator to abort a transaction that has timed out.
  private static final long ABORT_GRACE_MS = 300_000;

  private final Partitions partitions;
  private final Executor reader;
  private final Clock clock;
  private final int maxTransactionMs;
  private volatile @Nullable Snapshot latest;

  /// @param reader a serial executor that takes the partitions' guards in place of the scraper
  public PartitionFigures(
      Partitions partitions, Executor reader, Clock clock, int maxTransactionMs) {
    this.partitions = partitions;
    this.reader = reader;
    this.clock = clock;
    this.maxTransactionMs = maxTransactionMs;
  }

  @Override
  public void refresh(Runnable then) {
    reader.execute(() -> {
      latest = read();
      then.run();
    });
  }

  private Snapshot read() {
    return new Snapshot(
        PartitionRows.of(partitions.table().partitions()), partitions.traffic().read());
  }

  @Override
  public void write(MetricSink out) {
    Snapshot snapshot = Objects.requireNonNullElseGet(latest, this::read);
    PartitionRows all = snapshot.rows;
    TopicFigures.write(out, snapshot.traffic);
    replicas(out, all);
    logs(out, all);
    followers(out, all);
    PartitionRows led = all.only(PartitionStatus::leads);
    partitions(out, all, led);
    ends(out, led);
    long lateBeforeMs = clock.wallMs() - maxTransactionMs - ABORT_GRACE_MS;
    gauge(
        out,
        "partitionswithlatetransactionscount",
        "Leader partitions with a transaction open 5 minutes beyond transaction.max.timeout.ms.",
        led.count(it -> it.oldestTransactionMs() >= 0 && it.oldestTransactionMs() < lateBeforeMs));
    if (out instanceof MetricDetails details) {
      all.statuses().forEach(details::onReplica);
    }
  }

  private static void replicas(MetricSink out, PartitionRows all) {
    gauge(out, "partitioncount", "Replicas on this broker.", all.count(_ -> true));
    gauge(
        out,
        "leadercount",
        "Partitions that this broker leads.",
        all.count(PartitionStatus::leads));
    gauge(
        out,
        "underreplicatedpartitions",
        "Leader partitions with fewer in-sync replicas than assigned replicas.",
        all.count(PartitionStatus::isUnderReplicated));
    gauge(
        out,
        "underminisrpartitioncount",
        "Leader partitions that refuse acks=all.",
        all.count(PartitionStatus::isUnderMinIsr));
    gauge(
        out,
        "atminisrpartitioncount",
        "Leader partitions that would refuse acks=all after losing one more replica.",
        all.count(PartitionStatus::isAtMinIsr));
    gauge(
        out,
        "offlinereplicacount",
        "Replicas whose log directory is offline.",
        all.count(PartitionStatus::offline));
    gauge(
        out,
        "reassigningpartitions",
        "Leader partitions that are being reassigned.",
        all.count(status -> status.leads() && status.reassigning()));
    gauge(
        out,
        "produceridcount",
        "Producer ids with state, summed over the replicas on this broker.",
        all.statuses().stream().mapToLong(PartitionStatus::producers).sum());
  }

  private static void gauge(MetricSink out, String name, String help, long value) {
    out.single("kafka_server_replicamanager_" + name, Kind.GAUGE, help, value);
  }

  private static void logs(MetricSink out, PartitionRows all) {
    all.write(
        out, "kafka_log_log_logstartoffset", "First offset.", PartitionStatus::logStartOffset);
    all.write(
        out,
        "kafka_log_log_logendoffset",
        "Offset of the next record.",
        PartitionStatus::logEndOffset);
    all.write(out, "kafka_log_log_size", "Bytes on disk.", PartitionStatus::bytes);
  }

  /// Kafka's brokers tell of every replica, and of what they follow always 0: only leaders do here.
  private static void partitions(MetricSink out, PartitionRows all, PartitionRows led) {
    led.write(
        out,
        "kafka_cluster_partition_underminisr",
        "1 if the partition refuses acks=all.",
        status -> status.isUnderMinIsr() ? 1 : 0);
    led.write(
        out,
        "kafka_cluster_partition_laststableoffsetlag",
        "Offsets that open transactions hide from read_committed consumers.",
        PartitionStatus::lastStableOffsetLag);
    switch (out.names()) {
      case STRIMZI -> {
        led.write(
            out,
            "kafka_cluster_partition_atminisr",
            "1 if the partition would refuse acks=all after losing one more replica.",
            status -> status.isAtMinIsr() ? 1 : 0);
        all.write(
            out,
            "kafka_cluster_partition_replicascount",
            "Assigned replicas. Followers report 0.",
            status -> status.leads() ? status.replicas() : 0);
      }
      case CONFLUENT ->
          led.write(
              out,
              "kafka_cluster_partition_underreplicated",
              "1 if the partition has fewer in-sync replicas than assigned replicas.",
              status -> status.isUnderReplicated() ? 1 : 0);
    }
  }

  /// By the names of the Kafka exporter. Only leaders tell, so that sums over nodes count once.
  private static void ends(MetricSink out, PartitionRows led) {
    led.write(
        out,
        "kafka_topic_partition_current_offset",
        "The high watermark.",
        PartitionStatus::highWatermark);
    if (out.names() == Names.STRIMZI) {
      led.write(
          out,
          "kafka_topic_partition_oldest_offset",
          "First offset.",
          PartitionStatus::logStartOffset);
      led.write(
          out, "kafka_topic_partition_replicas", "Assigned replicas.", PartitionStatus::replicas);
      led.write(
          out,
          "kafka_topic_partition_in_sync_replica",
          "Replicas in sync.",
          PartitionStatus::inSync);
      led.write(
          out,
          "kafka_topic_partition_under_replicated_partition",
          "1 if the partition has fewer in-sync replicas than assigned replicas.",
          status -> status.isUnderReplicated() ? 1 : 0);
    }
  }

  private static void followers(MetricSink out, PartitionRows all) {
    // Seen from the leader, where a follower that is dead shows, too.
    SortedMap<Integer, Long> lags = new TreeMap<>();
    long largest = 0;
    for (PartitionStatus status : all.statuses()) {
      status.followerLags().forEach((broker, lag) -> lags.merge(broker, lag, Math::max));
      largest = Math.max(largest, status.lag());
    }
    out.family(
        "millrace_follower_max_lag",
        Kind.GAUGE,
        "A follower's largest lag in records, over the partitions that this broker leads.");
    lags.forEach((broker, lag) -> out.sample(lag, "broker", Integer.toString(broker)));
    out.family(
            "kafka_server_replicafetchermanager_maxlag",
            Kind.GAUGE,
            "This broker's largest lag as a follower, in committed records.")
        .sample(largest, "clientid", "Replica");
  }
}
