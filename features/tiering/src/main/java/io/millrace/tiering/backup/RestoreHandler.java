package io.millrace.tiering.backup;

import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations.RestorePlan;
import io.millrace.admin.recovery.RecoveryOperations.RestoreRequest;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `backup/restore`. It only adds, so an interrupted restore can be repeated.
record RestoreHandler(Supplier<BackupHost> hosts)
    implements ChangeHandler<RestoreRequest, RestorePlan> {
  @Override
  public CompletionStage<RestorePlan> plan(OperationContext context, RestoreRequest request) {
    request.contents().items().forEach(item -> authorize(context, item));
    request.contents().limits().forEach(BackupItem.Limit::validate);
    BackupHost host = hosts.get();
    var groups =
        request.contents().offsets().stream().map(OffsetReader.Group::of).distinct().toList();
    return host.retry(() -> new OffsetReader(host).read(groups))
        .thenApply(committed ->
            new RestorePlanner(host.image().get(), host.secrets(), host.review(), committed)
                .plan(request, host.hasAuthorizer()))
        .thenCompose(plan ->
            host.forEach(
                    plan.review().refusals().isEmpty() ? plan.missing().topics() : List.of(),
                    topic -> new ItemWriter(host).createTopics(List.of(topic), true))
                .thenApply(_ -> plan));
  }

  /// The node sends the requests, so the caller's permissions are checked here.
  private static void authorize(OperationContext context, BackupItem item) {
    switch (item) {
      case BackupItem.User _, BackupItem.Acl _, BackupItem.Revocation _ ->
          context.require(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      case BackupItem.Setting setting when setting.type() == ConfigResource.Type.GROUP ->
          context.require(AclOperation.ALTER_CONFIGS, ResourceType.GROUP, setting.resource());
      case BackupItem.Setting _, BackupItem.Quota _, BackupItem.Limit _ ->
          context.require(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      case BackupItem.Topic _ ->
          context.require(AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      case BackupItem.Offset offset -> {
        context.require(AclOperation.READ, ResourceType.GROUP, offset.group());
        context.require(AclOperation.READ, ResourceType.TOPIC, offset.partition().topic());
      }
    }
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, RestorePlan plan) {
    return new ItemWriter(hosts.get()).write(plan.missing());
  }

  @Override
  public AuditEntry auditEntry(RestoreRequest request) {
    return new AuditEntry(
        ResourceType.CLUSTER,
        Resource.CLUSTER_NAME,
        "restore "
            + request.contents().items().stream()
                .map(BackupItem::describe)
                .collect(Collectors.joining(", ")));
  }
}
