package io.millrace.management.clients;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.health.ApplicationWarning;
import io.millrace.admin.health.Problem;
import io.millrace.admin.report.BrokerReports;
import io.millrace.config.ConfigView;
import io.millrace.log.config.LogConfig;
import io.millrace.management.lag.GroupReports;
import io.millrace.management.lag.LagService;
import io.millrace.network.request.connection.LoopContext;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.Clock;
import io.millrace.runtime.LoopLoad;
import io.millrace.runtime.PeriodicTask;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `application-warnings`. Confined to the management loop.
public final class ApplicationChecks implements AutoCloseable {
  private static final int MAX_PER_KIND = 10;
  private static final long SAMPLE_INTERVAL_MS = 30_000;

  /// More names may not fit a request, which then covers all topics.
  private static final int MAX_NAMED_TOPICS = 100;

  private final RequestPath path;
  private final GroupReports groups;
  private final LagService lag;
  private final TransactionHealth transactions;
  private final BrokerFanOut brokers;
  private final Clock clock;
  private final GroupHealth groupHealth;
  private final PeriodicTask sampling = new PeriodicTask(SAMPLE_INTERVAL_MS, this::sample);

  public ApplicationChecks(
      RequestPath path,
      GroupReports groups,
      LagService lag,
      TransactionHealth transactions,
      BrokerFanOut brokers,
      ConfigView configs,
      Clock clock) {
    this.path = path;
    this.groups = groups;
    this.lag = lag;
    this.transactions = transactions;
    this.brokers = brokers;
    this.clock = clock;
    this.groupHealth =
        new GroupHealth(topic -> {
          LogConfig config = configs.logConfig(topic);
          return config.delete()
              ? new GroupHealth.Retention(config.retentionMs(), config.retentionBytes())
              : GroupHealth.Retention.NONE;
        });
  }

  public void start(OperationRegistry registry) {
    transactions.register(registry);
    registry.perBroker(ApplicationWarning.OPERATION, _ -> warnings(), ApplicationChecks::visible);
    sampling.start(groups.loop());
  }

  /// So that the first call of `health` already knows how long a group has been stuck.
  private void sample() {
    var _ =
        lag.snapshot(false)
            .thenAcceptAsync(it -> groupHealth.observe(it, clock.wallMs()), groups.loop());
  }

  private CompletableFuture<List<ApplicationWarning>> warnings() {
    var parts =
        List.of(
            saturatedLoop(),
            lag.snapshot(true).thenComposeAsync(this::groupProblems, groups.loop()),
            transactions.problems());
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            parts.stream()
                .flatMap(it -> it.resultNow().stream())
                .collect(Collectors.groupingBy(Problem::kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(kind -> kind.stream().limit(MAX_PER_KIND))
                .map(ApplicationWarning::of)
                .toList());
  }

  private CompletableFuture<List<Problem>> groupProblems(LagSnapshot snapshot) {
    return logBytes(groupHealth.limitedBySize(snapshot))
        .thenApplyAsync(
            bytes ->
                groupHealth.problems(snapshot, groups.rebalances(_ -> true), bytes, clock.wallMs()),
            groups.loop());
  }

  /// Local and remote segments overlap, so the larger part counts.
  private CompletableFuture<Map<TopicPartition, Long>> logBytes(List<String> topics) {
    if (topics.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    var request = new BrokerReports.Topics(topics.size() > MAX_NAMED_TOPICS ? List.of() : topics);
    return rows(BrokerReports.PARTITIONS, request)
        .thenCombine(
            rows(BrokerReports.TIERED, new Operation.NoParameters()),
            (local, remote) -> {
              Map<TopicPartition, Long> bytes = new HashMap<>();
              local.forEach(it -> bytes.put(it.id(), it.bytes()));
              remote.forEach(it -> bytes.merge(it.id(), it.remoteBytes(), Math::max));
              return bytes;
            });
  }

  private <Q, T> CompletableFuture<List<T>> rows(
      Operation<Q, ClusterReport<List<T>>> operation, Q request) {
    return brokers
        .collect(id -> brokers.call(id, operation.local(), request))
        .thenApply(all ->
            all.brokers().values().stream()
                .flatMap(one -> one.brokers().values().stream())
                .flatMap(List::stream)
                .toList());
  }

  private CompletableFuture<List<Problem>> saturatedLoop() {
    for (LoopContext context : path.contexts()) {
      LoopLoad load = context.loop().load();
      if (load.isSaturated()) {
        return ClientReports.read(context)
            .thenApplyAsync(
                usages -> LoopHealth.problem(groups.nodeId(), load, usages).stream().toList(),
                groups.loop());
      }
    }
    return CompletableFuture.completedFuture(List.of());
  }

  private static List<ApplicationWarning> visible(
      OperationContext context, List<ApplicationWarning> warnings) {
    return warnings.stream()
        .filter(it -> it.groups().stream().allMatch(id -> context.sees(ResourceType.GROUP, id)))
        .filter(it -> it.partitions().stream().allMatch(id -> context.seesTopic(id.topic())))
        .toList();
  }

  @Override
  public void close() {
    sampling.stop();
  }
}
