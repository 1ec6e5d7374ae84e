package io.millrace.cli.top;

import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.cli.top.Sample.Extent;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Makes figures of two looks: what grew between them, by the seconds that passed.
final class Rates {
  private final @Nullable Sample before;
  private final Sample now;
  private final double sizedSeconds;
  private final double countedSeconds;

  /// Records that groups have committed a second.
  private final Map<TopicPartition, Double> read = new HashMap<>();

  private Rates(@Nullable Sample before, Sample now) {
    this.before = before;
    this.now = now;
    this.sizedSeconds = before == null ? Double.NaN : seconds(before.sizedNs(), now.sizedNs());
    this.countedSeconds =
        before == null ? Double.NaN : seconds(before.countedNs(), now.countedNs());
  }

  private static double seconds(long fromNs, long toNs) {
    return (double) Math.max(1, toNs - fromNs) / TimeUnit.SECONDS.toNanos(1);
  }

  /// @param before null after the first look
  static Figures between(@Nullable Sample before, Sample now, Instant at) {
    return new Rates(before, now).figures(at);
  }

  private Figures figures(Instant at) {
    List<Figures.Group> groups = groups();
    Map<String, Figures.Topic> topics = new TreeMap<>();
    Map<Integer, double[]> traffic = new HashMap<>();
    now.partitions()
        .forEach((partition, extent) -> {
          Figures.Topic its = partition(partition, extent);
          topics.merge(its.name(), its, Rates::sum);
          double[] sums = traffic.computeIfAbsent(extent.leader(), _ -> new double[2]);
          sums[0] += its.recordsIn();
          sums[1] += its.bytesIn();
        });
    useCounters(topics);
    // A broker that leads nothing takes nothing in.
    double idle = before == null ? Double.NaN : 0;
    List<Figures.Broker> brokers =
        now.brokers().stream()
            .map(broker ->
                broker(
                    broker, traffic.getOrDefault(broker.facts().id(), new double[] {idle, idle})))
            .toList();
    return new Figures(
        at,
        now.diagnosis(),
        brokers,
        List.copyOf(topics.values()),
        groups,
        now.hidden(),
        now.allGroups(),
        now.clients(),
        now.allClients());
  }

  /// Replaces the estimate from committed offsets where the brokers count fetched bytes.
  private void useCounters(Map<String, Figures.Topic> topics) {
    FetchCounters from = before == null ? null : before.fetched();
    FetchCounters to = now.fetched();
    if (from == null || to == null) {
      return;
    }
    Map<String, Double> rates = to.ratesSince(from);
    now.partitions()
        .forEach((partition, extent) -> {
          if (!to.covers(from, extent.leader())) {
            rates.remove(partition.topic());
          }
        });
    topics.replaceAll((name, it) ->
        new Figures.Topic(
            name,
            it.partitions(),
            it.recordsIn(),
            it.bytesIn(),
            rates.getOrDefault(name, Double.NaN),
            it.growth(),
            it.bytes()));
  }

  private static Figures.Broker broker(Sample.Broker broker, double[] traffic) {
    Double answerMs = broker.answerMs();
    return new Figures.Broker(
        broker.facts().id(),
        broker.facts().address(),
        broker.facts().state(),
        broker.facts().leaders(),
        traffic[0],
        traffic[1],
        broker.facts().bytes(),
        broker.disk().isKnown()
            ? 100.0 * broker.disk().usedBytes() / broker.disk().totalBytes()
            : Double.NaN,
        answerMs == null ? Double.NaN : answerMs);
  }

  private Figures.Topic partition(TopicPartition partition, Extent extent) {
    Extent earlier = before == null ? null : before.partitions().get(partition);
    double records =
        Math.max(0, grown(earlier, earlier == null ? null : earlier.end(), extent.end()))
            / countedSeconds;
    double growth =
        grown(earlier, earlier == null ? null : earlier.bytes(), extent.bytes()) / sizedSeconds;
    // Where something was deleted, growth does not tell what came in.
    boolean trimmed =
        growth < 0 || earlier != null && !Objects.equals(earlier.start(), extent.start());
    double in = trimmed ? records * extent.recordBytes() : growth;
    double out = read.getOrDefault(partition, 0.0) * extent.recordBytes();
    Long bytes = extent.bytes();
    return new Figures.Topic(
        partition.topic(),
        1,
        records,
        in,
        before == null ? Double.NaN : out,
        growth,
        bytes == null ? Double.NaN : bytes);
  }

  /// A partition that was not there began at 0.
  private static double grown(@Nullable Extent earlier, @Nullable Long from, @Nullable Long to) {
    return to == null || earlier != null && from == null
        ? Double.NaN
        : to - (double) (from == null ? 0 : from);
  }

  private static Figures.Topic sum(Figures.Topic one, Figures.Topic other) {
    return new Figures.Topic(
        one.name(),
        one.partitions() + other.partitions(),
        one.recordsIn() + other.recordsIn(),
        one.bytesIn() + other.bytesIn(),
        one.bytesOut() + other.bytesOut(),
        one.growth() + other.growth(),
        one.bytes() + other.bytes());
  }

  private List<Figures.Group> groups() {
    Map<String, GroupSnapshot> earlier = new HashMap<>();
    if (before != null) {
      before.groups().forEach(group -> earlier.put(group.snapshot().id(), group.snapshot()));
    }
    return now.groups().stream()
        .map(group -> group(earlier.get(group.snapshot().id()), group))
        .toList();
  }

  private Figures.Group group(@Nullable GroupSnapshot earlier, Sample.Group group) {
    Map<TopicPartition, Long> from = earlier == null ? Map.of() : earlier.committed();
    double sum = before == null ? Double.NaN : 0;
    for (PartitionLag each : group.progress().partitions()) {
      Long committed = each.committed();
      Long offset = from.get(each.partition());
      if (committed != null && offset != null) {
        double records = Math.max(0, committed - offset) / countedSeconds;
        read.merge(each.partition(), records, Double::sum);
        sum += records;
      }
    }
    Long behindMs = group.delayMs();
    return new Figures.Group(
        group.snapshot().id(),
        group.snapshot().state().toString(),
        group.snapshot().members().size(),
        group.progress().lag(),
        group.progress().isComplete(),
        behindMs == null ? Double.NaN : behindMs,
        sum);
  }
}
