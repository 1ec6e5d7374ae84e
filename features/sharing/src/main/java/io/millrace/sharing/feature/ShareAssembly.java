package io.millrace.sharing.feature;

import io.millrace.admin.report.ShareLimitUsage;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.report.ShareRetry;
import io.millrace.coordination.share.StateMessages;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.security.DeadLetterAuthorization;
import io.millrace.sharing.ShareContext;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.session.ShareService;
import io.millrace.sharing.window.ShareSettings;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.management.OperationRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.common.ShareVersion;
import org.apache.kafka.server.config.ServerConfigs;
import org.jspecify.annotations.Nullable;

/// Share groups in a broker. The sessions and their resources are created by the first share
/// request.
final class ShareAssembly implements FeatureInstance {
  private final BrokerContext broker;

  private final Authorization authorization;
  private final Set<String> topicsInCreation = ConcurrentHashMap.newKeySet();
  private volatile @Nullable ShareFetchHandlers handlers;
  private volatile boolean deadLettersSupported;

  ShareAssembly(BrokerContext broker) {
    this.broker = broker;
    this.authorization = broker.authorization();
  }

  @Override
  public void registerHandlers(ApiTable.Builder apis) {
    ApiHandler<ApiMessage> state = this::handleState;
    apis.serve(
            ApiKeys.SHARE_FETCH,
            (request, body, out) -> handlers().fetch(request, (ShareFetchRequestData) body, out))
        .serve(
            ApiKeys.SHARE_ACKNOWLEDGE,
            (request, body, out) ->
                handlers().acknowledge(request, (ShareAcknowledgeRequestData) body, out))
        .serve(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, state)
        .serve(ApiKeys.READ_SHARE_GROUP_STATE, state)
        .serve(ApiKeys.WRITE_SHARE_GROUP_STATE, state)
        .serve(ApiKeys.DELETE_SHARE_GROUP_STATE, state)
        .serve(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, state);
  }

  private void handleState(Request request, ApiMessage body, Responder out) {
    if (!authorization.allowsOnCluster(request.caller(), AclOperation.CLUSTER_ACTION)) {
      out.respond(StateMessages.error(body, Errors.CLUSTER_AUTHORIZATION_FAILED));
      return;
    }
    broker
        .shares()
        .handle(body)
        .whenComplete((response, failure) ->
            out.respond(
                failure == null
                    ? response
                    : StateMessages.error(body, Errors.forException(failure))));
  }

  @Override
  public void registerOperations(OperationRegistry registry) {
    var retention = new ShareRetentionHandler(broker, registry);
    registry.read(ShareRetention.OPERATION, retention);
    registry.change(
        ShareRetry.OPERATION,
        new ShareRetryHandler(
            broker, registry, retention, group -> service().ifPresent(it -> it.verify(group))));
    registry.perBroker(
        ShareLimitUsage.OPERATION,
        _ ->
            CompletableFuture.completedFuture(
                service().map(it -> it.limits().usage()).orElse(List.of())),
        (_, usage) -> usage);
    registry.perBroker(
        SharePartitionStatus.OPERATION,
        this::status,
        (context, rows) ->
            rows.stream()
                .filter(it ->
                    context.seesTopic(it.topic())
                        && context.may(AclOperation.DESCRIBE, ResourceType.GROUP, it.group()))
                .map(it ->
                    it.redacted(
                        context.redact(it.failure()),
                        context.may(AclOperation.READ, ResourceType.TOPIC, it.topic())))
                .toList());
  }

  private CompletionStage<List<SharePartitionStatus>> status(SharePartitionStatus.Request request) {
    Set<String> groups = new HashSet<>(request.group());
    return service()
        .map(ShareService::status)
        .orElse(CompletableFuture.completedFuture(List.of()))
        .thenApply(rows ->
            rows.stream().filter(it -> groups.isEmpty() || groups.contains(it.group())).toList());
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(
        new ShareMetrics(this::service, broker.groups()::shareOffsets, this::failedRecords));
  }

  private CompletableFuture<List<ShareMetrics.Count>> failedRecords() {
    return broker
        .shares()
        .positions()
        .thenApply(all -> ShareMetrics.failed(all, broker.clientImage().get().topics()));
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    deadLettersSupported =
        image.features().finalizedVersions().getOrDefault(ShareVersion.FEATURE_NAME, (short) 0)
            >= ShareVersion.SV_2.featureLevel();
    if (delta.configsDelta() != null || delta.featuresDelta() != null) {
      service().ifPresent(ShareService::refreshSettings);
    }
  }

  @Override
  public void stop() {
    service().ifPresent(ShareService::close);
  }

  private Optional<ShareService> service() {
    return Optional.ofNullable(handlers).map(ShareFetchHandlers::service);
  }

  private ShareFetchHandlers handlers() {
    QueueSettings.requireShareGroups(broker.clientImage().get());
    ShareFetchHandlers existing = handlers;
    return existing != null ? existing : createHandlers();
  }

  private synchronized ShareFetchHandlers createHandlers() {
    if (handlers != null) {
      return handlers;
    }
    World world = broker.world();
    ShareGroupConfig defaults = new ShareGroupConfig(broker.settings().get().values());
    GroupConfig unset = new GroupConfig(Map.of());
    ShareContext context =
        new ShareContext(
            world,
            broker.nodeId(),
            WorkerShare.forClients(world.workers()),
            broker.partitions(),
            broker.brokers(),
            broker.shares(),
            broker.clientImage(),
            () -> broker.settings().get().values(),
            group ->
                ShareSettings.of(
                    broker.groups().groupConfigs().groupConfig(group).orElse(unset),
                    defaults,
                    deadLettersSupported),
            this::createTopic,
            (image, group, source) ->
                new DeadLetterAuthorization(authorization, image).allowsLetters(group, source),
            ShareLimits.of(defaults.shareGroupMaxShareSessions(), world.budgets()));
    handlers =
        new ShareFetchHandlers(
            new ShareService(context),
            broker.partitions(),
            broker.clientImage(),
            authorization,
            () -> broker.settings().get().values().getInt(ServerConfigs.FETCH_MAX_BYTES_CONFIG));
    return handlers;
  }

  private void createTopic(CreateTopicsRequestData.CreatableTopic topic) {
    if (topicsInCreation.add(topic.name())) {
      CreateTopicsRequestData request = new CreateTopicsRequestData();
      request.topics().add(topic);
      broker
          .quorum()
          .controllerChannel()
          .send(
              request,
              ApiKeys.CREATE_TOPICS.latestVersion(),
              broker.dutyLoop(),
              _ -> topicsInCreation.remove(topic.name()));
    }
  }
}
