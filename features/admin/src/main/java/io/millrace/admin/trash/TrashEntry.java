package io.millrace.admin.trash;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.millrace.admin.plan.Risk;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Records or group offsets that one restore brings back.
public record TrashEntry(
    String id,
    @JsonPropertyDescription("topic or group.") String type,
    String name,
    @JsonPropertyDescription("Such as topic_deletion, trim, retention or offset_reset.")
        String cause,
    long removedMs,
    @JsonPropertyDescription("Null if it stays until it is purged.") @Nullable Long expiresMs,
    @JsonPropertyDescription("In the trash folders of all replicas.") long bytes,
    @JsonPropertyDescription("The removed offsets. For a group, both ends are its former offset.")
        List<Risk.Range> partitions) {
  public static final String TOPIC = "topic";
  public static final String GROUP = "group";

  public boolean isGroup() {
    return type.equals(GROUP);
  }

  public ResourceType resourceType() {
    return isGroup() ? ResourceType.GROUP : ResourceType.TOPIC;
  }

  /// As in a [Risk].
  public String resource() {
    return type + " " + name;
  }

  public long offsetCount() {
    return partitions.stream().mapToLong(range -> range.to() - range.from()).sum();
  }

  public TrashEntry withTopics(Predicate<String> visible) {
    return new TrashEntry(
        id,
        type,
        name,
        cause,
        removedMs,
        expiresMs,
        bytes,
        partitions.stream().filter(range -> visible.test(range.partition().topic())).toList());
  }
}
