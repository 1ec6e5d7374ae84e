package io.millrace.management.metrics.group;

import io.millrace.admin.group.Arrivals;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.topic.LogRange;
import io.millrace.coordination.group.GroupView;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The groups that this broker coordinates: how many are in which state, and the lag of each, by
/// the names of the Kafka exporter. A monitor.
public final class GroupFigures implements MetricSource {

  /// Several scrapers, or one that wants two kinds of names, share a look.
  private static final long FRESH_NANOS = 1_000_000_000L;

  /// Per metric. Clients decide how many groups there are, so the heap must bound it.
  private static final long MAX_SERIES =
      Math.min(100_000, Runtime.getRuntime().maxMemory() / 4_096);

  private static final String COUNTS = "kafka_coordinator_group_groupmetadatamanager_numgroups";

  private record Series(Labels labels, PartitionLag lag) {}

  private record Group(String id, String state, int members, long expired, long unknown) {}

  /// Never changed once published, so a slow scraper holds no lock.
  private record Snapshot(List<Group> groups, List<Series> series) {}

  private final Supplier<CompletableFuture<List<GroupView>>> groups;
  private final PartitionEnds ends;
  private final RecordAges ages;
  private final Clock clock;

  private volatile Snapshot snapshot = new Snapshot(List.of(), List.of());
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
          Set<TopicPartition> partitions = new LinkedHashSet<>();
          for (GroupView group : found) {
            partitions.addAll(group.offsets().keySet());
            partitions.addAll(group.assigned());
          }
          ends.find(partitions, ranges -> take(found, ranges, then));
        });
  }

  private synchronized boolean isFresh() {
    return looked && clock.nanos() - lookedNanos < FRESH_NANOS;
  }

  private void take(List<GroupView> found, Map<TopicPartition, LogRange> ranges, Runnable then) {
    var next = new Snapshot(new ArrayList<>(), new ArrayList<>());
    Map<TopicPartition, Long> oldestUnread = new LinkedHashMap<>();
    for (GroupView group : found) {
      GroupProgress progress =
          GroupProgress.of(group.offsets(), group.assigned(), ranges)
              .filter(it -> ends.exists(it.partition()));
      next.groups.add(
          new Group(
              group.id(), group.state(), group.members(), progress.expired(), progress.unknown()));
      for (PartitionLag lag : progress.partitions()) {
        Arrivals.Waiting unread = lag.next();
        oldestUnread.merge(
            lag.partition(), unread == null ? Long.MAX_VALUE : unread.offset(), Math::min);
        if (next.series.size() < MAX_SERIES) {
          next.series.add(new Series(labels(group.id(), lag.partition()), lag));
        }
      }
    }
    synchronized (this) {
      looked = true;
      lookedNanos = clock.nanos();
      snapshot = next;
    }
    Map<TopicPartition, Long> highWatermarks = new LinkedHashMap<>();
    ranges.forEach((partition, range) -> highWatermarks.put(partition, range.end()));
    ages.look(oldestUnread, highWatermarks, clock.wallMs(), then);
  }

  private static Labels labels(String group, TopicPartition partition) {
    return Labels.of(
        "consumergroup",
        group,
        "topic",
        partition.topic(),
        "partition",
        Integer.toString(partition.partition()));
  }

  @Override
  public void write(MetricSink out) {
    count(out, "", "Groups that this broker coordinates.");
    count(out, "stable", "Stable groups.", "Stable");
    count(out, "empty", "Groups without members.", "Empty");
    count(out, "dead", "Groups that are being removed.", "Dead");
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
        "Groups whose members are applying a new assignment.",
        "CompletingRebalance",
        "Reconciling");
    Snapshot now = snapshot;
    perGroup(out, now, "kafka_consumergroup_members", "Members of the group.", Group::members);
    perGroup(
        out,
        now,
        "millrace_consumergroup_expired_records",
        "The part of the lag that was deleted before the group read it.",
        Group::expired);
    perGroup(
        out,
        now,
        "millrace_consumergroup_unknown_lag_partitions",
        "Partitions whose lag is unknown because their leader does not respond.",
        Group::unknown);
    lags(
        out,
        now,
        "kafka_consumergroup_current_offset",
        "Committed offset.",
        PartitionLag::committed);
    lags(
        out,
        now,
        "kafka_consumergroup_lag",
        "Records between the committed offset and the end of the partition.",
        PartitionLag::lag);
    if (out.names() == Names.CONFLUENT) {
      lags(
          out,
          now,
          "kafka_consumergroup_uncommitted_offsets",
          "Equal to kafka_consumergroup_lag.",
          PartitionLag::lag);
    }
    lags(
        out,
        now,
        "kafka_consumer_lag_millis",
        "Age of the first record that the group has not committed.",
        this::delayMs);
  }

  /// @param states none for all
  private void count(MetricSink out, String name, String help, String... states) {
    List<String> counted = List.of(states);
    out.single(
        COUNTS + name,
        Kind.GAUGE,
        help,
        snapshot.groups.stream()
            .filter(group -> counted.isEmpty() || counted.contains(group.state()))
            .count());
  }

  private @Nullable Long delayMs(PartitionLag lag) {
    if (lag.range() == null) {
      return null;
    }
    Arrivals.Waiting unread = lag.next();
    return unread == null ? 0 : ages.ageMs(lag.partition(), unread.offset());
  }

  /// An unknown value has no sample.
  private static void lags(
      MetricSink out,
      Snapshot now,
      String name,
      String help,
      Function<PartitionLag, @Nullable Long> of) {
    out.family(name, Kind.GAUGE, help);
    for (Series series : now.series) {
      Long value = of.apply(series.lag);
      if (value != null) {
        out.sampleAt(series.labels, value.longValue());
      }
    }
  }

  private static void perGroup(
      MetricSink out, Snapshot now, String name, String help, ToLongFunction<Group> of) {
    out.family(name, Kind.GAUGE, help);
    now.groups.stream()
        .limit(MAX_SERIES)
        .forEach(
            group -> out.sampleAt(Labels.of("consumergroup", group.id), of.applyAsLong(group)));
  }
}
