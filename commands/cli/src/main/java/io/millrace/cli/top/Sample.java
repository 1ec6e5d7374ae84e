package io.millrace.cli.top;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.balance.Volume;
import io.millrace.admin.client.Futures;
import io.millrace.admin.group.AdminLagReader;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.Observations;
import io.millrace.admin.report.ClientReport;
import io.millrace.admin.report.ClientUsage;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.PartitionOffsets;
import io.millrace.toolkit.health.ClusterHealth;
import io.millrace.toolkit.reassign.ObservedCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// What the brokers told at one moment.
///
/// @param sizedNs when sizes were asked for, by `System.nanoTime`
/// @param countedNs when offsets were
/// @param diagnosis null where this user may not ask for the controllers
/// @param partitions those that have a leader
/// @param hidden how many groups could not be asked
record Sample(
    long sizedNs,
    long countedNs,
    @Nullable Diagnosis diagnosis,
    List<Broker> brokers,
    Map<TopicPartition, Extent> partitions,
    List<Group> groups,
    int hidden,
    boolean allGroups,
    @Nullable FetchCounters fetched,
    List<ClientUsage> clients,
    boolean allClients) {

  /// A broker that does not answer for so long is shown without a time.
  private static final int PATIENCE_MS = 3_000;

  /// A broker.
  ///
  /// @param answerMs how long it took to answer; null where it did not
  record Broker(ClusterHealth.Broker facts, Volume disk, @Nullable Double answerMs) {}

  /// A group.
  ///
  /// @param delayMs the age of its oldest unread record; null if unknown
  record Group(GroupSnapshot snapshot, GroupProgress progress, @Nullable Long delayMs) {}

  /// A partition.
  ///
  /// @param start the first offset; null where the leader did not answer, as `end`
  /// @param bytes of one replica; null where no broker tells
  record Extent(int leader, @Nullable Long start, @Nullable Long end, @Nullable Long bytes) {

    /// What a record takes on disk, on average; 0 where nobody knows.
    double recordBytes() {
      return start == null || end == null || bytes == null || end <= start
          ? 0
          : (double) bytes / (end - start);
    }
  }

  /// Asks for everything that the user may see.
  static Sample of(Admin admin, AdminLagReader fallback) {
    long sizedNs = System.nanoTime();
    ClusterHealth.Look look = ClusterHealth.look(admin);
    Map<TopicPartition, Integer> leaders = leaders(look.cluster());
    long countedNs = System.nanoTime();
    PartitionOffsets end = PartitionOffsets.ask(admin, leaders.keySet(), OffsetSpec.latest());
    PartitionOffsets start = PartitionOffsets.ask(admin, leaders.keySet(), OffsetSpec.earliest());
    Map<TopicPartition, Long> sizes = look.cluster().sizes();
    Map<TopicPartition, Extent> partitions = new HashMap<>();
    leaders.forEach((each, leader) ->
        partitions.put(each, new Extent(leader, start.of(each), end.of(each), sizes.get(each))));
    LagSnapshot lag = lag(admin, fallback, LogRange.join(start.offsets(), end.offsets()));
    Map<Integer, Double> answers = answers(admin, look.health().brokers());
    var clientsByBroker = clients(admin);
    var clients = clientsByBroker.map(it -> ClientReport.merge(it, null));
    return new Sample(
        sizedNs,
        countedNs,
        look.judged() ? look.health().diagnosis() : null,
        look.health().brokers().stream()
            .map(broker ->
                new Broker(broker, look.cluster().disk(broker.id()), answers.get(broker.id())))
            .toList(),
        partitions,
        groups(lag),
        lag.omittedGroups() + lag.unreadable().size(),
        lag.complete() && lag.unreadable().isEmpty(),
        FetchCounters.read(admin),
        clients.map(ClientReport::applications).orElse(List.of()),
        clients.isPresent()
            && !clients.get().truncated()
            && clientsByBroker.orElseThrow().coversRunningBrokers());
  }

  private static Optional<ClusterReport<ClientReport>> clients(Admin admin) {
    var report =
        new ManagementClient(admin, 2 * PATIENCE_MS)
            .read(ClientReport.OPERATION, new ClientReport.Request(null, null));
    return Observations.await(report).known();
  }

  private static LagSnapshot lag(
      Admin admin, AdminLagReader fallback, Map<TopicPartition, LogRange> ranges) {
    try {
      return Futures.get(
          new ManagementClient(admin, 2 * PATIENCE_MS)
              .read(LagSnapshot.OPERATION, new LagReport.Request(List.of())));
    } catch (TimeoutException _) {
      return LagSnapshot.UNKNOWN;
    } catch (ApiException _) {
      return fallback.read(_ -> ranges);
    }
  }

  private static List<Group> groups(LagSnapshot lag) {
    var arrivals = lag.arrivalTimes();
    long nowMs = System.currentTimeMillis();
    var progressOf = lag.progress();
    List<Group> groups = new ArrayList<>();
    for (GroupSnapshot group : lag.groups()) {
      GroupProgress progress = progressOf.apply(group);
      groups.add(new Group(group, progress, progress.delayMs(arrivals, nowMs)));
    }
    return groups;
  }

  private static Map<TopicPartition, Integer> leaders(ObservedCluster cluster) {
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    for (TopicDescription topic : cluster.topics().values()) {
      for (TopicPartitionInfo info : topic.partitions()) {
        if (info.leader() != null) {
          leaders.put(new TopicPartition(topic.name(), info.partition()), info.leader().id());
        }
      }
    }
    return leaders;
  }

  /// The time that a request takes which costs a broker nothing, and which everybody may send.
  private static Map<Integer, Double> answers(
      Admin admin, Collection<ClusterHealth.Broker> brokers) {
    Map<Integer, Double> millis = new ConcurrentHashMap<>();
    List<KafkaFuture<?>> asked = new ArrayList<>();
    for (ClusterHealth.Broker broker : brokers) {
      if (!broker.state().equals("fenced")) {
        long startNs = System.nanoTime();
        var options = new DescribeFeaturesOptions().nodeId(broker.id()).timeoutMs(PATIENCE_MS);
        asked.add(
            admin
                .describeFeatures(options)
                .featureMetadata()
                .whenComplete((_, failure) -> {
                  if (failure == null) {
                    millis.put(broker.id(), (System.nanoTime() - startNs) / 1e6);
                  }
                }));
      }
    }
    for (KafkaFuture<?> each : asked) {
      try {
        each.get();
      } catch (java.util.concurrent.ExecutionException _) {
        // It is shown without a time.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
    return millis;
  }
}
