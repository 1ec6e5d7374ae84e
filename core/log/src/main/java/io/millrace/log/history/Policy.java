package io.millrace.log.history;

import static io.millrace.log.history.Decision.Keep.CONTINUE;
import static io.millrace.log.history.Decision.Keep.COPY;
import static io.millrace.log.history.Decision.Keep.EXCLUDE;
import static io.millrace.log.history.Decision.Keep.READ;
import static io.millrace.log.history.Decision.Keep.WAIT;
import static io.millrace.log.history.Policy.Removal.TRUNCATE;

import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Comparison.Unknown;
import io.millrace.log.history.Decision.Keep;
import io.millrace.log.history.Decision.SaveThenTruncate;
import java.util.List;

/// Decides what each [Role] does with the result of a comparison.
///
/// The decisions use `instanceof` instead of pattern switches. Clients wait for a process's first
/// truncation, and the JVM generates a class for each such switch when it is first reached.
public final class Policy {

  /// One column for each [Role]. Two unknown results truncate, both after a save: a failover has
  /// accepted the loss of its tail, and a corrupt follower cannot append until it has truncated.
  private enum Row {
    // FOLLOWER, ELECTED, REPAIR, MIRROR, TIERING
    SAME(CONTINUE, CONTINUE, COPY, CONTINUE, CONTINUE),
    BEHIND(COPY, COPY, COPY, COPY, COPY),
    AHEAD(TRUNCATE, CONTINUE, WAIT, WAIT, CONTINUE),
    NEED_BATCHES(READ, READ, READ, READ, READ),
    NEED_EPOCH_END(TRUNCATE, CONTINUE, WAIT, READ, READ),
    EPOCHS_DIFFER(TRUNCATE, CONTINUE, WAIT, TRUNCATE, EXCLUDE),
    RECORDS_DIFFER(TRUNCATE, CONTINUE, WAIT, WAIT, EXCLUDE),
    TRIMMED(COPY, COPY, WAIT, COPY, CONTINUE),
    TRIMMED_FAILED_OVER(COPY, CONTINUE, WAIT, TRUNCATE, CONTINUE),
    COMPACTED(CONTINUE, CONTINUE, WAIT, CONTINUE, COPY),
    COMPACTED_SWITCHED(CONTINUE, CONTINUE, WAIT, TRUNCATE, COPY),
    UNREADABLE(WAIT, CONTINUE, WAIT, WAIT, COPY),
    UNREADABLE_ACCEPTED(WAIT, CONTINUE, WAIT, CONTINUE, COPY),
    OTHER_SIZE(TRUNCATE, CONTINUE, READ, WAIT, COPY),
    OTHER_SIZE_ELIGIBLE(WAIT, CONTINUE, READ, WAIT, COPY);

    @SuppressWarnings("ImmutableEnumChecker") // An immutable list of enum constants.
    private final List<Cell> byRole;

    Row(Cell follower, Cell elected, Cell repair, Cell mirror, Cell tiering) {
      byRole = List.of(follower, elected, repair, mirror, tiering);
    }
  }

  /// An entry of the table.
  sealed interface Cell permits Keep, Removal {}

  /// Becomes a [SaveThenTruncate] with the comparison's offsets.
  enum Removal implements Cell {
    TRUNCATE
  }

  private Policy() {}

  public static Decision decide(Role role, Comparison comparison, Facts facts) {
    if (comparison instanceof BatchSearch search
        && search.divergence() instanceof Diverged found
        && decide(role, found, facts) == WAIT) {
      // The exact offset would not change the decision.
      return WAIT;
    }
    Cell cell = rowOf(comparison, facts).byRole.get(role.ordinal());
    return cell instanceof Keep keep ? keep : truncation(comparison, facts);
  }

  private static Row rowOf(Comparison comparison, Facts facts) {
    if (comparison instanceof Diverged diverged) {
      return diverged.evidence() == Comparison.Evidence.EPOCHS
          ? Row.EPOCHS_DIFFER
          : Row.RECORDS_DIFFER;
    }
    if (comparison instanceof Unknown unknown) {
      return switch (unknown.reason()) {
        case TRIMMED -> facts.failedOver() ? Row.TRIMMED_FAILED_OVER : Row.TRIMMED;
        case COMPACTED -> facts.failedOver() ? Row.COMPACTED_SWITCHED : Row.COMPACTED;
        case UNREADABLE -> facts.acceptsUnreadable() ? Row.UNREADABLE_ACCEPTED : Row.UNREADABLE;
        case OTHER_SIZE ->
            facts.corruption() == Facts.Corruption.LOST_WHILE_ELIGIBLE
                ? Row.OTHER_SIZE_ELIGIBLE
                : Row.OTHER_SIZE;
      };
    }
    if (comparison instanceof Comparison.NeedEpochEnd) {
      return Row.NEED_EPOCH_END;
    }
    if (comparison instanceof Comparison.NeedBatches) {
      return Row.NEED_BATCHES;
    }
    if (comparison instanceof Comparison.Ahead) {
      return Row.AHEAD;
    }
    return comparison instanceof Comparison.Behind ? Row.BEHIND : Row.SAME;
  }

  private static SaveThenTruncate truncation(Comparison comparison, Facts facts) {
    long offset = facts.endOffset();
    long saveFrom = Long.MAX_VALUE;
    if (comparison instanceof Diverged diverged) {
      offset = diverged.offset();
      saveFrom = Math.max(diverged.verifiedEnd(), facts.startOffset());
    } else if (comparison instanceof Unknown unknown) {
      offset = Math.max(unknown.verifiedEnd(), facts.startOffset());
    } else if (comparison instanceof Comparison.NeedEpochEnd need) {
      offset = need.offset();
    } else if (comparison instanceof Comparison.Ahead ahead) {
      offset = ahead.offset();
    }
    return new SaveThenTruncate(
        Math.min(saveFrom, offset), offset, facts.endOffset(), reason(offset, facts));
  }

  private static TruncationReason reason(long offset, Facts facts) {
    long first = Math.max(offset, facts.startOffset());
    if (first >= facts.endOffset()) {
      return TruncationReason.UNCOMMITTED;
    }
    if (first >= facts.discardedFrom()) {
      return TruncationReason.LINK;
    }
    boolean committed = first < facts.highWatermark();
    if (facts.corruption() != Facts.Corruption.NONE
        && (committed || facts.election() == Facts.Election.UNCLEAN)) {
      return TruncationReason.CORRUPTION;
    }
    return switch (facts.election()) {
      // After a crash the high watermark is outdated, so records above it may be committed.
      case UNCLEAN -> TruncationReason.UNCLEAN_ELECTION;
      case POSSIBLY_UNCLEAN ->
          committed ? TruncationReason.UNCLEAN_ELECTION : TruncationReason.UNCOMMITTED;
      case CLEAN -> committed ? TruncationReason.CONFLICT : TruncationReason.UNCOMMITTED;
    };
  }
}
