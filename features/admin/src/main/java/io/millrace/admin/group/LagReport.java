package io.millrace.admin.group;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.topic.LogRange;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;

/// The response of the `lag` operation. An unknown value is null, never 0.
///
/// @param complete false if a group may be missing, or a lag is unknown
/// @param unavailable why a broker did not report, by broker id
public record LagReport(
    boolean complete, List<Group> groups, SortedMap<Integer, String> unavailable) {

  public static final Operation<Request, LagReport> OPERATION =
      Operation.status(
          "lag",
          "The lag of classic, consumer, streams and share groups.",
          Request.class,
          new TypeReference<>() {});

  public record Request(@JsonPropertyDescription("Default: all groups.") List<String> group) {}

  public record Group(
      String group,
      GroupType type,
      GroupState state,
      @JsonPropertyDescription("Null if the lag of a partition is unknown.") @Nullable Long lag,
      @JsonPropertyDescription("The sum over the partitions whose lag is known.") long knownLag,
      List<Partition> partitions) {

    public static Group of(String id, GroupType type, GroupState state, GroupProgress progress) {
      return new Group(
          id,
          type,
          state,
          progress.isComplete() ? progress.lag() : null,
          progress.lag(),
          progress.partitions().stream().map(Partition::of).toList());
    }
  }

  public record Partition(
      String topic,
      int partition,
      @Nullable Long committed,
      @Nullable Long end,
      @Nullable Long lag,
      @JsonPropertyDescription("The part of the lag that was deleted unread.")
          @Nullable Long expired) {

    static Partition of(PartitionLag lag) {
      LogRange range = lag.range();
      return new Partition(
          lag.partition().topic(),
          lag.partition().partition(),
          lag.committed(),
          range == null ? null : range.end(),
          lag.lag(),
          lag.expired());
    }
  }
}
