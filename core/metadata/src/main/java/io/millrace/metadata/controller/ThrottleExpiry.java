package io.millrace.metadata.controller;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.ReassignmentThrottles.NewReplica;
import io.millrace.metadata.image.ImageListener;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.controller.ThrottleRecords;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes each of the [ReassignmentThrottles] when its reassignment has completed or was
/// cancelled. A client stores a throttle before it starts the reassignment, so one whose
/// reassignment has not been seen yet stays for [#START_TIMEOUT_NANOS].
///
/// Every controller tracks the throttles, and the active one removes them. On the `metadata` loop.
public final class ThrottleExpiry implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(ThrottleExpiry.class);

  private static final long START_TIMEOUT_NANOS = 30_000_000_000L;
  private static final long CHECK_INTERVAL_MS = 1_000;

  private final int nodeId;
  private final EventLoop loop;
  private final Clock clock;
  private final ControllerHost host;

  /// By topic: from when on a throttle is removed if its replica is not being added.
  private final Map<String, Map<NewReplica, Long>> deadlines = new TreeMap<>();

  /// The topics with a removal in progress.
  private final Set<String> removing = new TreeSet<>();

  private MetadataImage image = MetadataImage.EMPTY;
  private boolean active;
  private final PeriodicTask checks = new PeriodicTask(CHECK_INTERVAL_MS, this::onTimer);
  private volatile boolean stopped;

  public ThrottleExpiry(int nodeId, EventLoop loop, Clock clock, ControllerHost host) {
    this.nodeId = nodeId;
    this.loop = loop;
    this.clock = clock;
    this.host = host;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage next, LoaderManifest manifest) {
    image = next;
    if (delta.configsDelta() != null) {
      delta.configsDelta().changes().keySet().stream()
          .filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
          .map(ConfigResource::name)
          .sorted()
          .forEach(this::check);
    }
    if (delta.topicsDelta() != null && !deadlines.isEmpty()) {
      delta.topicsDelta().changedTopics().values().stream()
          .map(topic -> topic.name())
          .filter(deadlines::containsKey)
          .sorted()
          .forEach(this::check);
    }
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    active = leaderId == nodeId;
    // No client could start its reassignment while no controller was active.
    long now = clock.nanos();
    deadlines.values().forEach(topic -> topic.values().removeIf(deadline -> deadline - now > 0));
    checkAll();
  }

  /// Any thread.
  public void stop() {
    stopped = true;
  }

  private void checkAll() {
    List.copyOf(deadlines.keySet()).forEach(this::check);
  }

  private void check(String topic) {
    String stored =
        image
            .configs()
            .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic))
            .get(ReassignmentThrottles.KEY);
    TopicImage partitions = image.topics().getTopic(topic);
    if (stored == null || partitions == null || stopped) {
      deadlines.remove(topic);
      return;
    }
    ReassignmentThrottles throttles = ReassignmentThrottles.parse(stored);
    Map<NewReplica, Long> ofTopic = deadlines.computeIfAbsent(topic, _ -> new TreeMap<>());
    ofTopic.keySet().retainAll(throttles.rates().keySet());
    long now = clock.nanos();
    Set<NewReplica> expired = new TreeSet<>();
    for (NewReplica replica : throttles.rates().keySet()) {
      if (replica.isBeingAdded(partitions.partitions().get(replica.partition()))) {
        ofTopic.put(replica, now);
      } else if (now - ofTopic.computeIfAbsent(replica, _ -> now + START_TIMEOUT_NANOS) >= 0) {
        expired.add(replica);
      }
    }
    if (active && !Objects.equals(stored, throttles.without(expired).value())) {
      remove(topic, expired);
    }
    checks.start(loop);
  }

  /// A removal that fails is repeated by the next check.
  private void remove(String topic, Set<NewReplica> expired) {
    if (!removing.add(topic)) {
      return;
    }
    var context = OwnRequests.context(new RequestHeaderData(), OptionalLong.empty());
    host.reassignments()
        .betweenRequests(() -> ThrottleRecords.remove(host.controller(), context, topic, expired))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.debug("Cannot remove the expired throttles of {} now", topic, failure);
          }
          if (!stopped) {
            loop.execute(() -> removing.remove(topic));
          }
        });
  }

  /// A check that finds throttles starts the task again.
  private void onTimer() {
    checks.stop();
    checkAll();
  }
}
