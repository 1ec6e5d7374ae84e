package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.runtime.Invariant;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing of a transaction is stored that its coordinator does not know to have this partition
/// (KIP-890).
class VerificationTest {

  @TempDir Path temp;
  private LogFixture on;

  @BeforeEach
  void open() {
    on = new LogFixture(temp);
  }

  @AfterEach
  void close() {
    on.close();
  }

  private @Nullable Object asked(int epoch, int sequence, boolean bumps) {
    return on.log().producers().beginVerification(7, (short) epoch, sequence, bumps, new Object());
  }

  private Object begins(int epoch, int sequence, boolean bumps) {
    return Invariant.present(asked(epoch, sequence, bumps), "token");
  }

  private void confirms(Object token) {
    on.log().producers().confirm(7, token);
  }

  private AppendOutcome writes(int epoch, int sequence) {
    return on.append(batch().by(7, epoch, sequence).transactional().of(1));
  }

  private void isRefused(AppendOutcome outcome, Errors error) {
    assertThat(outcome).isInstanceOf(AppendOutcome.Refused.class);
    assertThat(((AppendOutcome.Refused) outcome).error()).isEqualTo(error);
  }

  private AppendOutcome ends(int epoch, AppendOrigin origin) {
    return on.append(Batches.marker(7, epoch, true, 3), origin);
  }

  private static void isStored(AppendOutcome outcome) {
    assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  void takesTheFirstBatchWhenTheCoordinatorHasConfirmedIt() {
    Object token = begins(0, 0, false);
    isRefused(writes(0, 0), Errors.INVALID_TXN_STATE);

    confirms(token);
    assertThat(asked(0, 0, false)).isNull();
    isStored(writes(0, 0));
    isStored(writes(0, 1));
    assertThat(asked(0, 2, false)).isNull();
  }

  @Test
  void forgetsWhatWasConfirmedWhenTheTransactionEnds() {
    confirms(begins(0, 0, false));
    isStored(ends(0, AppendOrigin.COORDINATOR));

    isRefused(writes(0, 0), Errors.INVALID_TXN_STATE);
  }

  @Test
  void doesNotTakeAnAnswerForThatToAnEarlierTransaction() {
    Object before = begins(0, 0, false);
    isStored(ends(0, AppendOrigin.COORDINATOR));
    Object now = begins(0, 0, false);

    confirms(before);
    isRefused(writes(0, 0), Errors.INVALID_TXN_STATE);
    confirms(now);
    isStored(writes(0, 0));
  }

  /// With epochs that go up, the marker of the last transaction may come when the next one is
  /// verified already.
  @Test
  void keepsTheNextTransactionsVerificationOverTheLastOnesMarker() {
    confirms(begins(0, 0, true));
    isStored(writes(0, 0));
    Object next = begins(1, 0, true);
    isStored(ends(1, AppendOrigin.LATEST_MARKER));

    confirms(next);
    isStored(writes(1, 0));
  }

  @Test
  void holdsBackWhatComesBeforeTheTransactionsFirstBatch() {
    Object token = begins(0, 5, false);
    assertThat(begins(0, 0, false)).isSameAs(token);
    confirms(token);

    isRefused(writes(0, 5), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    isStored(writes(0, 0));
  }

  /// The repetition of a batch that is stored may come when its transaction is over.
  @Test
  void goesOnFromWhatItHasWhateverCameLate() {
    confirms(begins(0, 0, false));
    isStored(writes(0, 0));
    isStored(ends(0, AppendOrigin.COORDINATOR));

    confirms(begins(0, 0, false));
    assertThat(writes(0, 0)).isInstanceOf(AppendOutcome.Duplicate.class);
    isStored(writes(0, 1));
  }

  @Test
  void refusesAMarkerThatBelongsToAnEarlierTransaction() {
    confirms(begins(1, 0, true));
    isStored(writes(1, 0));

    isRefused(ends(1, AppendOrigin.LATEST_MARKER), Errors.INVALID_PRODUCER_EPOCH);
    isStored(ends(2, AppendOrigin.LATEST_MARKER));
    isStored(ends(2, AppendOrigin.LATEST_MARKER));
    assertThat(on.log().producers().firstUnstableOffset()).isEqualTo(0);
  }
}
