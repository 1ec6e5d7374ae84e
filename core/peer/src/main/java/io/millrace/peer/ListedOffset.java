package io.millrace.peer;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result of ListOffsets for one partition.
///
/// @param offset -1 after a failure, and if no record is as recent as the requested time
/// @param timestampMs of the record at that offset; -1 for the start or end of a log
public record ListedOffset(
    TopicPartition partition, long offset, long timestampMs, @Nullable RuntimeException failure) {

  public static Map<TopicPartition, ListedOffset> parse(ApiMessage response) {
    Map<TopicPartition, ListedOffset> offsets = new LinkedHashMap<>();
    for (var topic : ((ListOffsetsResponseData) response).topics()) {
      for (var found : topic.partitions()) {
        var id = new TopicPartition(topic.name(), found.partitionIndex());
        Errors error = Errors.forCode(found.errorCode());
        offsets.put(
            id,
            error == Errors.NONE
                ? new ListedOffset(id, found.offset(), found.timestamp(), null)
                : failed(id, exception(id, error)));
      }
    }
    return offsets;
  }

  /// Gives each requested partition a result, also if the request failed or the response omits it.
  static Map<TopicPartition, ListedOffset> complete(
      Collection<TopicPartition> requested,
      @Nullable Map<TopicPartition, ListedOffset> found,
      @Nullable Throwable failure) {
    Map<TopicPartition, ListedOffset> all = new LinkedHashMap<>();
    for (TopicPartition id : requested) {
      if (found != null && found.get(id) instanceof ListedOffset listed) {
        all.put(id, listed);
      } else if (Errors.maybeUnwrapException(failure) instanceof RuntimeException cause) {
        all.put(id, failed(id, cause));
      } else {
        all.put(id, failed(id, exception(id, Errors.LEADER_NOT_AVAILABLE)));
      }
    }
    return all;
  }

  private static ListedOffset failed(TopicPartition id, RuntimeException failure) {
    return new ListedOffset(id, -1, -1, failure);
  }

  private static ApiException exception(TopicPartition id, Errors error) {
    return error.exception("Cannot list the offsets of " + id + ": " + error + ".");
  }

  /// The offset, which may be -1.
  ///
  /// @throws ApiException after a failure
  public long orThrow() {
    if (failure != null) {
      throw failure;
    }
    return offset;
  }

  /// @throws ApiException unless the partition has an offset
  public long require() {
    if (orThrow() < 0) {
      throw exception(partition, Errors.OFFSET_NOT_AVAILABLE);
    }
    return offset;
  }

  /// @throws ApiException unless every partition has an offset
  public static Map<TopicPartition, Long> requireAll(Map<TopicPartition, ListedOffset> listed) {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    listed.forEach((id, result) -> offsets.put(id, result.require()));
    return offsets;
  }
}
