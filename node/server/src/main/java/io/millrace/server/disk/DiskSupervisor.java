package io.millrace.server.disk;

import io.millrace.admin.report.ImpairedDisk;
import io.millrace.config.NodeConfig;
import io.millrace.directories.health.DiskWatch;
import io.millrace.log.hosted.Impairment;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.impairment.DirectoryCondition;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.management.OperationRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [DiskWatch] for each directory, and passes the results to heartbeats, `health` and
/// metrics. Its loop calls no disk and takes no partition's guard.
public final class DiskSupervisor implements FeatureInstance {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSupervisor.class);
  private static final long MS = 1_000_000;
  private static final long TICK_NANOS = 250 * MS;

  /// A single broker has nothing to hand over, and wakes up less often.
  private static final long SINGLE_BROKER_TICK_NANOS = 1_000 * MS;

  /// The metadata may show a loss of leadership this long after its cause has ended.
  private static final long LOSS_DELAY_NANOS = 15_000 * MS;

  private final BrokerContext broker;
  private final LostLeaderships lost;
  private final Clock clock;
  private final EventLoop loop;
  private final Map<LogDirectory, DiskWatch> watches = new LinkedHashMap<>();
  private final Path metadataDirectory;
  private final DiskWatch metadataWatch;
  private final SchedulingDelay scheduling = new SchedulingDelay();
  private List<DirectoryCondition> reported = List.of();
  private boolean bypassing;
  private volatile List<ImpairedDisk> findings = List.of();
  private volatile long impairedUntilNanos;
  private volatile boolean stopped;

  public DiskSupervisor(BrokerContext broker, Path metadataDirectory, DiskMonitor metadataMonitor) {
    World world = broker.world();
    this.broker = broker;
    this.clock = world.clock();
    this.lost = new LostLeaderships(broker.nodeId());
    this.impairedUntilNanos = clock.nanos();
    this.loop = world.dedicatedLoop("disk-supervisor");
    this.metadataDirectory = metadataDirectory;
    DiskWatch shared = null;
    for (LogDirectory directory : broker.partitions().directories().directories()) {
      var watch =
          new DiskWatch(
              world, directory.path(), directory.monitor(), new SyncedReplicas(broker, directory));
      watches.put(directory, watch);
      directory.onImpairmentChange(() -> loop.execute(() -> onChange(directory)));
      if (directory.path().equals(metadataDirectory)) {
        shared = watch;
      }
    }
    metadataWatch =
        shared != null
            ? shared
            : new DiskWatch(
                world, metadataDirectory, metadataMonitor, DiskWatch.Acknowledgements.NONE);
  }

  /// The monitor of a metadata directory that is no log directory. Call it before the log is
  /// opened.
  public static DiskMonitor monitorMetadata(Disk disk, NodeConfig config) {
    return !config.roles().broker() || config.logDirs().contains(config.metadataLogDir())
        ? DiskMonitor.NONE
        : disk.monitor(config.metadataLogDir(), new DiskMonitor.Owner() {});
  }

  @Override
  public void start() {
    scheduleTick();
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (delta.topicsDelta() != null
        && lost.onChange(delta.topicsDelta(), clock.nanos() - impairedUntilNanos < 0)) {
      broker.quorum().lifecycle().claimLeaderships(lost.claims());
    }
  }

  private void scheduleTick() {
    long interval =
        broker.quorum().image().cluster().brokers().size() > 1
            ? TICK_NANOS
            : SINGLE_BROKER_TICK_NANOS;
    long dueNanos = clock.nanos() + interval;
    loop.schedule(
        interval,
        () -> {
          if (!stopped) {
            scheduling.onTimer(clock.nanos() - dueNanos, clock.nanos());
            tick();
            scheduleTick();
          }
        });
  }

  private void tick() {
    watches.forEach((directory, watch) -> {
      if (directory.isOnline()) {
        watch.onTick();
        directory.setImpaired(Impairment.STALLED, watch.isStalled());
      }
    });
    if (!watches.containsValue(metadataWatch)) {
      metadataWatch.onTick();
    }
    report(false);
    updateBypass();
  }

  private void updateBypass() {
    boolean lagging =
        metadataWatch.isStalled()
            || metadataWatch.recentNanos() >= 2 * TICK_NANOS
            || watches.keySet().stream()
                .anyMatch(it -> it.isImpaired() && it.path().equals(metadataDirectory));
    if (lagging != bypassing && !stopped) {
      bypassing = lagging;
      broker.quorum().bypass().setEnabled(lagging);
    }
  }

  private void onChange(LogDirectory directory) {
    List<Impairment> impairments =
        Arrays.stream(Impairment.values()).filter(directory::has).toList();
    report(true);
    updateBypass();
    broker.partitions().onImpairmentChange(directory);
    if (impairments.isEmpty()) {
      LOG.info("Log directory {} has recovered", directory.path());
    } else {
      LOG.warn(
          "Log directory {} is impaired {}. Other in-sync replicas take over",
          directory.path(),
          impairments);
    }
  }

  private void report(boolean urgent) {
    List<DirectoryCondition> conditions = new ArrayList<>();
    List<ImpairedDisk> found = new ArrayList<>();
    watches.forEach((directory, watch) -> {
      if (directory.isOnline()) {
        DirectoryCondition condition = condition(directory, watch);
        conditions.add(condition);
        if (watch.isStalled()) {
          found.add(stalled(directory.path(), watch));
        } else if (condition.slow()) {
          found.add(
              new ImpairedDisk(
                  directory.name(),
                  scheduling.sustainedNanos() > 0
                      ? ImpairedDisk.Cause.SLOW_PROCESS
                      : ImpairedDisk.Cause.SLOW_DISK,
                  condition.sustainedMs()));
        }
      }
    });
    if (metadataWatch.isStalled() && !watches.containsValue(metadataWatch)) {
      found.add(stalled(metadataDirectory, metadataWatch));
    }
    findings = found;
    // A controller whose metadata disk hangs may be replaced and fenced before the hang is
    // confirmed.
    if (metadataWatch.recentNanos() >= 2 * TICK_NANOS
        || conditions.stream().anyMatch(it -> it.isImpaired() || it.sustainedMs() > 0)) {
      impairedUntilNanos = clock.nanos() + LOSS_DELAY_NANOS;
    }
    if (urgent || !conditions.equals(reported)) {
      reported = conditions;
      broker.quorum().lifecycle().report(conditions, urgent, this::onDecision);
    }
  }

  private static ImpairedDisk stalled(Path path, DiskWatch watch) {
    return new ImpairedDisk(
        path.toAbsolutePath().toString(), ImpairedDisk.Cause.STALLED, watch.recentNanos() / MS);
  }

  private DirectoryCondition condition(LogDirectory directory, DiskWatch watch) {
    return new DirectoryCondition(
        directory.id(),
        directory.has(Impairment.STALLED) || directory.has(Impairment.FULL),
        directory.has(Impairment.EXHAUSTED),
        directory.has(Impairment.SLOW),
        maxMs(watch.sustainedNanos(), scheduling.sustainedNanos()),
        maxMs(watch.recentNanos(), scheduling.recentNanos()));
  }

  private static int maxMs(long firstNanos, long secondNanos) {
    return Math.clamp(Math.max(firstNanos, secondNanos) / MS, 0, Integer.MAX_VALUE);
  }

  /// On the control loop.
  private void onDecision(List<DirectoryCondition> decided) {
    for (LogDirectory directory : watches.keySet()) {
      directory.setImpaired(
          Impairment.SLOW,
          decided.stream().anyMatch(it -> it.slow() && it.id().equals(directory.id())));
    }
  }

  @Override
  public void registerOperations(OperationRegistry registry) {
    registry.perBroker(
        ImpairedDisk.OPERATION,
        _ -> CompletableFuture.completedFuture(findings),
        (_, found) -> found);
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(out -> {
      out.family(
          "millrace_log_directory_impaired",
          MetricSink.Kind.GAUGE,
          "1 if the directory hangs, is slow or is full, so that other replicas take over.");
      watches
          .keySet()
          .forEach(it -> out.sample(it.isImpaired() ? 1 : 0, "directory", it.path().toString()));
    });
  }
}
