package io.millrace.management.audit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// What administrators' requests change, one line a resource. Secrets stay out: passwords, tokens,
/// and values of brokers' settings, which may hold either.
final class Changes {

  /// The APIs that change the cluster for everybody.
  static final Set<ApiKeys> APIS =
      Set.of(
          ApiKeys.ADD_RAFT_VOTER,
          ApiKeys.ALTER_CLIENT_QUOTAS,
          ApiKeys.ALTER_CONFIGS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
          ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKeys.CREATE_ACLS,
          ApiKeys.CREATE_DELEGATION_TOKEN,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.ELECT_LEADERS,
          ApiKeys.EXPIRE_DELEGATION_TOKEN,
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.REMOVE_RAFT_VOTER,
          ApiKeys.RENEW_DELEGATION_TOKEN,
          ApiKeys.UNREGISTER_BROKER,
          ApiKeys.UNREGISTER_CONTROLLER,
          ApiKeys.UPDATE_FEATURES);

  private Changes() {}

  /// A change of one resource.
  ///
  /// @param resource its kind, as ACLs and configurations call it
  /// @param name null where the request names none
  /// @param what to change; null where the request says it all
  record Change(String resource, @Nullable String name, @Nullable String what, Errors error) {
    Change with(Errors other) {
      return new Change(resource, name, what, other);
    }
  }

  private static Change change(String resource, @Nullable String name, @Nullable String what) {
    return new Change(resource, name, what, Errors.NONE);
  }

  private static <T> List<Change> each(Collection<T> items, Function<T, Change> change) {
    return items.stream().map(change).toList();
  }

  /// What a request asks for. Empty where it only tries.
  static List<Change> asked(ApiMessage body) {
    return switch (body) {
      case CreateTopicsRequestData r when !r.validateOnly() -> each(r.topics(), Changes::topic);
      case CreatePartitionsRequestData r when !r.validateOnly() ->
          each(r.topics(), it -> change("TOPIC", it.name(), "partitions=" + it.count()));
      case IncrementalAlterConfigsRequestData r when !r.validateOnly() ->
          each(
              r.resources(),
              it ->
                  settings(
                      it.resourceType(),
                      it.resourceName(),
                      it.configs(),
                      IncrementalAlterConfigsRequestData.AlterableConfig::name,
                      IncrementalAlterConfigsRequestData.AlterableConfig::value));
      case AlterConfigsRequestData r when !r.validateOnly() ->
          each(
              r.resources(),
              it ->
                  settings(
                      it.resourceType(),
                      it.resourceName(),
                      it.configs(),
                      AlterConfigsRequestData.AlterableConfig::name,
                      AlterConfigsRequestData.AlterableConfig::value));
      case CreateAclsRequestData r -> each(r.creations(), Changes::acl);
      case AlterUserScramCredentialsRequestData r -> users(r);
      case AlterClientQuotasRequestData r when !r.validateOnly() ->
          each(r.entries(), Changes::quota);
      case DeleteRecordsRequestData r ->
          each(r.topics(), it -> change("TOPIC", it.name(), "records"));
      case DeleteGroupsRequestData r -> each(r.groupsNames(), it -> change("GROUP", it, null));
      case AlterShareGroupOffsetsRequestData r -> List.of(change("GROUP", r.groupId(), "offsets"));
      case DeleteShareGroupOffsetsRequestData r -> List.of(change("GROUP", r.groupId(), "offsets"));
      case OffsetDeleteRequestData r -> List.of(change("GROUP", r.groupId(), "offsets"));
      case AlterPartitionReassignmentsRequestData r ->
          each(r.topics(), it -> change("TOPIC", it.name(), "replicas"));
      case ElectLeadersRequestData r ->
          r.topicPartitions() == null
              ? List.of(change("CLUSTER", null, "leaders"))
              : each(r.topicPartitions(), it -> change("TOPIC", it.topic(), "leaders"));
      case UpdateFeaturesRequestData r when !r.validateOnly() ->
          each(
              r.featureUpdates(),
              it -> change("CLUSTER", null, it.feature() + "=" + it.maxVersionLevel()));
      case DeleteTopicsRequestData r -> deletedTopics(r);
      case DeleteAclsRequestData _ -> List.of(change("ACL", null, null));
      case ExpireDelegationTokenRequestData _ ->
          List.of(change("DELEGATION_TOKEN", null, "expire"));
      case RenewDelegationTokenRequestData _ -> List.of(change("DELEGATION_TOKEN", null, "renew"));
      case CreateDelegationTokenRequestData r ->
          List.of(change("DELEGATION_TOKEN", null, owner(r.ownerPrincipalName())));
      case UnregisterBrokerRequestData r -> List.of(node("BROKER", r.brokerId()));
      case UnregisterControllerRequestData r -> List.of(node("CONTROLLER", r.controllerId()));
      case AddRaftVoterRequestData r -> List.of(node("CONTROLLER", r.voterId()));
      case RemoveRaftVoterRequestData r -> List.of(node("CONTROLLER", r.voterId()));
      default -> List.of();
    };
  }

  /// Nobody is named where a user makes a token for itself.
  private static String owner(@Nullable String name) {
    return name == null || name.isEmpty() ? "create" : "create for " + name;
  }

  private static Change node(String kind, int id) {
    return change(kind, String.valueOf(id), null);
  }

  /// Old versions name topics in a list of their own.
  private static List<Change> deletedTopics(DeleteTopicsRequestData request) {
    List<Change> changes = new ArrayList<>();
    request.topicNames().forEach(name -> changes.add(change("TOPIC", name, null)));
    request
        .topics()
        .forEach(it ->
            changes.add(
                change("TOPIC", it.name() == null ? it.topicId().toString() : it.name(), null)));
    return changes;
  }

  private static Change topic(CreateTopicsRequestData.CreatableTopic topic) {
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
    return change("TOPIC", topic.name(), size + settings);
  }

  private static String size(int partitions, int replicas) {
    return "partitions=%s replicas=%s"
        .formatted(
            partitions == -1 ? "default" : partitions, replicas == -1 ? "default" : replicas);
  }

  /// Replaces defaults by the values in the response. It has none before version 5, after an error,
  /// or if the user may not describe the topic's settings.
  private static Change withSize(Change topic, CreateTopicsResponseData response) {
    var created = response.topics().find(topic.name());
    if (created == null || created.numPartitions() < 1) {
      return topic;
    }
    String size = size(created.numPartitions(), created.replicationFactor());
    return change(
        topic.resource(),
        topic.name(),
        String.valueOf(topic.what()).replaceFirst("\\S+ \\S+", size));
  }

  private static <T> Change settings(
      byte type,
      String name,
      Collection<T> settings,
      Function<T, String> key,
      Function<T, @Nullable String> value) {
    ConfigResource.Type resource = ConfigResource.Type.forId(type);
    boolean secret = resource == ConfigResource.Type.BROKER;
    return change(
        resource.name(),
        name,
        settings.stream()
            .map(it ->
                value.apply(it) == null || secret
                    ? key.apply(it)
                    : key.apply(it) + "=" + value.apply(it))
            .collect(Collectors.joining(" ")));
  }

  private static Change acl(CreateAclsRequestData.AclCreation acl) {
    return change(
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

  private static List<Change> users(AlterUserScramCredentialsRequestData request) {
    List<Change> changes = new ArrayList<>();
    request
        .upsertions()
        .forEach(it -> changes.add(change("USER", it.name(), mechanism(it.mechanism()) + " set")));
    request
        .deletions()
        .forEach(
            it -> changes.add(change("USER", it.name(), mechanism(it.mechanism()) + " removed")));
    return changes;
  }

  private static String mechanism(byte type) {
    return ScramMechanism.fromType(type).mechanismName();
  }

  private static Change quota(AlterClientQuotasRequestData.EntryData entry) {
    return change(
        "QUOTA",
        entry.entity().stream()
            .map(it -> it.entityType() + "=" + (it.entityName() == null ? "" : it.entityName()))
            .collect(Collectors.joining(",")),
        entry.ops().stream()
            .map(it -> it.remove() ? it.key() : it.key() + "=" + it.value())
            .collect(Collectors.joining(" ")));
  }

  /// What came of it.
  static List<Change> done(List<Change> asked, ApiMessage response) {
    List<Change> told = Outcomes.changes(response);
    if (told != null) {
      return told;
    }
    Errors whole = Outcomes.whole(response);
    Map<String, Errors> errors = Outcomes.byName(response);
    List<Errors> inOrder = Outcomes.inOrder(response);
    List<Change> done = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      Change change =
          response instanceof CreateTopicsResponseData r ? withSize(asked.get(i), r) : asked.get(i);
      Errors error =
          i < inOrder.size()
              ? inOrder.get(i)
              : errors.getOrDefault(String.valueOf(change.name()), whole);
      done.add(change.with(error));
    }
    return done;
  }
}
