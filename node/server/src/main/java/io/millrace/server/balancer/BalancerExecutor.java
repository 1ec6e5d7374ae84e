package io.millrace.server.balancer;

import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.TrafficMeter;
import io.millrace.admin.report.RepairStatus;
import io.millrace.admin.report.RepairStatus.Obstacle;
import io.millrace.config.BalancerSettings;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.controller.BalancerRequests;
import io.millrace.metadata.controller.DiskSurveys;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.placement.LeaderPlanner;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the balancer's cycles while this node's controller is the active one (`balancer.mode`).
///
/// ```
/// idle    --the metadata changes, or a timer--> scan: find the failures, and count down
/// scan    --sizes are needed-->                 survey: the brokers' disk usage, unless recent
/// scan    --otherwise-->                        plan
/// survey  --all responded or timed out-->       plan: RepairPlan, and without repairs BalancePlan
/// plan    -->                                   execute: store the status, submit the changes
/// execute --the controller has responded-->     idle
/// ```
///
/// Running moves are in the metadata, so a new active controller adopts them. With the mode `off`
/// this class sets no timer. Confined to the `metadata` loop; scans and plans run on a worker.
public final class BalancerExecutor implements ImageListener {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.metadata.balance.AutomaticBalancer");

  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  /// Changes of the metadata come in groups.
  private static final long DEBOUNCE_NANOS = 300_000_000;

  /// How long a survey is reused, and how long changes of topics wait while nothing moves.
  private static final long REFRESH_NANOS = 10_000_000_000L;

  /// Deleting files takes a moment, too.
  private static final long DELETION_MS = 10_000;

  private static final int LOGGED_CHANGES = 5;

  private final World world;
  private final EventLoop loop;
  private final int nodeId;
  private final Map<String, ?> properties;
  private final LeaderElections elections;
  private final Supplier<OptionalLong> highWatermark;
  private final Peers brokers;
  private final BalancerRequests requests;
  private final DiskSurveys heartbeats;
  private final PendingDeletions deletions;
  private final Set<TopicPartition> refused = new HashSet<>();
  private BalancerSettings settings;
  private MetadataImage latest = MetadataImage.EMPTY;
  private RepairClock repairs;
  private TrafficMeter traffic = new TrafficMeter();
  private DiskUsage usage = DiskUsage.UNKNOWN;

  /// The quorum epoch that this controller leads; -1 for none.
  private int epoch = -1;

  private volatile boolean stopped;
  private @Nullable Timer timer;
  private @Nullable DiskSurvey survey;
  private long timerNanos;
  private boolean inCycle;
  private long usageUntilNanos;
  private long calmFromNanos;
  private long idleUntilNanos;
  private long refusedUntilNanos;

  /// An image before this offset may lack the last cycle's reassignments.
  private long requiredEndOffset;

  private String lastLogged = "";

  public BalancerExecutor(
      World world,
      QuorumNode quorum,
      int nodeId,
      AbstractConfig config,
      Peers brokers,
      LeaderElections elections) {
    this.world = world;
    this.loop = quorum.metadataLoop();
    this.nodeId = nodeId;
    this.properties = config.originals();
    this.settings = BalancerSettings.of(properties);
    this.elections = elections;
    this.highWatermark = quorum.raft().client()::highWatermark;
    this.brokers = brokers;
    this.requests = new BalancerRequests(quorum.controllerHost());
    this.heartbeats = quorum.controllerHost().diskSurveys();
    this.deletions =
        new PendingDeletions(
            config.getLong(ServerLogConfigs.LOG_DELETE_DELAY_MS_CONFIG) + DELETION_MS);
    this.repairs = new RepairClock(world.clock());
  }

  @Override
  public void onLeaderChange(int leaderId, int leaderEpoch) {
    epoch = leaderId == nodeId ? leaderEpoch : -1;
    repairs = new RepairClock(world.clock());
    traffic = new TrafficMeter();
    usage = DiskUsage.UNKNOWN;
    onBrokersChanged();
    schedule(DEBOUNCE_NANOS);
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    latest = image;
    boolean configured =
        delta.configsDelta() != null && delta.configsDelta().changes().containsKey(ALL_BROKERS);
    if (configured) {
      settings = BalancerSettings.of(properties, image.configs().configMapForResource(ALL_BROKERS));
      idleUntilNanos = now();
    }
    if (delta.clusterDelta() != null) {
      repairs.onCluster(image.cluster());
      onBrokersChanged();
    }
    if (configured || delta.clusterDelta() != null || delta.topicsDelta() != null) {
      schedule(Math.max(DEBOUNCE_NANOS, idleUntilNanos - now()));
    }
  }

  private void onBrokersChanged() {
    if (survey != null) {
      // It may be waiting for a broker that has failed.
      survey.end();
    }
    calmFromNanos = now() + settings.calmMs() * 1_000_000;
    usageUntilNanos = now();
    idleUntilNanos = now();
  }

  /// A dynamic `off` is a pause, which the status reports.
  private boolean isEnabled() {
    return settings.mode() != BalancerSettings.Mode.OFF
        || latest.configs().configMapForResource(ALL_BROKERS).containsKey(BalancerSettings.MODE);
  }

  /// Keeps an earlier timer.
  private void schedule(long nanos) {
    if (epoch < 0 || stopped || !(isEnabled() || RepairStatus.isStored(latest))) {
      return;
    }
    if (timer != null) {
      if (timerNanos - now() <= nanos) {
        return;
      }
      timer.cancel();
    }
    timerNanos = now() + nanos;
    timer = loop.schedule(nanos, this::onTimer);
  }

  private void onTimer() {
    timer = null;
    if (inCycle || latest.offset() + 1 < requiredEndOffset) {
      schedule(DEBOUNCE_NANOS);
    } else if (epoch >= 0 && !stopped) {
      inCycle = true;
      new Cycle().scan();
    }
  }

  /// One pass over one image. It ends early if the controller, the brokers or the settings change,
  /// each of which has scheduled another one.
  private final class Cycle {
    private final MetadataImage image = latest;
    private final BalancerSettings config = settings;
    private final int cycleEpoch = epoch;
    private final boolean balances = config.mode().plansBalance() && now() - calmFromNanos >= 0;
    private Set<Failure> lost = Set.of();
    private @Nullable Obstacle obstacle;
    private List<Integer> unreported = List.of();

    private boolean isCurrent() {
      inCycle =
          !stopped
              && epoch == cycleEpoch
              && settings.equals(config)
              && latest.cluster().equals(image.cluster());
      return inCycle;
    }

    private <T> void onWorker(Supplier<T> work, Consumer<T> next) {
      world.workers().execute(() -> onLoop(work.get(), next));
    }

    private <T> void onLoop(T result, Consumer<T> next) {
      if (!stopped) {
        loop.execute(() -> {
          if (isCurrent()) {
            next.accept(result);
          }
        });
      }
    }

    void scan() {
      onWorker(() -> new Scan(Failure.findAll(image), hasCopies(image)), this::survey);
    }

    private void survey(Scan scan) {
      Set<Failure> failures = scan.failures;
      Obstacle outage = Failure.outage(image.cluster(), failures);
      repairs.inherit(RepairStatus.countdowns(image), image.cluster());
      lost = repairs.track(failures, outage != null, config.repairAfterMs());
      obstacle =
          !config.mode().repairs()
              ? Obstacle.PAUSED
              : MetadataRestores.isUnconfirmed(image) ? Obstacle.METADATA_RESTORED : outage;
      // Earlier brokers may be unreachable, which `health` should tell before a repair is needed.
      boolean needsSizes =
          balances
              || scan.copying
              || (obstacle == null
                  && !(lost.isEmpty() && DiskSurvey.earlierBrokers(image).isEmpty()));
      if (failures.isEmpty() && !needsSizes) {
        execute(new Plans(RepairPlan.none(config), BalancePlan.NONE, false));
        return;
      }
      if (!needsSizes || usageUntilNanos - now() > 0) {
        plan(usage);
        return;
      }
      long startNanos = now();
      TrafficMeter meter = traffic;
      survey =
          new DiskSurvey(
              world,
              brokers,
              loop,
              heartbeats,
              responses ->
                  onWorker(
                      () -> DiskUsage.of(responses, startNanos, meter),
                      measured -> {
                        usageUntilNanos =
                            now() + Math.min(REFRESH_NANOS, config.intervalMs() * 1_000_000);
                        plan(measured);
                      }));
      survey.start(image);
    }

    private void plan(DiskUsage measured) {
      usage = measured;
      if (obstacle == null && usageUntilNanos - now() > 0) {
        unreported =
            DiskSurvey.earlierBrokers(image).stream()
                .filter(it -> !measured.disks().containsKey(it))
                .toList();
      }
      if (now() - refusedUntilNanos >= 0) {
        refused.clear();
      }
      Set<TopicPartition> excluded = Set.copyOf(refused);
      Map<Integer, Long> freedBytes = deletions.bytes(image, now());
      LeaderPlanner leaders = elections.planner(image);
      onWorker(
          () -> {
            ClusterState cluster = ClusterState.of(image, measured, config, excluded);
            RepairPlan repair = RepairPlan.of(cluster, lost, obstacle);
            boolean repairing = repair.copying + repair.queued + repair.cancel.size() > 0;
            return new Plans(
                repair,
                balances && !repairing
                    ? BalancePlan.of(cluster, freedBytes, leaders)
                    : BalancePlan.NONE,
                cluster.partitions().stream().anyMatch(ClusterState.Partition::isMoving));
          },
          this::execute);
    }

    private void execute(Plans plans) {
      RepairStatus status =
          isEnabled() ? repairs.status(plans.repair, config.repairAfterMs()) : null;
      List<RepairStatus.Countdown> countdowns =
          isEnabled() ? repairs.countdowns(image.cluster(), config.repairAfterMs()) : List.of();
      RepairStatus.update(latest, epoch, status, countdowns, unreported).ifPresent(requests::store);
      boolean executes = config.mode() == BalancerSettings.Mode.AUTOMATIC;
      BalancePlan balance = executes ? plans.balance : BalancePlan.NONE;
      Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
      for (TopicPartition partition : plans.repair.cancel) {
        LOG.info(
            "Balancer: cancelling the move of {}, whose target is lost or lacks space", partition);
        targets.put(partition, BalancerRequests.CANCEL);
      }
      Stream.concat(plans.repair.start.stream(), balance.start().stream())
          .forEach(change -> {
            LOG.info("Balancer: {}", describe(change));
            targets.put(change.partition(), change.to());
          });
      deletions.add(balance.start());
      if (!balance.elections().isEmpty()) {
        LOG.info("Balancer: electing the preferred leaders of {}", balance.elections());
        requests.elect(balance.elections());
      }
      boolean busy = plans.moving || !targets.isEmpty() || !balance.elections().isEmpty();
      logChange(busy ? "" : summary(status, plans.balance));
      idleUntilNanos = now() + (busy ? 0 : REFRESH_NANOS);
      scheduleNext(plans.moving || (status != null && (busy || !lost.isEmpty())));
      if (targets.isEmpty()) {
        inCycle = false;
      } else {
        var _ =
            requests
                .reassign(targets, image)
                .thenAccept(result -> {
                  long endOffset = highWatermark.get().orElse(0);
                  if (!stopped) {
                    loop.execute(() -> onSubmitted(result, endOffset));
                  }
                });
      }
    }

    private void onSubmitted(List<TopicPartition> newlyRefused, long endOffset) {
      inCycle = false;
      requiredEndOffset = endOffset;
      if (refused.addAll(newlyRefused)) {
        refusedUntilNanos = now() + config.intervalMs() * 1_000_000;
        schedule(DEBOUNCE_NANOS);
      }
    }

    /// Disk usage and the progress of copies change without a change of the metadata.
    private void scheduleNext(boolean repairing) {
      long nanos =
          Math.min(repairing ? REFRESH_NANOS : Long.MAX_VALUE, config.intervalMs() * 1_000_000);
      if (config.mode().plansBalance() && !balances) {
        nanos = Math.clamp(calmFromNanos - now(), 0, nanos);
      }
      OptionalLong next = repairs.nanosToNext(config.repairAfterMs());
      // The stored countdowns should be recent when another controller takes over.
      schedule(next.isEmpty() ? nanos : Math.min(Math.min(nanos, REFRESH_NANOS), next.getAsLong()));
    }

    private String summary(@Nullable RepairStatus status, BalancePlan plan) {
      List<String> parts = new ArrayList<>(plan.notes());
      if (status != null) {
        status.blocked().forEach(it -> parts.add(it.describe()));
      }
      if (!plan.pending().isEmpty()) {
        parts.add(
            plan.pending().size()
                + " partitions should get other replicas (millrace partition balance shows them)");
        plan.pending().stream().limit(LOGGED_CHANGES).forEach(it -> parts.add(describe(it)));
      } else if (!plan.elections().isEmpty()) {
        parts.add(plan.elections() + " and perhaps more are not led by their preferred leaders");
      }
      return parts.isEmpty() && balances && status == null
          ? "the cluster is balanced"
          : String.join("; ", parts);
    }
  }

  /// @param copying whether a reassignment adds a replica
  private record Scan(Set<Failure> failures, boolean copying) {}

  private static boolean hasCopies(MetadataImage image) {
    return image.topics().topicsById().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .anyMatch(partition -> partition.addingReplicas.length > 0);
  }

  /// @param moving whether a reassignment is running
  private record Plans(RepairPlan repair, BalancePlan balance, boolean moving) {}

  private static String describe(Plan.Change change) {
    return "%s from %s to %s: %s"
        .formatted(
            change.partition(), change.from(), change.to(), String.join(", ", change.reasons()));
  }

  private void logChange(String summary) {
    if (!summary.isEmpty() && !summary.equals(lastLogged)) {
      LOG.info("Balancer: {}", summary);
    }
    lastLogged = summary;
  }

  private long now() {
    return world.clock().nanos();
  }

  /// Any thread.
  public void stop() {
    stopped = true;
  }
}
