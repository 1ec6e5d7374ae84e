package io.millrace.cli.records;

import io.millrace.admin.text.Unit;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.TimeText;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Where reading begins and ends, in the words of `kcat -o` and `rpk topic consume -o`.
///
/// @param from null where it is not said
/// @param until the first that is not read; null to go on for ever
record OffsetRange(@Nullable Mark from, @Nullable Mark until) {

  /// A place in each partition.
  sealed interface Mark {
    /// The oldest record, and so many after it.
    record AfterBeginning(long records) implements Mark {}

    /// The end as it is now, and so many before it.
    record BeforeEnd(long records) implements Mark {}

    /// An offset.
    record Exact(long offset) implements Mark {}

    /// The first record that is not older.
    record At(long timestampMs) implements Mark {}
  }

  /// @param text an offset, `-N`, `+N`, `beginning`, `end`, `@TIME`, or two of them with a colon
  /// @throws CommandFailure if it is none of these
  static OffsetRange parse(String text, ZonedDateTime now) {
    boolean ago = text.matches("-\\d+[dhms].*");
    OffsetRange range =
        ago || text.contains("@") ? times(ago ? "@" + text : text, now) : offsets(text);
    if (range == null) {
      throw CommandFailure.usage(
          "--offset " + text + " is not a valid position",
          "an offset, -N for the last N, beginning, end, or @TIME such as @2026-12-21T10:00");
    }
    return range;
  }

  /// What `--until` takes: an offset, `end` or a time.
  static Mark until(String text, ZonedDateTime now) {
    Mark mark = mark(text);
    return mark != null
        ? mark
        : new Mark.At(TimeText.require("--until", text.replaceFirst("^@", ""), now).toEpochMilli());
  }

  private static @Nullable OffsetRange times(String text, ZonedDateTime now) {
    if (text.startsWith("e@")) {
      Mark end = time(text.substring(2), now);
      return end == null ? null : new OffsetRange(null, end);
    }
    if (!text.startsWith("@") && !text.startsWith("s@")) {
      return null;
    }
    String times = text.substring(text.indexOf('@') + 1);
    Mark whole = time(times, now);
    if (whole != null) {
      return new OffsetRange(whole, null);
    }
    // A time has colons, too: it is the one that leaves a time on both sides.
    for (int colon = times.indexOf(':'); colon >= 0; colon = times.indexOf(':', colon + 1)) {
      String left = times.substring(0, colon);
      String right = times.substring(colon + 1);
      Mark from = time(left, now);
      Mark until = time(right, now);
      if ((from != null || left.isEmpty()) && (until != null || right.isEmpty())) {
        return new OffsetRange(from, until);
      }
    }
    return null;
  }

  private static @Nullable Mark time(String text, ZonedDateTime now) {
    if (text.equalsIgnoreCase("end")) {
      return new Mark.BeforeEnd(0);
    }
    Instant moment = TimeText.parse(text, now);
    return moment == null ? null : new Mark.At(moment.toEpochMilli());
  }

  private static @Nullable OffsetRange offsets(String text) {
    int colon = text.indexOf(':');
    if (colon < 0) {
      Mark from = mark(text);
      return from == null ? null : new OffsetRange(from, null);
    }
    String left = text.substring(0, colon);
    String right = text.substring(colon + 1);
    Mark from = mark(left);
    Mark until = mark(right);
    return (from != null || left.isEmpty()) && (until != null || right.isEmpty())
        ? new OffsetRange(from == null ? new Mark.AfterBeginning(0) : from, until)
        : null;
  }

  private static @Nullable Mark mark(String text) {
    String plain =
        text.contains(",") && Unit.COUNT.parseWhole(text) != null ? text.replace(",", "") : text;
    return switch (plain.toLowerCase(Locale.ROOT)) {
      case "beginning", "start", "earliest", "oldest" -> new Mark.AfterBeginning(0);
      case "end", "latest", "newest" -> new Mark.BeforeEnd(0);
      case String other when other.matches("\\+\\d{1,18}") ->
          new Mark.AfterBeginning(Long.parseLong(other.substring(1)));
      case String other when other.matches("-\\d{1,18}") ->
          new Mark.BeforeEnd(Long.parseLong(other.substring(1)));
      case String other when other.matches("\\d{1,18}") -> new Mark.Exact(Long.parseLong(other));
      default -> null;
    };
  }
}
