package io.millrace.management.lag;

import io.millrace.admin.group.Arrivals;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.Problem;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The groups that this broker coordinates: how many are in which state, and the lag of each, by
/// the names of the Kafka exporter. Thread-safe.
public final class GroupFigures implements MetricSource {

  /// Concurrent scrapers share a measurement.
  private static final long FRESH_NANOS = 1_000_000_000L;

  /// Scrapes at the usual intervals need no lookups in the time index.
  private static final long ARRIVAL_TOLERANCE_MS = 125_000;

  private static final String COUNTS = "kafka_coordinator_group_groupmetadatamanager_numgroups";

  private static final Logger LOG = LoggerFactory.getLogger(GroupFigures.class);
  private static final Snapshot UNKNOWN =
      new Snapshot(Map.of(), List.of(), Set.of(), List.of(), List.of(), 0, false);

  private record Series(Labels labels, PartitionLag lag, @Nullable Long delayMs) {}

  private record Warning(String group, String topic, String kind) {}

  private record Group(String id, int members, long expired, long unknown) {}

  /// Never changed once published, so a slow scraper holds no lock.
  private record Snapshot(
      Map<String, Long> states,
      List<Group> groups,
      Set<String> stopped,
      List<Series> series,
      List<Warning> warnings,
      int omitted,
      boolean complete) {}

  private final LagService service;
  private final Function<LagService.Measurement, List<Problem>> health;
  private final EventLoop loop;
  private final Clock clock;
  private volatile Snapshot snapshot = UNKNOWN;
  private volatile long freshUntilNanos;

  /// The start of the oldest refresh that has no result yet.
  private final AtomicReference<@Nullable Long> pendingSinceNanos = new AtomicReference<>();

  /// @param health gives the warnings that `health` has about these groups
  public GroupFigures(
      LagService service,
      Function<LagService.Measurement, List<Problem>> health,
      EventLoop loop,
      Clock clock) {
    this.service = service;
    this.health = health;
    this.loop = loop;
    this.clock = clock;
    this.freshUntilNanos = clock.nanos();
  }

  @Override
  public void refresh(Runnable then) {
    long startNanos = clock.nanos();
    if (startNanos - freshUntilNanos < 0) {
      then.run();
      return;
    }
    pendingSinceNanos.compareAndSet(null, startNanos);
    var _ =
        CompletableFuture.supplyAsync(() -> service.withArrivals(ARRIVAL_TOLERANCE_MS), loop)
            .thenCompose(started -> started)
            .thenAcceptAsync(this::publish, loop)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.warn("Cannot measure the lag of groups", failure);
                snapshot = UNKNOWN;
              }
              pendingSinceNanos.set(null);
              then.run();
            });
  }

  @Override
  public boolean awaitsFirstValues() {
    return snapshot.series.isEmpty() && pendingSinceNanos.get() != null;
  }

  private void publish(LagService.Measurement measured) {
    LagSnapshot lag = measured.snapshot();
    var progressOf = lag.progress();
    long nowMs = clock.wallMs();
    Map<Arrivals.Waiting, Long> arrivals = lag.arrivalTimes();
    Map<String, Group> groups = new LinkedHashMap<>();
    measured.members().forEach((id, members) -> groups.put(id, new Group(id, members, 0, 0)));
    List<Series> series = new ArrayList<>();
    for (GroupSnapshot group : lag.groups()) {
      // Share groups have their own metrics.
      if (group.type() != GroupType.SHARE) {
        GroupProgress progress = progressOf.apply(group);
        groups.put(
            group.id(),
            new Group(group.id(), group.members().size(), progress.expired(), progress.unknown()));
        for (PartitionLag it : progress.partitions()) {
          series.add(
              new Series(labels(group.id(), it.partition()), it, it.delayMs(arrivals, nowMs)));
        }
      }
    }
    snapshot =
        new Snapshot(
            measured.states(),
            List.copyOf(groups.values()),
            measured.stopped(),
            series,
            health.apply(measured).stream().flatMap(GroupFigures::warnings).distinct().toList(),
            lag.omittedGroups(),
            lag.complete());
    freshUntilNanos = clock.nanos() + FRESH_NANOS;
  }

  private static Stream<Warning> warnings(Problem problem) {
    String group = problem.groups().getFirst();
    return problem.partitions().stream()
        .map(it -> new Warning(group, it.topic(), problem.kind().id()));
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
    boolean stale =
        pendingSinceNanos.get() instanceof Long since && clock.nanos() - since > FRESH_NANOS;
    out.single(
        "millrace_lag_complete",
        Kind.GAUGE,
        "1 if the lag metrics are current and cover all groups that this broker coordinates.",
        now.complete && !stale ? 1 : 0);
    out.single(
        "millrace_lag_omitted_groups",
        Kind.GAUGE,
        "Groups without lag metrics because of the series limit. Inactive groups are omitted first.",
        now.omitted);
    perGroup(out, now, "kafka_consumergroup_members", "Members of the group.", Group::members);
    perGroup(
        out,
        now,
        "millrace_consumergroup_stopped",
        "1 if the group has had members, and has none now.",
        it -> now.stopped.contains(it.id) ? 1 : 0);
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
        it -> it.lag.committed());
    lags(
        out,
        now,
        "kafka_consumergroup_lag",
        "Records between the committed offset and the end of the partition.",
        it -> it.lag.lag());
    if (out.names() == Names.CONFLUENT) {
      lags(
          out,
          now,
          "kafka_consumergroup_uncommitted_offsets",
          "Equal to kafka_consumergroup_lag.",
          it -> it.lag.lag());
    }
    lags(
        out,
        now,
        "kafka_consumer_lag_millis",
        "Age of the first record that the group has not committed. Markers and aborted records do not count.",
        Series::delayMs);
    lags(
        out,
        now,
        "millrace_consumergroup_blocking_producer",
        "The id of the producer whose open transaction holds the group's next record.",
        it -> it.lag.blockingProducer());
    out.family(
        "millrace_consumergroup_warning",
        Kind.GAUGE,
        "1 while `health` has this kind of warning about the group and topic.");
    now.warnings.forEach(it ->
        out.sampleAt(Labels.of("consumergroup", it.group, "topic", it.topic, "kind", it.kind), 1));
  }

  /// @param states none for all
  private void count(MetricSink out, String name, String help, String... states) {
    List<String> counted = List.of(states);
    out.single(
        COUNTS + name,
        Kind.GAUGE,
        help,
        snapshot.states.entrySet().stream()
            .filter(it -> counted.isEmpty() || counted.contains(it.getKey()))
            .mapToLong(Map.Entry::getValue)
            .sum());
  }

  /// An unknown value has no sample.
  private static void lags(
      MetricSink out, Snapshot now, String name, String help, Function<Series, @Nullable Long> of) {
    out.family(name, Kind.GAUGE, help);
    for (Series series : now.series) {
      Long value = of.apply(series);
      if (value != null) {
        out.sampleAt(series.labels, value.longValue());
      }
    }
  }

  private static void perGroup(
      MetricSink out, Snapshot now, String name, String help, ToLongFunction<Group> of) {
    out.family(name, Kind.GAUGE, help);
    now.groups.forEach(
        group -> out.sampleAt(Labels.of("consumergroup", group.id), of.applyAsLong(group)));
  }
}
