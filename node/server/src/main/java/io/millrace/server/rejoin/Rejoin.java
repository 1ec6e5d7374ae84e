package io.millrace.server.rejoin;

import io.millrace.metadata.config.LeaderReturnDelay;
import io.millrace.replication.DeferredJoins;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Clock;
import io.millrace.server.rejoin.Ramp.Load;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a restarted broker its load in steps. Its code is not compiled yet and its caches are
/// empty, and every `acks=all` write waits for the slowest in-sync replica.
///
/// ```
/// fenced  --unfenced-->                                  joining: releases DeferredJoins
/// joining --none is deferred-->                          waiting
/// waiting --the LeaderReturnDelay since the unfencing--> leading: claims preferred leaderships
/// leading --it has led them all, or MAX_CLAIM_NANOS-->   done
/// ```
///
/// Joining and leading are [Ramp]s. The broker keeps up if its loops are prompt, the replicas that
/// it has released are in sync, and it leads the partitions that it has claimed. It claims none
/// while a leader that it follows does not respond. Elections by the controller or by an operator
/// do not wait for this class. Owned by the loop `metadata`.
public final class Rejoin implements FeatureInstance {
  private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);
  private static final long MS = 1_000_000;
  private static final long STEP_NANOS = 250 * MS;
  private static final long MAX_LOOP_DELAY_NANOS = 5 * MS;

  /// Until it has joined, a partition has one in-sync replica fewer than it would have in Kafka.
  private static final long MAX_JOIN_NANOS = 10_000 * MS;

  private static final long MAX_LEAD_NANOS = 30_000 * MS;

  /// A replica may never catch up, and a controller may ignore claims. The controller's periodic
  /// election handles what is left.
  private static final long MAX_CLAIM_NANOS = 120_000 * MS;

  private final BrokerContext broker;
  private final Clock clock;
  private final DeferredJoins joins;
  private final long delayNanos;

  /// Replicas that may join their ISR, and have not yet.
  private final List<Partition> catchingUp = new ArrayList<>();

  private TopicsImage topics = TopicsImage.EMPTY;
  private @Nullable LeadershipReturn leaderships;
  private List<TopicIdPartition> claims = List.of();
  private volatile LoopDelay loopDelay;
  private long startNanos;
  private long claimingSinceNanos;
  private long records;
  private volatile boolean stopped;

  public Rejoin(BrokerContext broker) {
    this.broker = broker;
    this.clock = broker.world().clock();
    this.joins = broker.partitions().deferredJoins();
    this.delayNanos = LeaderReturnDelay.nanos(broker.properties());
    this.loopDelay = new LoopDelay(clock, broker.world().loops());
  }

  @Override
  public void start() {
    joins.enable();
  }

  @Override
  public void stop() {
    stopped = true;
    loopDelay.stop();
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    topics = image.topics();
    if (leaderships != null) {
      if (delta.topicsDelta() != null && !stopped) {
        leaderships.update(topics);
        sendClaims(leaderships.claims(), false);
      }
    } else if (broker.partitions().isRegistered()
        && !image.cluster().broker(broker.nodeId()).fenced()) {
      leaderships = new LeadershipReturn(broker.nodeId(), topics);
      begin(leaderships);
    }
  }

  private void begin(LeadershipReturn wanted) {
    if (joins.size() == 0 && wanted.size() == 0) {
      stop();
      return;
    }
    LOG.info(
        "Rejoining in steps: {} replicas wait to join their ISR, and {} to lead",
        joins.size(),
        wanted.size());
    startNanos = clock.nanos();
    broker.partitions().table().partitions().stream()
        .filter(partition -> !joins.contains(partition))
        .forEach(catchingUp::add);
    records = countRecords();
    loopDelay.start();
    Ramp ramp = new Ramp(joins.size(), startNanos, MAX_JOIN_NANOS);
    afterStep(() -> join(ramp, wanted));
  }

  private void join(Ramp ramp, LeadershipReturn wanted) {
    catchingUp.addAll(joins.release(ramp.next(measure(), clock.nanos())));
    if (joins.size() > 0) {
      afterStep(() -> join(ramp, wanted));
    } else {
      afterStep(() -> awaitDelay(wanted));
    }
  }

  private void awaitDelay(LeadershipReturn wanted) {
    long leftNanos = startNanos + delayNanos - clock.nanos();
    if (leftNanos <= 0 || wanted.size() == 0) {
      beginClaims(wanted);
      return;
    }
    LOG.info("Preferred leaderships return in {} ms ({})", leftNanos / MS, LeaderReturnDelay.KEY);
    loopDelay.stop();
    after(
        leftNanos,
        () -> {
          loopDelay = new LoopDelay(clock, broker.world().loops());
          loopDelay.start();
          afterStep(() -> beginClaims(wanted));
        });
  }

  private void beginClaims(LeadershipReturn wanted) {
    claimingSinceNanos = clock.nanos();
    lead(new Ramp(wanted.size(), claimingSinceNanos, MAX_LEAD_NANOS), wanted);
  }

  private void lead(Ramp ramp, LeadershipReturn wanted) {
    long now = clock.nanos();
    if (wanted.size() == 0 || now - claimingSinceNanos >= MAX_CLAIM_NANOS) {
      LOG.info(
          "Rejoined after {} ms; {} leaderships are left to the controller",
          (now - startNanos) / MS,
          wanted.size());
      sendClaims(List.of(), false);
      catchingUp.clear();
      stop();
      return;
    }
    if (reachesLeaders()) {
      wanted.claim(ramp.next(measure(), now), topics);
      sendClaims(wanted.claims(), true);
    }
    afterStep(() -> lead(ramp, wanted));
  }

  /// The present leader may still reach a replica from which this broker is cut off, and commit
  /// writes that this broker could not.
  private boolean reachesLeaders() {
    return broker.partitions().table().partitions().stream()
        .mapToInt(partition -> partition.knownLeader().id())
        .filter(leader -> leader >= 0 && leader != broker.nodeId())
        .distinct()
        .allMatch(broker.partitions()::isLeaderResponding);
  }

  private Load measure() {
    if (!isPrompt() || !hasNoBacklog() || !claims.isEmpty()) {
      return Load.BEHIND;
    }
    long before = records;
    records = countRecords();
    return records == before ? Load.IDLE : Load.KEEPS_UP;
  }

  private long countRecords() {
    return broker.partitions().table().partitions().stream()
        .mapToLong(Partition::logEndOffset)
        .sum();
  }

  private boolean isPrompt() {
    return loopDelay.takeMeanNanos() <= MAX_LOOP_DELAY_NANOS;
  }

  private boolean hasNoBacklog() {
    catchingUp.removeIf(partition -> !partition.following().isCatchingUp());
    return catchingUp.isEmpty();
  }

  private void sendClaims(List<TopicIdPartition> next, boolean urgent) {
    if (!next.equals(claims)) {
      claims = next;
      broker.quorum().lifecycle().claimPreferredLeaderships(next, urgent);
    }
  }

  private void afterStep(Runnable step) {
    after(STEP_NANOS, step);
  }

  private void after(long nanos, Runnable step) {
    broker
        .quorum()
        .metadataLoop()
        .schedule(
            nanos,
            () -> {
              if (!stopped) {
                step.run();
              }
            });
  }
}
