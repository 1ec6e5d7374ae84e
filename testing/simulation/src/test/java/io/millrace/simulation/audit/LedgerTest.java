package io.millrace.simulation.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LedgerTest {

  private static final TopicPartition ONE = new TopicPartition("t", 0);

  private final Ledger ledger = new Ledger(new DeletionStays(_ -> 0), new Acts(() -> 0));

  @Test
  void whatAnIdempotentProducerMaySendAgainIsNotDeleted() {
    ledger.producer("once", ProducerPromise.EXACTLY_ONCE_IN_ORDER);
    ledger.producer("often", ProducerPromise.STAYS_WHEN_ACKNOWLEDGED);
    ledger.sent(ONE, written("often", 0));
    ledger.acknowledged(ONE, written("often", 0), 20);
    assertThat(ledger.deletable(ONE)).isEqualTo(21);

    for (int number = 0; number < 4; number++) {
      ledger.sent(ONE, written("once", number));
    }
    assertThat(ledger.deletable(ONE)).isZero();
    ledger.acknowledged(ONE, written("once", 0), 10);
    assertThat(ledger.deletable(ONE)).isEqualTo(10);
    ledger.acknowledged(ONE, written("once", 2), 12);
    ledger.read("reader", ONE, 11, written("once", 1), 0);
    assertThat(ledger.deletable(ONE)).as("read, but not answered").isEqualTo(10);
    ledger.acknowledged(ONE, written("once", 1), -1);
    assertThat(ledger.deletable(ONE)).isEqualTo(12);
    ledger.acknowledged(ONE, written("once", 3), -1);
    assertThat(ledger.deletable(ONE)).as("stored somewhere behind").isEqualTo(12);
  }

  @Test
  void anOffsetHasOneRecordForAll() {
    ledger.producer("often", ProducerPromise.STAYS_WHEN_ACKNOWLEDGED);
    ledger.sent(ONE, written("often", 1));
    ledger.acknowledged(ONE, written("often", 0), 5);
    ledger.read("reader", ONE, 5, written("often", 0), 0);
    assertThatThrownBy(() -> ledger.read("reader", ONE, 5, written("often", 1), 0))
        .hasMessageStartingWith("OffsetsAgree: often:0:1 was read by reader at 5 of t-0");
  }

  @Test
  void whatNobodySentIsNotRead() {
    ledger.sent(ONE, written("often", 0));
    assertThatThrownBy(() -> ledger.read("reader", ONE, 5, written("often", 1), 0))
        .hasMessageStartingWith("NothingInvented");
  }

  @Test
  void aRecordOfAnIdempotentProducerHasOneOffset() {
    ledger.producer("once", ProducerPromise.EXACTLY_ONCE_IN_ORDER);
    ledger.sent(ONE, written("once", 0));
    ledger.read("reader", ONE, 5, written("once", 0), 0);
    assertThatThrownBy(() -> ledger.acknowledged(ONE, written("once", 0), 6))
        .hasMessageStartingWith("StoredOnceInOrder");
  }

  @Test
  void aFailureTellsWhatClientsWereToldOfItsOffsets() {
    ledger.sent(ONE, written("often", 1));
    ledger.read("reader", ONE, 4, written("often", 0), 0);
    ledger.read("reader", ONE, 5, written("often", 0), 0);
    assertThatThrownBy(() -> ledger.read("other", ONE, 5, written("often", 1), 0))
        .isInstanceOfSatisfying(
            InvariantBroken.class,
            broken ->
                assertThat(ledger.acts().about(broken))
                    .containsExactly(
                        "   0.0000 s  reader read often:0:0 at 5",
                        "   0.0000 s  other read often:0:1 at 5"));
  }

  private static Written written(String producer, int number) {
    return new Written(producer, 0, number);
  }
}
