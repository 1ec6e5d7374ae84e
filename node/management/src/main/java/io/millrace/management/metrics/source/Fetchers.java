package io.millrace.management.metrics.source;

import io.millrace.management.metrics.Lookback;
import io.millrace.replication.Partitions;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// How often this broker fetches from those that it follows: Kafka's `MinFetchRate`. One that has
/// fallen silent shows as 0. Also the state of the links to those brokers.
public final class Fetchers {

  private final Partitions partitions;
  private final Clock clock;
  private final Lookback<Map<Integer, Long>> before;

  public Fetchers(Partitions partitions, Clock clock) {
    this.partitions = partitions;
    this.clock = clock;
    this.before = new Lookback<>(Map.of(), clock.nanos());
  }

  void write(MetricSink out, int nodeId, MetadataImage image) {
    Map<Integer, Long> answered = new TreeMap<>();
    for (TopicImage topic : image.topics().topicsById().values()) {
      for (PartitionRegistration partition : topic.partitions().values()) {
        int leader = partition.leader;
        if (leader >= 0 && leader != nodeId && Replicas.contains(partition.replicas, nodeId)) {
          answered.computeIfAbsent(leader, partitions::fetchesAnsweredBy);
        }
      }
    }
    long now = clock.nanos();
    Lookback.Mark<Map<Integer, Long>> base = before.ask(new HashMap<>(answered), now);
    double least =
        answered.entrySet().stream()
            .mapToDouble(of -> of.getValue() - base.value().getOrDefault(of.getKey(), 0L))
            .min()
            .orElse(0);
    out.family(
            "kafka_server_replicafetchermanager_minfetchrate",
            Kind.GAUGE,
            "The lowest rate of fetch responses per second from any leader, over the last minute or"
                + " two.")
        .sample(least / base.secondsUntil(now), "clientid", "Replica");
    out.family(
            "kafka_server_replicafetchermanager_failedpartitionscount",
            Kind.GAUGE,
            "Followers that cannot append their leader's records.")
        .sample(partitions.failedFollowers(), "clientid", "Replica");
    writeLinks(out, answered.keySet());
  }

  private void writeLinks(MetricSink out, Set<Integer> leaders) {
    var roundTrips =
        out.family(
            "millrace_broker_round_trip_seconds",
            Kind.GAUGE,
            "Round-trip time of pipelined fetches to a leader, excluding the wait for records.");
    for (int leader : leaders) {
      long nanos = partitions.roundTripNanosTo(leader);
      if (nanos >= 0) {
        roundTrips.sample(nanos / 1e9, "broker", Integer.toString(leader));
      }
    }
    out.family(
            "millrace_unreachable_brokers",
            Kind.GAUGE,
            "Unfenced brokers in other regions that do not reach this one.")
        .sample(partitions.regionLinks().unreachable().size());
  }
}
