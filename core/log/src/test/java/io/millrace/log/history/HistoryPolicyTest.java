package io.millrace.log.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.log.history.Facts.Corruption;
import io.millrace.log.history.Facts.Election;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.runtime.Invariant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryPolicyTest {

  /// The log has the offsets 2 to 9, and the high watermark 6.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          5,  CLEAN,            99, NONE,    CONFLICT
          6,  CLEAN,            99, NONE,    UNCOMMITTED
          5,  POSSIBLY_UNCLEAN, 99, NONE,    UNCLEAN_ELECTION
          6,  POSSIBLY_UNCLEAN, 99, NONE,    UNCOMMITTED
          6,  UNCLEAN,          99, NONE,    UNCLEAN_ELECTION
          10, UNCLEAN,          99, NONE,    UNCOMMITTED
          4,  POSSIBLY_UNCLEAN, 4,  NONE,    LINK
          3,  POSSIBLY_UNCLEAN, 4,  NONE,    UNCLEAN_ELECTION
          5,  CLEAN,            99, CORRUPT, CORRUPTION
          6,  CLEAN,            99, CORRUPT, UNCOMMITTED
          6,  UNCLEAN,          99, CORRUPT, CORRUPTION
          """)
  void aTruncationHasItsReason(
      long offset,
      Election election,
      long discardedFrom,
      Corruption corruption,
      TruncationReason reason) {
    var facts = new Facts(2, 10, 6, election, discardedFrom, corruption, false, false);

    assertThat(Policy.decide(Role.FOLLOWER, Comparison.Diverged.byEpochs(offset), facts))
        .isEqualTo(new SaveThenTruncate(offset, offset, 10, reason));
  }

  @Test
  void divergedRemoteSegmentsAreExcludedAndNotTruncated() {
    assertThat(
            Policy.decide(Role.TIERING, Comparison.Diverged.byEpochs(5), Facts.ofCommitted(2, 10)))
        .isEqualTo(Decision.Keep.EXCLUDE);
  }

  @Test
  void aFailedSaveTruncatesNothing() {
    assertThat(
            TruncationDriver.<String>run(
                cut(TruncationReason.CORRUPTION), (_, _) -> "kept", _ -> "cut"))
        .isEqualTo("kept");
  }

  @Test
  void aFullDiskStopsOnlyAConflict() {
    assertThat(withoutSpace(TruncationReason.CORRUPTION)).isTrue();
    assertThat(withoutSpace(TruncationReason.UNCLEAN_ELECTION)).isTrue();
    assertThatThrownBy(() -> withoutSpace(TruncationReason.CONFLICT))
        .isInstanceOf(Invariant.Violation.class);
  }

  private static boolean withoutSpace(TruncationReason reason) {
    return TruncationDriver.<Boolean>run(
        cut(reason), (_, then) -> then.apply(Saved.NO_SPACE), receipt -> receipt.hasSaved(3));
  }

  private static SaveThenTruncate cut(TruncationReason reason) {
    return new SaveThenTruncate(3, 3, 10, reason);
  }
}
