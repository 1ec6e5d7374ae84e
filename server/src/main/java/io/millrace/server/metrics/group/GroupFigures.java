package io.millrace.server.metrics.group;

import io.millrace.coordination.group.GroupView;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/// The groups that this broker coordinates: how many are in which state, and the lag of each, by
/// the names of the Kafka exporter. A monitor.
public final class GroupFigures implements MetricSource {

  /// Several scrapers, or one that wants two kinds of names, share a look.
  private static final long FRESH_NANOS = 1_000_000_000L;

  /// Lines of a scrape. Clients choose how many groups there are.
  private static final int MOST_LAGS = 100_000;

  private static final String COUNTS = "kafka_coordinator_group_groupmetadatamanager_numgroups";

  private record Lag(Labels labels, TopicPartition partition, long committed, long records) {}

  private final Supplier<CompletableFuture<List<GroupView>>> groups;
  private final PartitionEnds ends;
  private final RecordAges ages;
  private final Clock clock;

  private List<GroupView> lastGroups = List.of();
  private List<Lag> lags = List.of();
  private boolean looked;
  private long lookedNanos;

  /// @param groups that are coordinated here
  public GroupFigures(
      Supplier<CompletableFuture<List<GroupView>>> groups, PartitionEnds ends, Clock clock) {
    this.groups = groups;
    this.ends = ends;
    this.ages = new RecordAges(ends::findSince);
    this.clock = clock;
  }

  @Override
  public void refresh(Runnable then) {
    if (isFresh()) {
      then.run();
      return;
    }
    groups
        .get()
        .whenComplete((found, failure) -> {
          if (failure != null) {
            then.run();
            return;
          }
          Map<TopicPartition, Long> lowest = lowestCommits(found);
          ends.find(
              lowest.keySet(),
              known -> {
                take(found, known);
                ages.look(lowest, known, clock.wallMs(), then);
              });
        });
  }

  private static Map<TopicPartition, Long> lowestCommits(List<GroupView> found) {
    Map<TopicPartition, Long> lowest = new LinkedHashMap<>();
    for (GroupView group : found) {
      group.offsets().forEach((partition, offset) -> lowest.merge(partition, offset, Math::min));
    }
    return lowest;
  }

  private synchronized boolean isFresh() {
    return looked && clock.nanos() - lookedNanos < FRESH_NANOS;
  }

  private synchronized void take(List<GroupView> found, Map<TopicPartition, Long> known) {
    looked = true;
    lookedNanos = clock.nanos();
    List<Lag> next = new ArrayList<>();
    for (GroupView group : found) {
      group
          .offsets()
          .forEach((partition, committed) -> {
            Long end = known.get(partition);
            if (end != null && next.size() < MOST_LAGS) {
              next.add(lag(group.id(), partition, committed, end));
            }
          });
    }
    lastGroups = found;
    lags = next;
  }

  private static Lag lag(String group, TopicPartition partition, long committed, long end) {
    return new Lag(
        Labels.of(
            "consumergroup",
            group,
            "topic",
            partition.topic(),
            "partition",
            Integer.toString(partition.partition())),
        partition,
        committed,
        Math.max(0, end - committed));
  }

  @Override
  public synchronized void write(MetricSink out) {
    count(out, "", "Groups that this broker coordinates.");
    count(out, "stable", "Groups at work.", "Stable");
    count(out, "empty", "Groups without members.", "Empty");
    count(out, "dead", "Groups about to be forgotten.", "Dead");
    count(
        out,
        "preparingrebalance",
        "Groups that wait for their members, or for an assignment.",
        "PreparingRebalance",
        "Assigning",
        "NotReady");
    count(
        out,
        "completingrebalance",
        "Groups whose members take their partitions over.",
        "CompletingRebalance",
        "Reconciling");
    lags(out, "kafka_consumergroup_current_offset", "Committed offset.", Lag::committed);
    lags(
        out,
        "kafka_consumergroup_lag",
        "Records between what the group has committed and the partition's end.",
        Lag::records);
    if (out.names() == Names.CONFLUENT) {
      lags(out, "kafka_consumergroup_uncommitted_offsets", "The same.", Lag::records);
    }
    lags(
        out,
        "kafka_consumer_lag_millis",
        "How long ago the first record was written that the group has not committed.",
        lag -> ages.ageMs(lag.partition, lag.committed));
  }

  /// @param states none for all
  private void count(MetricSink out, String name, String help, String... states) {
    List<String> counted = List.of(states);
    out.single(
        COUNTS + name,
        Kind.GAUGE,
        help,
        lastGroups.stream()
            .filter(group -> counted.isEmpty() || counted.contains(group.state()))
            .count());
  }

  private void lags(MetricSink out, String name, String help, ToLongFunction<Lag> of) {
    out.family(name, Kind.GAUGE, help);
    for (Lag lag : lags) {
      out.sampleAt(lag.labels(), of.applyAsLong(lag));
    }
  }
}
