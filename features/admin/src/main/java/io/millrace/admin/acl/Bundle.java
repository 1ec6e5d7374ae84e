package io.millrace.admin.acl;

import io.millrace.admin.text.InvalidInput;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// The rights that a client of one kind needs together, as `kafka-acls` grants them.
public enum Bundle {
  PRODUCER,
  CONSUMER,
  NONE;

  public static Bundle of(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "producer" -> PRODUCER;
      case "consumer" -> CONSUMER;
      default -> NONE;
    };
  }

  public Set<AclOperation> rights(ResourceType type) {
    return switch (this) {
      case PRODUCER ->
          switch (type) {
            case TOPIC -> Set.of(AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE);
            case TRANSACTIONAL_ID -> Set.of(AclOperation.WRITE, AclOperation.DESCRIBE);
            default -> Set.of();
          };
      case CONSUMER ->
          switch (type) {
            case TOPIC -> Set.of(AclOperation.READ, AclOperation.DESCRIBE);
            case GROUP -> Set.of(AclOperation.READ);
            default -> Set.of();
          };
      case NONE -> Set.of();
    };
  }

  public void requireRights(ResourceType type) {
    if (rights(type).isEmpty()) {
      throw new InvalidInput(
          "a " + AclWords.word(this) + " needs no permission on a " + AclWords.word(type),
          example());
    }
  }

  /// A consumer without its group, or a producer without a topic, would be refused all the same.
  public void requireWhole(List<ResourcePattern> resources) {
    boolean topic = has(resources, ResourceType.TOPIC);
    boolean whole =
        switch (this) {
          case PRODUCER -> topic;
          case CONSUMER -> topic && has(resources, ResourceType.GROUP);
          case NONE -> true;
        };
    if (!whole) {
      throw new InvalidInput(
          this == PRODUCER ? "a producer needs a topic" : "a consumer needs a topic and a group",
          example());
    }
  }

  private static boolean has(List<ResourcePattern> resources, ResourceType type) {
    return resources.stream().anyMatch(resource -> resource.resourceType() == type);
  }

  private String example() {
    return this == PRODUCER
        ? "for example: producer topic orders transactional-id orders-writer"
        : "for example: consumer topic orders group billing";
  }
}
