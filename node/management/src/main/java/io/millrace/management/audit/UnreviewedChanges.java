package io.millrace.management.audit;

import io.millrace.admin.text.Counts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.ClientQuotaImage;
import org.apache.kafka.image.ClientQuotasImage;
import org.apache.kafka.image.ScramImage;
import org.jspecify.annotations.Nullable;

/// Decodes the requests that are audited but never reviewed. Omits passwords and tokens.
public final class UnreviewedChanges {

  private UnreviewedChanges() {}

  private static <T> List<AuditedChange> each(
      Collection<T> items, Function<T, AuditedChange> change) {
    return items.stream().map(change).toList();
  }

  /// What a request asks for. Empty where it only tries.
  public static List<AuditedChange> asked(ApiMessage body) {
    return switch (body) {
      case CreateTopicsRequestData r when !r.validateOnly() ->
          each(r.topics(), UnreviewedChanges::topic);
      case CreateAclsRequestData r -> each(r.creations(), UnreviewedChanges::acl);
      case DeleteAclsRequestData _ -> List.of(AuditedChange.of("ACL", null, null));
      case ExpireDelegationTokenRequestData _ ->
          List.of(AuditedChange.of("DELEGATION_TOKEN", null, "expire"));
      case RenewDelegationTokenRequestData _ ->
          List.of(AuditedChange.of("DELEGATION_TOKEN", null, "renew"));
      case CreateDelegationTokenRequestData r ->
          List.of(AuditedChange.of("DELEGATION_TOKEN", null, owner(r.ownerPrincipalName())));
      case UnregisterControllerRequestData r -> List.of(controller(r.controllerId()));
      case AddRaftVoterRequestData r -> List.of(controller(r.voterId()));
      case RemoveRaftVoterRequestData r -> List.of(controller(r.voterId()));
      default -> List.of();
    };
  }

  /// Nobody is named where a user makes a token for itself.
  private static String owner(@Nullable String name) {
    return name == null || name.isEmpty() ? "create" : "create for " + name;
  }

  private static AuditedChange controller(int id) {
    return AuditedChange.of("CONTROLLER", String.valueOf(id), null);
  }

  private static AuditedChange topic(CreateTopicsRequestData.CreatableTopic topic) {
    String settings =
        topic.configs().stream()
            .map(config -> " " + config.name() + "=" + config.value())
            .collect(Collectors.joining());
    String size =
        topic.assignments().isEmpty()
            ? size(topic.numPartitions(), topic.replicationFactor())
            : size(
                topic.assignments().size(),
                topic.assignments().iterator().next().brokerIds().size());
    return AuditedChange.of("TOPIC", topic.name(), size + settings);
  }

  private static String size(int partitions, int replicas) {
    return "partitions=%s replicas=%s"
        .formatted(
            partitions == -1 ? "default" : partitions, replicas == -1 ? "default" : replicas);
  }

  /// Replaces defaults by the values in the response. It has none before version 5, after an error,
  /// or if the user may not describe the topic's settings.
  static AuditedChange withSize(AuditedChange topic, CreateTopicsResponseData response) {
    var created = response.topics().find(topic.name());
    if (created == null || created.numPartitions() < 1) {
      return topic;
    }
    String size = size(created.numPartitions(), created.replicationFactor());
    return AuditedChange.of(
        topic.resource(),
        topic.name(),
        String.valueOf(topic.what()).replaceFirst("\\S+ \\S+", size));
  }

  private static AuditedChange acl(CreateAclsRequestData.AclCreation acl) {
    return AuditedChange.of(
        ResourceType.fromCode(acl.resourceType()).name(),
        acl.resourceName(),
        acl(
            acl.permissionType(),
            acl.operation(),
            acl.principal(),
            acl.host(),
            acl.resourcePatternType()));
  }

  /// An ACL in words: `ALLOW READ User:bob from * on LITERAL`.
  static String acl(byte permission, byte operation, String principal, String host, byte pattern) {
    return AclPermissionType.fromCode(permission)
        + " "
        + AclOperation.fromCode(operation)
        + " "
        + principal
        + " from "
        + host
        + " on "
        + PatternType.fromCode(pattern);
  }

  /// @param scram before the change
  public static List<AuditedChange> users(
      AlterUserScramCredentialsRequestData request, ScramImage scram) {
    List<AuditedChange> changes = new ArrayList<>();
    request
        .upsertions()
        .forEach(it ->
            changes.add(
                AuditedChange.of("USER", it.name(), mechanism(it.mechanism()) + " set")
                    .withBefore(Stream.of(password(scram, it.name(), it.mechanism())))));
    request
        .deletions()
        .forEach(it ->
            changes.add(
                AuditedChange.of("USER", it.name(), mechanism(it.mechanism()) + " removed")));
    return changes;
  }

  private static String password(ScramImage scram, String user, byte type) {
    boolean exists =
        scram.mechanisms().getOrDefault(ScramMechanism.fromType(type), Map.of()).containsKey(user);
    return mechanism(type) + (exists ? "=(hidden)" : "=(none)");
  }

  private static String mechanism(byte type) {
    return ScramMechanism.fromType(type).mechanismName();
  }

  /// @param quotas before the change
  public static AuditedChange quota(
      AlterClientQuotasRequestData.EntryData entry, ClientQuotasImage quotas) {
    Map<String, @Nullable String> entity = new HashMap<>();
    entry.entity().forEach(it -> entity.put(it.entityType(), it.entityName()));
    Map<String, Double> before =
        quotas.entities().get(new ClientQuotaEntity(entity)) instanceof ClientQuotaImage known
            ? known.quotas()
            : Map.of();
    return AuditedChange.ofValues(
            "QUOTA",
            entry.entity().stream()
                .map(it -> it.entityType() + "=" + (it.entityName() == null ? "" : it.entityName()))
                .collect(Collectors.joining(",")),
            entry.ops().stream()
                .filter(it -> !it.remove())
                .map(it -> it.key() + "=" + Counts.plain(it.value()))
                .toList(),
            entry.ops().stream().filter(it -> it.remove()).map(it -> it.key()).toList())
        .withBefore(
            entry.ops().stream()
                .map(it ->
                    it.key()
                        + "="
                        + (before.get(it.key()) instanceof Double value
                            ? Counts.plain(value)
                            : "(none)")));
  }
}
