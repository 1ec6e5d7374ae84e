package io.millrace.server.balancer;

import io.millrace.metadata.controller.BalancerRequests;
import io.millrace.metadata.image.ImageListener;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.Replicas;

/// The active controller's periodic election of preferred leaders. It replaces Kafka's task, which
/// would also elect the [RecentRestarts] that clients cannot reach yet. Runs on the `metadata`
/// loop.
public final class PreferredElections implements ImageListener {
  /// As in Kafka. Other events of the controller run between two requests.
  static final int MAX_PARTITIONS_PER_REQUEST = 1_000;

  private final EventLoop loop;
  private final int nodeId;
  private final boolean enabled;
  private final BalancerRequests requests;
  private final RecentRestarts restarts;
  private final PeriodicTask checks;
  private MetadataImage image = MetadataImage.EMPTY;

  /// @param enabled `auto.leader.rebalance.enable`
  PreferredElections(
      EventLoop loop,
      int nodeId,
      boolean enabled,
      long intervalMs,
      BalancerRequests requests,
      RecentRestarts restarts) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.enabled = enabled;
    this.requests = requests;
    this.restarts = restarts;
    this.checks = new PeriodicTask(intervalMs, this::check);
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    checks.stop();
    if (enabled && leaderId == nodeId) {
      checks.start(loop);
    }
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage latest, LoaderManifest manifest) {
    image = latest;
  }

  private void check() {
    List<TopicPartition> imbalanced = new ArrayList<>();
    for (TopicImage topic : image.topics().topicsById().values()) {
      topic
          .partitions()
          .forEach((index, partition) -> {
            int preferred = partition.preferredReplica();
            if (partition.leader != preferred
                && Replicas.contains(partition.isr, preferred)
                && !restarts.contains(preferred)) {
              imbalanced.add(new TopicPartition(topic.name(), index));
            }
          });
    }
    imbalanced.stream()
        .gather(Gatherers.windowFixed(MAX_PARTITIONS_PER_REQUEST))
        .forEach(requests::elect);
  }

  /// Any thread.
  void stop() {
    checks.stop();
  }
}
