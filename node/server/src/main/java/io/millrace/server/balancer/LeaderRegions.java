package io.millrace.server.balancer;

import io.millrace.config.BalancerSettings;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.controller.BalancerRequests;
import io.millrace.metadata.image.ImageListener;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enforces `preferred.leader.region` on the active controller, in every `balancer.mode`. It sets
/// no timer unless the setting is in use. Runs on the `metadata` loop.
///
/// A replica is elected only if two consecutive checks find it in sync, so a region that returns
/// for a moment gets no leaders. [RecentRestarts] wait longer.
public final class LeaderRegions implements ImageListener {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.metadata.balance.LeaderRegions");
  private static final long CHECK_INTERVAL_MS = 2_000;

  private static final int MAX_PARTITIONS_PER_CHECK = PreferredElections.MAX_PARTITIONS_PER_REQUEST;

  private final EventLoop loop;
  private final int nodeId;
  private final BalancerSettings settings;
  private final boolean elects;
  private final BalancerRequests requests;
  private final RecentRestarts restarts;
  private MetadataImage image = MetadataImage.EMPTY;
  private Set<TopicPartition> previousCandidates = Set.of();
  private boolean inUse;
  private boolean active;
  private final PeriodicTask checks = new PeriodicTask(CHECK_INTERVAL_MS, this::check);
  private volatile boolean stopped;

  /// @param elects `auto.leader.rebalance.enable`; without it, replicas are only reordered
  LeaderRegions(
      EventLoop loop,
      int nodeId,
      BalancerSettings settings,
      boolean elects,
      BalancerRequests requests,
      RecentRestarts restarts) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.settings = settings;
    this.elects = elects;
    this.requests = requests;
    this.restarts = restarts;
    this.inUse = !settings.leaderRegion().isEmpty();
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    active = leaderId == nodeId;
    previousCandidates = Set.of();
    scheduleCheck();
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage latest, LoaderManifest manifest) {
    if (delta.clusterDelta() != null) {
      restarts.onBrokers(image.cluster(), latest.cluster());
    }
    image = latest;
    if (!inUse && delta.configsDelta() != null) {
      inUse =
          delta.configsDelta().changes().keySet().stream()
              .map(latest.configs()::configMapForResource)
              .anyMatch(configs -> configs.containsKey(RegionSettings.PREFERRED_LEADER_REGION));
    }
    if (delta.configsDelta() != null
        || delta.topicsDelta() != null
        || delta.clusterDelta() != null) {
      scheduleCheck();
    }
  }

  private void scheduleCheck() {
    if (inUse && active && !stopped) {
      checks.start(loop);
    }
  }

  private void check() {
    checks.stop();
    if (!active || stopped) {
      return;
    }
    LeaderRegionPlan plan = LeaderRegionPlan.of(image, settings.leaderRegions(image));
    if (!plan.reorders().isEmpty()) {
      Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
      plan.reorders().stream()
          .limit(MAX_PARTITIONS_PER_CHECK)
          .forEach(it -> targets.put(it.partition(), it.to()));
      var _ = requests.reassign(targets, image);
      scheduleCheck();
    }
    if (elects && !plan.elections().isEmpty()) {
      List<TopicPartition> stable =
          plan.elections().stream()
              .filter(previousCandidates::contains)
              .filter(partition -> !restarts.contains(preferredReplica(partition)))
              .limit(MAX_PARTITIONS_PER_CHECK)
              .toList();
      if (!stable.isEmpty()) {
        LOG.info("Moving the leaders of {} partitions to their preferred regions", stable.size());
        requests.elect(stable);
      }
      scheduleCheck();
    }
    previousCandidates = new HashSet<>(plan.elections());
    plan.reorders().forEach(change -> previousCandidates.add(change.partition()));
  }

  private int preferredReplica(TopicPartition id) {
    TopicsImage topics = image.topics();
    return topics.getPartition(topics.getTopic(id.topic()).id(), id.partition()).preferredReplica();
  }

  /// Any thread.
  public void stop() {
    stopped = true;
  }
}
