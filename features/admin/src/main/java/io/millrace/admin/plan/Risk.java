package io.millrace.admin.plan;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// Data or a guarantee that a change can lose.
///
/// @param resource the type and name of the affected resource, such as `topic orders`
/// @param detail the effect, as a sentence
/// @param ranges the affected offsets; empty if they are unknown or do not apply
/// @param consentRequired whether the change is refused unless the caller accepts this kind of risk
/// @param undo the command that reverts the effect; null if there is none
public record Risk(
    Kind kind,
    String resource,
    String detail,
    List<Range> ranges,
    boolean consentRequired,
    @Nullable String undo) {

  /// The names are the values of `--accept`, and never change.
  public enum Kind {
    /// Committed records are removed.
    LOSES_RECORDS,
    /// A group passes records that it has not processed.
    SKIPS_RECORDS,
    /// A group's committed offsets are removed or overwritten.
    LOSES_OFFSETS,
    /// Two clusters can write the same topic or store.
    TWO_WRITERS,
    /// Nothing is lost now, but a protection ends.
    WEAKENS_GUARANTEE,
    /// Records become readable for more principals.
    EXPOSES_DATA,
    /// A node, or the caller, can no longer authenticate.
    LOSES_ACCESS,

    /// The facts that the review needs are unavailable.
    UNKNOWN;

    /// @throws InvalidRequestException listing the valid names
    public static Kind parse(String name) {
      return find(name)
          .orElseThrow(() ->
              new InvalidRequestException("Invalid risk name. Valid names: " + List.of(values())));
    }

    /// A later release may report further kinds.
    @JsonCreator
    static Kind read(String name) {
      return find(name).orElse(UNKNOWN);
    }

    private static Optional<Kind> find(String name) {
      return Stream.of(values()).filter(kind -> kind.toString().equals(name)).findFirst();
    }

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// @param to exclusive
  public record Range(TopicPartition partition, long from, long to) {}

  /// A risk that is reported and does not stop the change: the caller has named the data.
  public static Risk of(Kind kind, String resource, String detail) {
    return new Risk(kind, resource, detail, List.of(), false, null);
  }

  /// For data that the caller has not named.
  public Risk requiringConsent() {
    return new Risk(kind, resource, detail, ranges, true, undo);
  }

  public Risk withRanges(List<Range> offsets) {
    return new Risk(kind, resource, detail, List.copyOf(offsets), consentRequired, undo);
  }

  public Risk withDetail(String text) {
    return new Risk(kind, resource, text, ranges, consentRequired, undo);
  }

  public Risk withUndo(@Nullable String command) {
    return new Risk(kind, resource, detail, ranges, consentRequired, command);
  }

  /// For a caller that may not describe the resource.
  public Risk withoutDetails() {
    return new Risk(
        kind,
        "hidden",
        "Affects a resource that you may not describe.",
        List.of(),
        consentRequired,
        null);
  }

  /// One line for people.
  public String describe() {
    return kind + " (" + resource + "): " + detail;
  }
}
