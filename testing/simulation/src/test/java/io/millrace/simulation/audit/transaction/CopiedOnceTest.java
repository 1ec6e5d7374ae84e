package io.millrace.simulation.audit.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class CopiedOnceTest {

  private final CopiedOnce copies = new CopiedOnce();

  private static Transferred original(int number) {
    return new Transferred("producer", number, 0);
  }

  private static Transferred copy(int transaction, int index) {
    return new Transferred("copier", transaction, index);
  }

  CopiedOnceTest() {
    for (int offset = 0; offset < 3; offset++) {
      copies.original(0, offset, original(offset));
    }
  }

  @Test
  void whatAnAbortedTransactionHasReadIsReadAgain() {
    copies.copying(0, 0, original(0), copy(0, 0));
    for (int offset = 0; offset < 3; offset++) {
      copies.copying(0, offset, original(offset), copy(1, offset));
      copies.copy(0, 10 + offset, copy(1, offset));
    }
    copies.check();
  }

  @Test
  void noneIsLeftOutOrCopiedTwice() {
    copies.copying(0, 0, original(0), copy(0, 0));
    copies.copy(0, 10, copy(0, 0));
    assertThatThrownBy(copies::check).hasMessageStartingWith("CopiedOnce");
    copies.copying(0, 0, original(0), copy(1, 0));
    copies.copy(0, 11, copy(1, 0));
    assertThatThrownBy(copies::check).hasMessageStartingWith("CopiedOnce");
  }

  @Test
  void aTransactionReadsOneRecordAfterTheOther() {
    copies.copying(0, 0, original(0), copy(0, 0));
    copies.copying(0, 2, original(2), copy(0, 1));
    assertThatThrownBy(copies::check).hasMessageStartingWith("IntPollSkip");
  }

  @Test
  void aTransactionReadsNothingTwice() {
    copies.copying(0, 1, original(1), copy(0, 0));
    copies.copying(0, 1, original(1), copy(0, 1));
    assertThatThrownBy(copies::check).hasMessageStartingWith("IntNonmonotonicPoll");
  }
}
