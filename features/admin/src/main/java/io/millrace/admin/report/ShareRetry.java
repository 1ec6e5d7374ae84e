package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The plan to deliver the failed records of a share group again, or to discard them. Either also
/// clears the count of lost ones.
public record ShareRetry(String group, boolean discard, List<Partition> partitions) {
  /// Needs READ on the group and its topics, as a reset of its offsets does.
  public static final Operation<Request, ShareRetry> OPERATION =
      new Operation<>(
          "share-retry",
          1,
          Operation.Kind.CHANGE,
          "Delivers the failed records of a share group to that group again, or discards them.",
          Request.class,
          new TypeReference<>() {},
          new Operation.Permission<>(AclOperation.READ, ResourceType.GROUP, Request::group));

  public record Request(
      String group,
      @JsonPropertyDescription("Default: all topics of the group.") List<String> topic,
      @JsonPropertyDescription("Forget the records instead.") @Nullable Boolean discard) {
    public boolean discards() {
      return Boolean.TRUE.equals(discard);
    }
  }

  /// @param start the log start offset
  /// @param end the offset after the last record that the change covers
  /// @param records those that are delivered again or discarded
  /// @param remaining those that stay failed, because the delivery window has no room for them
  /// @param lost those that are no longer kept
  public record Partition(
      String topic, int partition, long start, long end, long records, long remaining, long lost) {}
}
