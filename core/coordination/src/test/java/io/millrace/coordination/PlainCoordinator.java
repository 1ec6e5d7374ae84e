package io.millrace.coordination;

import com.yammer.metrics.core.MetricsRegistry;
import io.millrace.coordination.execution.WorkerService;
import io.millrace.coordination.shard.ShardHosting;
import io.millrace.metadata.image.TestImages;
import io.millrace.metadata.raft.KafkaTime;
import io.millrace.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader.LoadSummary;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupServiceBridge;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.share.persister.NoOpStatePersister;

/// Kafka's group coordinator without the workarounds of `GroupCoordinatorHost`. It has one shard,
/// whose events run on the caller's thread. The test completes its loads and sets its wall clock.
final class PlainCoordinator
    implements Clock, CoordinatorEventProcessor, CoordinatorLoader<CoordinatorRecord> {

  /// A load that the runtime has started.
  record Load(
      CoordinatorPlayback<CoordinatorRecord> playback, CompletableFuture<LoadSummary> done) {

    void replay(ApiMessage key, ApiMessage value) {
      var versioned = new ApiMessageAndVersion(value, value.highestSupportedVersion());
      playback.replay(
          0,
          RecordBatch.NO_PRODUCER_ID,
          RecordBatch.NO_PRODUCER_EPOCH,
          CoordinatorRecord.record(key, versioned));
    }

    void complete() {
      done.complete(new LoadSummary(0, 0, 0, 0, 0));
    }
  }

  final GroupCoordinatorService service;
  private final TestCluster cluster;
  private final List<Load> loads = new ArrayList<>();
  private long wallOffsetMs;

  /// @param cluster supplies the metadata, the logs and virtual time; it is not started
  PlainCoordinator(TestCluster cluster) {
    this.cluster = cluster;
    var config = new GroupCoordinatorConfig(cluster.config());
    var groupConfigs = new GroupConfigManager(config, new ShareGroupConfig(cluster.config()));
    Time time = KafkaTime.wall(this);
    var metrics = new GroupCoordinatorMetrics(new MetricsRegistry(), new Metrics(time));
    var hosting = new ShardHosting(cluster.node, cluster.node.loops(), cluster);
    var runtime =
        new CoordinatorRuntime.Builder<GroupCoordinatorShard, CoordinatorRecord>()
            .withTime(time)
            .withTimer(hosting.timer())
            .withEventProcessor(this)
            .withPartitionWriter(hosting.writer())
            .withLoader(this)
            .withCoordinatorShardBuilderSupplier(() ->
                new GroupCoordinatorShard.Builder(config, groupConfigs)
                    .withAuthorizerPlugin(Optional.empty()))
            .withWriteTimeout(Duration.ofSeconds(5))
            .withCoordinatorRuntimeMetrics(hosting.loadTimes())
            .withCoordinatorMetrics(metrics)
            .withSerializer(new GroupCoordinatorRecordSerde())
            .withAppendLingerMs(OptionalInt.of(0))
            .withExecutorService(new WorkerService(cluster.node.workers()))
            .withCachedBufferMaxBytesSupplier(config::cachedBufferMaxBytes)
            .build();
    service =
        GroupServiceBridge.service(
            new LogContext(),
            config,
            runtime,
            metrics,
            groupConfigs,
            new NoOpStatePersister(),
            hosting.timer(),
            TestCluster.NO_OFFSETS,
            time);
    service.startup(() -> 1);
    publish();
  }

  /// Applies the records to the cluster's metadata, for this coordinator only.
  void publish(ApiMessage... records) {
    TestImages.publish(
        cluster.image(), (delta, image, _) -> service.onMetadataUpdate(delta, image), records);
  }

  Load elect(int epoch) {
    service.onElection(0, epoch);
    return loads.getLast();
  }

  void moveWallClock(Duration by) {
    wallOffsetMs += by.toMillis();
  }

  @Override
  public long wallMs() {
    return cluster.node.clock().wallMs() + wallOffsetMs;
  }

  @Override
  public long nanos() {
    return cluster.node.clock().nanos();
  }

  @Override
  public CompletableFuture<LoadSummary> load(
      TopicPartition shard, CoordinatorPlayback<CoordinatorRecord> playback) {
    loads.add(new Load(playback, new CompletableFuture<>()));
    return loads.getLast().done;
  }

  @Override
  public void enqueueLast(CoordinatorEvent event) {
    try {
      event.run();
    } catch (RuntimeException e) {
      event.complete(e);
    }
  }

  @Override
  public void enqueueFirst(CoordinatorEvent event) {
    enqueueLast(event);
  }

  @Override
  public void close() {}
}
