package io.millrace.server.balancer;

import io.millrace.config.ConfigView;
import io.millrace.server.balancer.InternalTopicPlan.AddReplicas;
import io.millrace.server.balancer.InternalTopicPlan.RaiseMinIsr;
import io.millrace.server.balancer.InternalTopicPlan.Step;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the steps of [InternalTopicPlan], one at a time. It runs on brokers, because a dedicated
/// controller lacks their settings for these topics. While no step is due, it sets no timer.
public final class InternalTopicReplicas implements FeatureInstance {
  private static final Logger LOG = LoggerFactory.getLogger(InternalTopicReplicas.class);

  /// Brokers join in groups, and the metadata needs a moment to show the last step.
  private static final long DELAY_NANOS = 2_000_000_000L;

  private static final long RETRY_NANOS = 30_000_000_000L;

  private final BrokerContext broker;
  private final ConfigView configs;

  /// A step is scheduled or in flight.
  private final AtomicBoolean busy = new AtomicBoolean();

  private volatile MetadataImage latest = MetadataImage.EMPTY;
  private volatile boolean stopped;

  public InternalTopicReplicas(BrokerContext broker, ConfigView configs) {
    this.broker = broker;
    this.configs = configs;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    latest = image;
    if (delta.clusterDelta() != null
        || delta.topicsDelta() != null
        || delta.configsDelta() != null) {
      maybeSchedule();
    }
  }

  private Optional<Step> next() {
    return stopped
        ? Optional.empty()
        : InternalTopicPlan.next(latest, configs.current(), broker.nodeId());
  }

  private void maybeSchedule() {
    if (!busy.get() && next().isPresent() && busy.compareAndSet(false, true)) {
      after(DELAY_NANOS, this::advance);
    }
  }

  private void advance() {
    Optional<Step> due = next();
    if (due.isEmpty()) {
      busy.set(false);
      maybeSchedule();
      return;
    }
    Step step = due.get();
    var _ =
        broker
            .localApis()
            .apply(request(step))
            .whenComplete((response, failure) ->
                after(DELAY_NANOS, () -> onResult(step, failure == null ? response : failure)));
  }

  private void onResult(Step step, @Nullable Object result) {
    if (next().equals(Optional.of(step))) {
      LOG.warn("An internal topic still lacks replicas, and the request is repeated: {}", result);
      after(RETRY_NANOS, this::advance);
    } else {
      advance();
    }
  }

  private void after(long nanos, Runnable task) {
    if (!stopped) {
      broker.dutyLoop().execute(() -> broker.dutyLoop().schedule(nanos, task));
    }
  }

  private static ApiMessage request(Step step) {
    return switch (step) {
      case AddReplicas(String topic, var targets) -> {
        LOG.info("Adding replicas to {} partitions of {}", targets.size(), topic);
        var changed = new ReassignableTopic().setName(topic);
        targets.forEach((partition, replicas) ->
            changed
                .partitions()
                .add(
                    new ReassignablePartition()
                        .setPartitionIndex(partition.partition())
                        .setReplicas(replicas)));
        yield new AlterPartitionReassignmentsRequestData().setTopics(List.of(changed));
      }
      case RaiseMinIsr(String topic, int value) -> {
        LOG.info("Raising {} of {} to {}", InternalTopicPlan.MIN_ISR, topic, value);
        var resource =
            new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        resource
            .configs()
            .mustAdd(
                new AlterableConfig()
                    .setName(InternalTopicPlan.MIN_ISR)
                    .setConfigOperation(AlterConfigOp.OpType.SET.id())
                    .setValue(Integer.toString(value)));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().mustAdd(resource);
        yield request;
      }
    };
  }

  @Override
  public void stop() {
    stopped = true;
  }
}
