package io.millrace.admin.trash;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import io.millrace.admin.plan.Risk;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The operations on the trash. They need ACLs on the entry's topic or group, and none on the
/// cluster.
public final class TrashOperations {
  /// @param entries the newest first
  /// @param unavailable the brokers whose trash is unknown, with the reason
  public record Listing(
      List<TrashEntry> entries,
      List<Eviction> evictions,
      SortedMap<Integer, String> unavailable,
      @JsonPropertyDescription(
              "By broker, the ids of the entries of which only it and cordoned brokers have some records or the group offsets. Null before release 0.8.")
          @Nullable SortedMap<Integer, List<String>> onlyCopies) {
    /// The entries that would be incomplete without this broker.
    public List<TrashEntry> dependentOn(int broker) {
      Set<String> ids =
          Set.copyOf(onlyCopies == null ? List.of() : onlyCopies.getOrDefault(broker, List.of()));
      return entries.stream().filter(it -> ids.contains(it.id())).toList();
    }

    public List<String> warnings() {
      return Stream.concat(
              evictions.stream()
                  .map(it ->
                      "broker %d evicted records of %s at %s to free disk space"
                          .formatted(
                              it.broker, it.partition, Instant.ofEpochSecond(it.timeMs / 1_000))),
              unavailable.entrySet().stream()
                  .map(
                      it -> "the trash of broker " + it.getKey() + " is unknown: " + it.getValue()))
          .distinct()
          .toList();
    }
  }

  /// Records that left the trash early, because a disk was nearly full.
  public record Eviction(int broker, TopicPartition partition, long timeMs) {}

  public record Restore(
      @JsonPropertyDescription("An entry's id, or a name for its newest entry.") String name,
      @JsonPropertyDescription("topic or group. Required only if both have the name.")
          @Nullable String type,
      @JsonPropertyDescription("The name of the new topic. Default: its former name.")
          @Nullable String as,
      @JsonPropertyDescription("Settings of the new topic, as KEY=VALUE.") List<String> config,
      List<String> accept,
      @JsonPropertyDescription(
              "The number of groups in the reviewed plan. The restore is refused if fewer get offsets. Since release 0.8.")
          @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable Integer minGroups)
      implements Consent {
    public Restore(
        String name,
        @Nullable String type,
        @Nullable String as,
        List<String> config,
        List<String> accept) {
      this(name, type, as, config, accept, null);
    }
  }

  /// @param target the topic to create, or the group
  /// @param groups those that get offsets
  public record RestorePlan(
      TrashEntry entry,
      String target,
      List<Risk.Range> partitions,
      Map<String, String> settings,
      List<String> groups,
      List<String> notes,
      Review review)
      implements Reviewed {
    /// The request that applies this plan.
    public Restore request(List<String> config, List<String> accept) {
      return new Restore(
          entry.id(), entry.type(), entry.isGroup() ? null : target, config, accept, groups.size());
    }

    public String describe(Risk.Range range) {
      if (entry.isGroup()) {
        return range.from() == UndoReference.NO_OFFSET ? "no offset" : "offset " + range.from();
      }
      return range.from() == range.to()
          ? "empty"
          : "offsets " + range.from() + ".." + (range.to() - 1);
    }
  }

  public record Purge(
      @JsonPropertyDescription("An entry's id, or a name for all its entries.") String name,
      @JsonPropertyDescription("topic or group. Required only if both have the name.")
          @Nullable String type,
      List<String> accept)
      implements Consent {}

  public record PurgePlan(List<TrashEntry> entries, Review review) implements Reviewed {}

  public static final Operation<NoParameters, Listing> LIST =
      new Operation<>(
          "trash/list",
          1,
          Operation.Kind.READ,
          "Removed records and group offsets that can be restored.",
          NoParameters.class,
          new TypeReference<>() {},
          null);

  public static final Operation<Restore, RestorePlan> RESTORE =
      new Operation<>(
          "trash/restore",
          1,
          Operation.Kind.CHANGE,
          "Restores removed records as a new topic, or a group's former offsets.",
          Restore.class,
          new TypeReference<>() {},
          null);

  public static final Operation<Purge, PurgePlan> PURGE =
      new Operation<>(
          "trash/purge",
          1,
          Operation.Kind.CHANGE,
          "Deletes entries of the trash permanently.",
          Purge.class,
          new TypeReference<>() {},
          null);

  private TrashOperations() {}
}
