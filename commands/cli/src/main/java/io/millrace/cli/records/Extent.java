package io.millrace.cli.records;

import io.millrace.cli.records.OffsetRange.Mark;
import io.millrace.toolkit.CommandFailure;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which part of the topics `consume` reads: partitions, where it begins, where it ends.
final class Extent {
  @Option(
      names = "--from-beginning",
      description = "Start at the oldest record, unless the group has a committed offset.")
  boolean fromBeginning;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Only this partition. Repeatable. Not with --group.")
  List<Integer> partitions = new ArrayList<>();

  @Option(
      names = {"-o", "--offset"},
      paramLabel = "WHERE",
      description =
          "Start at an offset, at the last N of each partition (-N), at beginning or end, or at"
              + " a time: @2026-12-21T10:00, @10:00, -2h. FROM:TO and @FROM:TO select a range. Not"
              + " with --group.")
  @Nullable String offset;

  @Option(
      names = "--until",
      paramLabel = "WHERE",
      description =
          "Stop before this time or offset. Without --offset, starts at the oldest record.")
  @Nullable String until;

  @Option(
      names = {"-n", "--max-messages"},
      paramLabel = "N",
      description = "Exit after this many records.")
  @Nullable Long maxMessages;

  @Option(
      names = {"-e", "--exit-at-end"},
      description = "Exit at the end offsets as of the command's start.")
  boolean exitAtEnd;

  @Option(
      names = "--idle-timeout",
      paramLabel = "SECONDS",
      description =
          "Exit after this long without a record; fails if --max-messages is not reached.")
  @Nullable Double idleSeconds;

  private Mark from = new Mark.BeforeEnd(0);
  private @Nullable Mark end;

  /// Whether partitions or a beginning are chosen, which a group decides for itself.
  boolean isChosen() {
    return !partitions.isEmpty() || offset != null;
  }

  /// Checks the options together.
  ///
  /// @throws CommandFailure if one is wrong, or if two contradict each other
  void resolve(ZonedDateTime now) {
    OffsetRange range = offset == null ? null : OffsetRange.parse(offset, now);
    Mark given = until == null ? null : OffsetRange.until(until, now);
    end = given != null || range == null ? given : range.until();
    if (given != null && range != null && range.until() != null) {
      throw CommandFailure.usage("--offset " + offset + " and --until both name an end", "");
    }
    if (end == null && exitAtEnd) {
      end = new Mark.BeforeEnd(0);
    }
    boolean oldest = fromBeginning || given != null || range != null && range.until() != null;
    from = oldest ? new Mark.AfterBeginning(0) : from;
    from = range != null && range.from() != null ? range.from() : from;
  }

  /// Where reading begins.
  Mark from() {
    return from;
  }

  /// Where reading ends; null to go on for ever.
  @Nullable Mark end() {
    return end;
  }

  /// @throws CommandFailure if fewer records came than were asked for
  void requireEnough(long printed) {
    if (maxMessages != null && printed < maxMessages && end == null) {
      throw CommandFailure.failed(
          "only " + printed + " of " + maxMessages + " records arrived",
          "--idle-timeout waits longer");
    }
  }
}
