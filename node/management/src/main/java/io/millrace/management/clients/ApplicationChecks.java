package io.millrace.management.clients;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.Arrivals;
import io.millrace.admin.health.ApplicationWarning;
import io.millrace.admin.health.Problem;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.config.ConfigView;
import io.millrace.directories.LogDirectories;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.management.lag.GroupReports;
import io.millrace.management.lag.LagService;
import io.millrace.management.lag.LagService.Measurement;
import io.millrace.management.metrics.ClientRequests;
import io.millrace.network.request.connection.LoopContext;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.Clock;
import io.millrace.runtime.LoopLoad;
import io.millrace.runtime.PeriodicTask;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `application-warnings`. Confined to the management loop.
public final class ApplicationChecks implements AutoCloseable {
  private static final int MAX_PER_KIND = ApplicationWarning.MAX_PER_KIND;
  private static final long SAMPLE_INTERVAL_MS = 30_000;

  /// More names may not fit a request, which then covers all topics.
  private static final int MAX_NAMED_TOPICS = 100;

  /// Further groups wait for the next sample.
  private static final int MAX_REBALANCED = 500;

  private static final long MIN_PAUSE_NANOS = 1_000_000_000;

  private final RequestPath path;
  private final GroupReports groups;
  private final LagService lag;
  private final TransactionHealth transactions;
  private final BrokerFanOut brokers;
  private final ConfigView configs;
  private final Clock clock;
  private final GroupHealth groupHealth;
  private final SyncLatencyHealth syncHealth;
  private final PeriodicTask sampling = new PeriodicTask(SAMPLE_INTERVAL_MS, this::sample);
  private final Set<String> rebalanced = new HashSet<>();
  private boolean isSamplingRebalanced;
  private volatile boolean isClosed;
  private LeaderReports leaders = LeaderReports.NONE;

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
    this.configs = configs;
    this.clock = clock;
    this.syncHealth =
        new SyncLatencyHealth(
            groups.nodeId(), () -> ClientRequests.produceTimes(path), clock.nanos());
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
    groups.coordinator().rebalances().onEnd(this::onRebalanced);
    sampling.start(groups.loop());
  }

  /// For the metrics, which do not wait for new [LeaderReports].
  public List<Problem> groupProblems(Measurement all) {
    return groupHealth.problems(sampleOf(all), leaders);
  }

  /// So that the first call of `health` already knows how long a group has been stuck.
  private void sample() {
    var _ = lag.withNextRecords().thenComposeAsync(this::updateLeaders, groups.loop());
    var _ = slowSyncs();
  }

  private CompletableFuture<List<Problem>> slowSyncs() {
    LogDirectories directories = transactions.partitions().directories();
    return syncHealth.problems(
        directories.directories().stream()
            .collect(
                Collectors.toMap(LogDirectory::name, it -> directories.of(it).journalFigures())),
        clock.nanos());
  }

  /// A member can join, hang and leave between two samples. Any thread.
  private void onRebalanced(String group) {
    groups
        .loop()
        .execute(() -> {
          if (rebalanced.size() < MAX_REBALANCED) {
            rebalanced.add(group);
          }
          if (!isSamplingRebalanced) {
            sampleRebalanced();
          }
        });
  }

  private void sampleRebalanced() {
    isSamplingRebalanced = !rebalanced.isEmpty() && !isClosed;
    if (isSamplingRebalanced) {
      long startNanos = clock.nanos();
      var _ =
          lag.withNextRecords(Set.copyOf(rebalanced))
              .thenAcceptAsync(it -> groupHealth.observe(sampleOf(it)), groups.loop())
              .whenCompleteAsync(
                  (_, _) -> groups.loop().schedule(pauseNanos(startNanos), this::sampleRebalanced),
                  groups.loop());
      rebalanced.clear();
    }
  }

  /// Even a few groups are found by listing all, so this limits its share of the time.
  private long pauseNanos(long startNanos) {
    return Math.max(MIN_PAUSE_NANOS, 10 * (clock.nanos() - startNanos));
  }

  private GroupHealth.Sample sampleOf(Measurement measured) {
    return new GroupHealth.Sample(
        measured.snapshot(),
        groups.rebalances(measured.members()::containsKey),
        measured.lastCommitMs(),
        clock.wallMs());
  }

  private CompletableFuture<List<ApplicationWarning>> warnings() {
    var parts =
        List.of(
            saturatedLoop(),
            slowSyncs(),
            lag.withArrivals(Arrivals.INTERACTIVE_TOLERANCE_MS)
                .thenComposeAsync(this::currentGroupProblems, groups.loop()),
            transactions.problems(),
            CompletableFuture.completedFuture(
                RebootstrapHealth.problems(groups.nodeId(), configs.current())),
            CompletableFuture.completedFuture(
                RetentionHealth.problems(
                    transactions.partitions().table().partitions(), MAX_PER_KIND)));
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

  private CompletableFuture<List<Problem>> currentGroupProblems(Measurement all) {
    return updateLeaders(all).thenApply(_ -> groupProblems(all));
  }

  private CompletableFuture<Void> updateLeaders(Measurement all) {
    return leaderReports(groupHealth.topics(sampleOf(all)))
        .thenAcceptAsync(reports -> leaders = reports, groups.loop());
  }

  /// Local and remote segments overlap, so the larger part counts.
  private CompletableFuture<LeaderReports> leaderReports(List<String> topics) {
    if (topics.isEmpty()) {
      return CompletableFuture.completedFuture(LeaderReports.NONE);
    }
    var request = new BrokerReports.Topics(topics.size() > MAX_NAMED_TOPICS ? List.of() : topics);
    var local = rows(BrokerReports.PARTITIONS, request);
    var remote = rows(BrokerReports.TIERED, new Operation.NoParameters());
    var readers = rows(BrokerReports.FETCH_POSITIONS, new BrokerReports.Topics(topics));
    return CompletableFuture.allOf(local, remote, readers)
        .thenApply(_ -> {
          Map<TopicPartition, Long> bytes = new HashMap<>();
          local.resultNow().forEach(it -> bytes.put(it.id(), it.bytes()));
          remote.resultNow().forEach(it -> bytes.merge(it.id(), it.remoteBytes(), Math::max));
          return new LeaderReports(
              bytes,
              local.resultNow().stream()
                  .filter(it -> it.bytesOut() instanceof Long sent && sent == 0)
                  .map(LedPartition::id)
                  .collect(Collectors.toSet()),
              readers.resultNow().stream().collect(Collectors.groupingBy(ReaderPlace::partition)));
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
        .filter(it ->
            it.transactionalIds().stream()
                .allMatch(id -> context.sees(ResourceType.TRANSACTIONAL_ID, id)))
        .filter(it -> it.partitions().stream().allMatch(id -> context.seesTopic(id.topic())))
        .toList();
  }

  @Override
  public void close() {
    isClosed = true;
    sampling.stop();
  }
}
