package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.text.Counts;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The replicas on failed brokers and disks, by the state of their repair. The active controller
/// stores it in the metadata, so every node can report it.
public record RepairStatus(
    @JsonPropertyDescription(
            "Replicas that wait for a countdown, or for the balancer's earlier move.")
        int scheduled,
    @JsonPropertyDescription(
            "When the next countdown ends, in milliseconds since 1970; -1 for none.")
        long startMs,
    @JsonPropertyDescription("Lost replicas that wait for other copies to finish.") int queued,
    int copying,
    @JsonPropertyDescription("Of the queued and copying replicas.") long remainingBytes,
    @JsonPropertyDescription("At the rate so far; -1 if that is unknown.") long remainingMs,
    List<Blocked> blocked) {

  public static final RepairStatus NONE = new RepairStatus(0, -1, 0, 0, 0, -1, List.of());

  private static final MetadataTable<String, Stored> TABLE =
      MetadataTable.of(
          TableRegistry.REPAIR,
          Codec.STRING,
          new Codec<>(stored -> ApiJson.write(stored), Stored::decode));
  private static final String KEY = "status";

  /// Why a repair does not start.
  public enum Obstacle {
    PAUSED("balancer.mode is neither repair nor automatic"),
    METADATA_RESTORED("the restore of the metadata is not confirmed"),
    RACK_DOWN("a whole rack is down"),
    BROKERS_DOWN("a third of the brokers or more are down"),
    NO_LEADER("the partition has no leader, or an unconfirmed one"),
    REASSIGNMENT("an operator's reassignment of the partition is running"),
    SIZE_UNKNOWN("the leader does not report the partition's size"),
    NO_BROKER("no other available broker keeps the spread over racks"),
    NO_SPACE("the other brokers would exceed balancer.disk.full.percent"),
    REFUSED("the controller has refused the reassignment");

    private final String reason;

    Obstacle(String reason) {
      this.reason = reason;
    }
  }

  public record Blocked(Obstacle obstacle, int replicas) {
    public String describe() {
      return "the repair of " + Counts.of(replicas, "replica") + " waits: " + obstacle.reason;
    }
  }

  /// How long a failure has lasted, for the next active controller.
  ///
  /// @param directory the id of a failed directory; empty for the whole broker
  /// @param countedMs the part of its age outside outages
  public record Countdown(
      int broker, long brokerEpoch, String directory, long ageMs, long countedMs) {}

  /// A controller of an earlier release leaves its predecessor's status behind, so a status counts
  /// only in its own quorum epoch.
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private record Stored(
      int epoch,
      @Nullable RepairStatus status,
      List<Countdown> countdowns,
      List<Integer> unreportedBrokers) {
    Stored {
      countdowns = Objects.requireNonNullElse(countdowns, List.of());
      unreportedBrokers = Objects.requireNonNullElse(unreportedBrokers, List.of());
    }

    /// A status that a later release wrote differently counts in no epoch.
    static Stored decode(String json) {
      return Objects.requireNonNullElse(
          ApiJson.readIfKnown(Stored.class, json), new Stored(-1, NONE, List.of(), List.of()));
    }
  }

  /// Null if no replica needs a repair, or the balancer is not in use.
  public static @Nullable RepairStatus of(MetadataImage image) {
    return current(image).map(Stored::status).orElse(null);
  }

  /// The running brokers whose disk usage the controller cannot get, although it should repair.
  public static List<Integer> unreportedBrokers(MetadataImage image) {
    return current(image).map(Stored::unreportedBrokers).orElse(List.of());
  }

  /// Those of any controller.
  public static List<Countdown> countdowns(MetadataImage image) {
    return TABLE.get(image, KEY) instanceof Stored stored ? stored.countdowns : List.of();
  }

  private static Optional<Stored> current(MetadataImage image) {
    return Optional.ofNullable(TABLE.get(image, KEY))
        .filter(stored -> stored.epoch == image.highestOffsetAndEpoch().epoch());
  }

  public static boolean isStored(MetadataImage image) {
    return !TableRegistry.REPAIR.isEmpty(image);
  }

  /// Empty if the image already has this status.
  public static Optional<LinkUpdate> update(
      MetadataImage image,
      int epoch,
      @Nullable RepairStatus status,
      List<Countdown> countdowns,
      List<Integer> unreportedBrokers) {
    boolean empty = status == null && countdowns.isEmpty() && unreportedBrokers.isEmpty();
    Put put =
        TABLE.put(
            image, KEY, empty ? null : new Stored(epoch, status, countdowns, unreportedBrokers));
    return put.changesRow() ? Optional.of(LinkUpdate.of(put)) : Optional.empty();
  }
}
