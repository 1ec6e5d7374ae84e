package io.millrace.coordination.share;

import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.coordination.replay.LoadAdmission;
import io.millrace.coordination.shard.RuntimeSettings;
import io.millrace.coordination.shard.ShardHosting;
import io.millrace.coordination.shard.ShardLeadership;
import io.millrace.runtime.World;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.coordinator.common.runtime.CoordinatorOperationExceptionHelper;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.server.share.SharePartitionKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Kafka's share coordinator on this node's loops and partitions.
final class ShareShards {
  private static final Logger LOG = LoggerFactory.getLogger(ShareShards.class);

  private final ShardLeadership leadership;
  private final CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime;
  private final ShareCoordinatorService service;

  ShareShards(
      World world,
      int nodeId,
      Supplier<? extends AbstractConfig> current,
      CoordinatorLogs logs,
      int partitions) {
    ShareCoordinatorConfig config = new ShareCoordinatorConfig(current.get());
    ShardHosting hosting = new ShardHosting(world, ShareCoordinatorHost.loops(world), logs);
    ShareCoordinatorMetrics metrics = new ShareCoordinatorMetrics(new Metrics(hosting.time()));
    ShareCoordinatorRecordSerde records = new ShareCoordinatorRecordSerde();
    RuntimeSettings settings =
        new RuntimeSettings(
            "ShareCoordinator id=" + nodeId,
            config.shareCoordinatorLoadBufferSize(),
            Duration.ofMillis(config.shareCoordinatorWriteTimeoutMs()),
            Compression.of(config.shareCoordinatorStateTopicCompressionType()).build(),
            config.shareCoordinatorAppendLingerMs(),
            () -> current.get().getInt(ShareCoordinatorConfig.CACHED_BUFFER_MAX_BYTES_CONFIG));
    leadership = new ShardLeadership(Topic.SHARE_GROUP_STATE_TOPIC_NAME, nodeId);
    runtime =
        hosting.runtime(
            settings,
            () -> new HistoryShard.Builder(config, metrics, hosting.time()),
            records,
            records,
            metrics,
            LoadAdmission.ALWAYS);
    service =
        new ShareCoordinatorService(
            settings.logContext(),
            config,
            runtime,
            metrics,
            hosting.time(),
            hosting.timer(),
            hosting.writer());
    service.startup(() -> partitions);
  }

  /// The service does not use its request context.
  CompletableFuture<? extends ApiMessage> handle(ApiMessage request) {
    return switch (request) {
      case WriteShareGroupStateRequestData write -> write(write);
      case ReadShareGroupStateRequestData read -> service.readState(null, read);
      case ReadShareGroupStateSummaryRequestData read -> service.readStateSummary(null, read);
      case InitializeShareGroupStateRequestData initial -> initialize(initial);
      case DeleteShareGroupStateRequestData delete -> service.deleteState(null, delete);
      default -> throw new IllegalArgumentException("not a share state request: " + request);
    };
  }

  /// Kafka's service would drop the [ShareHistory] when it splits a request by partition.
  private CompletableFuture<WriteShareGroupStateResponseData> write(
      WriteShareGroupStateRequestData request) {
    if (request.groupId().isEmpty()
        || request.topics().size() != 1
        || request.topics().getFirst().partitions().size() != 1) {
      return service.writeState(null, request);
    }
    var topic = request.topics().getFirst();
    var key =
        SharePartitionKey.getInstance(
            request.groupId(), topic.topicId(), topic.partitions().getFirst().partition());
    var partition =
        new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, service.partitionFor(key));
    String name = "write-share-group-state";
    return runtime
        .scheduleWriteOperation(name, partition, shard -> shard.writeState(request))
        .exceptionally(failure ->
            CoordinatorOperationExceptionHelper.handleOperationException(
                name,
                key,
                failure,
                (error, _) -> WriteShareGroupStateResponse.toGlobalErrorResponse(request, error),
                LOG));
  }

  CompletableFuture<Boolean> retry(
      SharePartitionKey key, SharePosition.Range offsets, int maxBatches) {
    return runtime
        .scheduleWriteOperation(
            "retry-failed-records",
            new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, service.partitionFor(key)),
            shard -> ((HistoryShard) shard).retry(key, offsets, maxBatches))
        .handle((error, _) -> error == Errors.NONE);
  }

  CompletableFuture<List<SharePosition>> positions() {
    var parts =
        runtime.scheduleReadAllOperation(
            "list-positions", (shard, _) -> ((HistoryShard) shard).positions());
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(_ -> parts.stream().flatMap(part -> part.resultNow().stream()).toList());
  }

  /// An attempt that timed out may arrive after its retry has succeeded. Kafka's shard would apply
  /// it again, and erase the progress made since.
  private CompletableFuture<InitializeShareGroupStateResponseData> initialize(
      InitializeShareGroupStateRequestData request) {
    if (request.groupId().isEmpty()
        || request.topics().size() != 1
        || request.topics().getFirst().partitions().size() != 1) {
      return service.initializeState(null, request);
    }
    var topic = request.topics().getFirst();
    var wanted = topic.partitions().getFirst();
    var key = SharePartitionKey.getInstance(request.groupId(), topic.topicId(), wanted.partition());
    return service
        .readStateSummary(null, StateMessages.summary(key))
        .thenCompose(summary -> {
          var stored = summary.results().getFirst().partitions().getFirst();
          boolean repeated =
              wanted.startOffset() < 0
                  && stored.startOffset() >= 0
                  && stored.stateEpoch() == wanted.stateEpoch();
          return repeated || stored.errorCode() != Errors.NONE.code()
              ? CompletableFuture.completedFuture(
                  InitializeShareGroupStateResponse.toGlobalErrorResponse(
                      request, Errors.forCode(stored.errorCode())))
              : service.initializeState(null, request);
        });
  }

  void onImage(
      MetadataDelta delta,
      MetadataImage image,
      BiFunction<Uuid, List<SharePosition>, CompletableFuture<?>> beforeDeletion) {
    // Given a delta with deleted topics, the service would block until their state is deleted.
    // The shards use only the image.
    service.onMetadataUpdate(new MetadataDelta.Builder().setImage(image).build(), image);
    TopicsDelta topics = delta.topicsDelta();
    if (topics == null) {
      return;
    }
    leadership.follow(topics, image, service::onElection, service::onResignation);
    if (!topics.deletedTopicIds().isEmpty()) {
      Set<Uuid> deleted = new TreeSet<>(topics.deletedTopicIds());
      // As in Kafka, a shard that is still loading keeps the state, which is never read again.
      Set<Object> saved = ConcurrentHashMap.newKeySet();
      var saves =
          runtime.scheduleReadAllOperation(
              "save-deleted-state",
              (shard, _) -> {
                saved.add(shard);
                var byTopic =
                    ((HistoryShard) shard)
                        .positions().stream()
                            .collect(Collectors.groupingBy(SharePosition::topicId));
                return CompletableFuture.allOf(
                    deleted.stream()
                        .map(id ->
                            beforeDeletion.apply(
                                id, byTopic.getOrDefault(id.toString(), List.of())))
                        .toArray(CompletableFuture<?>[]::new));
              });
      var _ =
          CompletableFuture.allOf(
                  saves.stream()
                      .map(read -> read.thenCompose(saving -> saving))
                      .toArray(CompletableFuture<?>[]::new))
              .whenComplete((_, _) ->
                  runtime.scheduleWriteAllOperation(
                      "on-topics-deleted",
                      shard ->
                          shard.maybeCleanupShareState(
                              saved.contains(shard) ? deleted : Set.of())));
    }
  }

  void close() {
    service.shutdown();
  }
}
