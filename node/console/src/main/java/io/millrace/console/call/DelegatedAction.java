package io.millrace.console.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// An action that the console performs for a user with the node's credentials. The factory methods
/// list all such actions, each with its required ACLs and its audit event.
///
/// @param api the request that a Kafka client would send
/// @param resource the resource type in the audit event
public record DelegatedAction(
    ApiKeys api, String resource, String name, String detail, List<Permission> permissions) {

  public record Permission(AclOperation operation, ResourceType type, String name) {}

  public static DelegatedAction produce(String topic, String detail) {
    return of(ApiKeys.PRODUCE, AclOperation.WRITE, ResourceType.TOPIC, topic, detail);
  }

  public static DelegatedAction readUnmasked(String topic) {
    return of(ApiKeys.FETCH, AclOperation.ALL, ResourceType.TOPIC, topic, "read unmasked");
  }

  public static DelegatedAction deleteRecords(String topic, String detail) {
    return of(ApiKeys.DELETE_RECORDS, AclOperation.DELETE, ResourceType.TOPIC, topic, detail);
  }

  public static DelegatedAction deleteGroup(String group) {
    return of(ApiKeys.DELETE_GROUPS, AclOperation.DELETE, ResourceType.GROUP, group, "");
  }

  public static DelegatedAction commitOffsets(String group, Map<TopicPartition, Long> offsets) {
    List<Permission> permissions = new ArrayList<>();
    permissions.add(new Permission(AclOperation.READ, ResourceType.GROUP, group));
    for (TopicPartition partition : offsets.keySet()) {
      permissions.add(new Permission(AclOperation.READ, ResourceType.TOPIC, partition.topic()));
    }
    return new DelegatedAction(
        ApiKeys.OFFSET_COMMIT, "GROUP", group, "offsets " + offsets, permissions);
  }

  public static DelegatedAction alterBrokerConfig(String broker, String key) {
    var permission =
        new Permission(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    return new DelegatedAction(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS, "BROKER", broker, key, List.of(permission));
  }

  private static DelegatedAction of(
      ApiKeys api, AclOperation operation, ResourceType type, String name, String detail) {
    return new DelegatedAction(
        api, type.name(), name, detail, List.of(new Permission(operation, type, name)));
  }

  boolean isChange() {
    return api != ApiKeys.FETCH;
  }
}
