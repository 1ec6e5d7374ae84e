package io.millrace.server.balancer;

import io.millrace.config.BalancerSettings;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.LeaderReturnDelay;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.controller.BalancerRequests;
import io.millrace.metadata.controller.ControllerHost;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.placement.LeaderPlanner;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [LeaderPlanner] on the active controller, in every `balancer.mode`: periodically, in
/// place of Kafka's task, and every 2 s while leaders are outside their preferred regions. Runs on
/// the `metadata` loop.
public final class LeaderElections implements ImageListener {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.metadata.balance.LeaderRegions");
  private static final long REGION_INTERVAL_MS = 2_000;

  /// As in Kafka. Other events of the controller run between two requests.
  private static final int MAX_PARTITIONS = 1_000;

  private final EventLoop loop;
  private final int nodeId;
  private final ControllerHost controller;
  private final BalancerRequests requests;
  private final RecentRestarts restarts;
  private final PeriodicTask periodicChecks;
  private final PeriodicTask regionChecks =
      new PeriodicTask(REGION_INTERVAL_MS, this::checkRegions);
  private MetadataImage image = MetadataImage.EMPTY;
  private boolean usesRegions;
  private boolean active;
  private volatile boolean stopped;

  LeaderElections(Clock clock, QuorumNode quorum, int nodeId, AbstractConfig config) {
    this.loop = quorum.metadataLoop();
    this.nodeId = nodeId;
    this.controller = quorum.controllerHost();
    this.requests = new BalancerRequests(controller);
    this.restarts = new RecentRestarts(clock, LeaderReturnDelay.nanos(config.originals()));
    this.usesRegions = !BalancerSettings.of(config.originals()).leaderRegion().isEmpty();
    long seconds =
        config.getLong(ReplicationConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS_CONFIG);
    this.periodicChecks =
        new PeriodicTask(TimeUnit.SECONDS.toMillis(Math.max(1, seconds)), this::checkAll);
  }

  LeaderPlanner planner(MetadataImage of) {
    return controller.leaderPlanner(of, restarts.brokers());
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    active = leaderId == nodeId;
    periodicChecks.stop();
    if (active && !stopped) {
      periodicChecks.start(loop);
    }
    scheduleRegionCheck();
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage latest, LoaderManifest manifest) {
    if (delta.clusterDelta() != null) {
      restarts.onBrokers(image, latest);
    }
    image = latest;
    if (!usesRegions && delta.configsDelta() != null) {
      usesRegions =
          delta.configsDelta().changes().keySet().stream()
              .map(latest.configs()::configMapForResource)
              .anyMatch(configs -> configs.containsKey(RegionSettings.PREFERRED_LEADER_REGION));
    }
    if (delta.configsDelta() != null
        || delta.topicsDelta() != null
        || delta.clusterDelta() != null) {
      scheduleRegionCheck();
    }
  }

  private void checkAll() {
    planner(image).periodic().stream()
        .gather(Gatherers.windowFixed(MAX_PARTITIONS))
        .forEach(requests::elect);
  }

  private void scheduleRegionCheck() {
    if (usesRegions && active && !stopped) {
      regionChecks.start(loop);
    }
  }

  private void checkRegions() {
    regionChecks.stop();
    if (!active || stopped) {
      return;
    }
    LeaderPlanner.RegionPlan plan = planner(image).byRegion();
    if (!plan.reorders().isEmpty()) {
      Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
      plan.reorders().entrySet().stream()
          .limit(MAX_PARTITIONS)
          .forEach(it -> targets.put(it.getKey(), it.getValue()));
      var _ = requests.reassign(targets, image);
    }
    List<TopicPartition> elections = plan.elections().stream().limit(MAX_PARTITIONS).toList();
    if (!elections.isEmpty()) {
      LOG.info("Moving the leaders of {} partitions to their preferred regions", elections.size());
      requests.elect(elections);
    }
    if (!plan.pending().isEmpty()) {
      scheduleRegionCheck();
    }
  }

  /// Any thread.
  void stop() {
    stopped = true;
    periodicChecks.stop();
  }
}
