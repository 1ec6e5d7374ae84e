package io.millrace.linking.sync;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// The operations with which brokers and clusters compare the items that a link copies.
public final class SyncOperations {
  public record TableName(String link, String table) {}

  /// @param clusterId of the caller
  /// @param topics the caller's mirrors
  public record WayBack(LinkSpec spec, String clusterId, List<String> topics) {}

  /// @param current of the share groups that the broker coordinates
  /// @param copied empty unless the broker drives the link
  public record ShareStarts(List<GroupOffset> current, List<GroupOffset> copied) {}

  /// The items that both clusters had when the receiver last mirrored.
  public static final Operation<TableName, List<String>> BASELINE =
      PeerOperations.peer("baseline", TableName.class, new TypeReference<>() {}, null);

  /// Fails unless the receiver could mirror the caller. Returns true.
  public static final Operation<WayBack, Boolean> WAY_BACK =
      PeerOperations.peer("way-back", WayBack.class, new TypeReference<>() {}, AclOperation.ALTER);

  public static final Operation<LinkName, ShareStarts> SHARE_STARTS =
      Operation.internal("links/broker/share-starts", LinkName.class, new TypeReference<>() {});

  private SyncOperations() {}

  /// Needs the permission that reading the items themselves does.
  public static List<String> baseline(LinkHost host, OperationContext context, TableName request) {
    TableRegistry table =
        Stream.of(
                TableRegistry.ACLS,
                TableRegistry.SOURCE_USERS,
                TableRegistry.QUOTAS,
                TableRegistry.GROUP_SETTINGS)
            .filter(it -> it.tableName().equals(request.table))
            .findFirst()
            .orElseThrow(() -> new InvalidRequestException("Unknown table."));
    if (table != TableRegistry.GROUP_SETTINGS) {
      context.require(
          table == TableRegistry.QUOTAS ? AclOperation.DESCRIBE_CONFIGS : AclOperation.DESCRIBE,
          ResourceType.CLUSTER,
          Resource.CLUSTER_NAME);
    }
    if (!(Link.find(host.image(), request.link) instanceof Link link)) {
      // The ledger was deleted, so the former primary may have revoked any ACL that it lacks.
      return table == TableRegistry.ACLS ? AclSync.existing(host) : List.of();
    }
    var settings = CopiedTables.GROUP_SETTINGS;
    return switch (table) {
      case ACLS -> new AclSync(host, link).baseline();
      case SOURCE_USERS -> new SourceUsers(host, link).baseline();
      case QUOTAS -> CopiedTables.QUOTAS.baseline(host.image(), link.name());
      default ->
          settings.baseline(host.image(), link.name()).stream()
              .filter(item ->
                  context.may(
                      AclOperation.DESCRIBE_CONFIGS,
                      ResourceType.GROUP,
                      settings.items().decode(item).group()))
              .toList();
    };
  }

  public static List<String> localGroups(
      LinkHost host, OperationContext context, LinkName request) {
    return Link.find(host.image(), request.name()) instanceof Link link
        ? new GroupOwners(host, link)
            .localGroups().stream()
                .filter(group -> context.sees(ResourceType.GROUP, group))
                .toList()
        : List.of();
  }

  public static CompletableFuture<ShareStarts> shareStarts(
      LinkHost host, List<GroupOffset> copied) {
    return host.broker()
        .groups()
        .shareOffsets()
        .thenApply(groups -> {
          List<GroupOffset> current = new ArrayList<>();
          for (var group : groups) {
            for (var topic : group.topics()) {
              for (var partition : topic.partitions()) {
                current.add(
                    new GroupOffset(
                        group.groupId(),
                        new TopicPartition(topic.topicName(), partition.partitionIndex()),
                        partition.startOffset(),
                        -1,
                        "",
                        -1));
              }
            }
          }
          return new ShareStarts(current, copied);
        });
  }
}
