package io.millrace.simulation.audit.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TransactionLedgerTest {

  private static final TopicPartition PARTITION = new TopicPartition("transfers", 0);

  private final TransactionLedger ledger = new TransactionLedger("a");

  private Transferred sent(int transaction, int index) {
    Transferred record = new Transferred("a", transaction, index);
    ledger.sent(record);
    return record;
  }

  @Test
  void aCommitWithoutAnAnswerMayHaveCountedOrNot() {
    for (int transaction = 0; transaction < 2; transaction++) {
      assertThat(ledger.begin()).isEqualTo(transaction);
      Transferred record = sent(transaction, 0);
      ledger.committing(transaction);
      if (transaction == 1) {
        ledger.read(PARTITION, 7, record);
      }
    }
    ledger.groupAt(2);
    ledger.check();
  }

  @Test
  void nothingIsReadThatNobodyHasCommitted() {
    ledger.begin();
    Transferred record = sent(0, 0);
    assertThatThrownBy(() -> ledger.read(PARTITION, 0, record))
        .hasMessageStartingWith("PrecommittedRead");
  }

  @Test
  void nothingIsReadOfWhatWasAborted() {
    ledger.begin();
    Transferred first = sent(0, 0);
    Transferred second = sent(0, 1);
    ledger.committing(0);
    ledger.read(PARTITION, 0, first);
    ledger.ended(0, false);
    assertThatThrownBy(() -> ledger.read(PARTITION, 1, second))
        .hasMessageStartingWith("AbortedRead");
    assertThatThrownBy(ledger::check).hasMessageStartingWith("AbortedRead");
  }

  @Test
  void aPartOfATransactionIsNoTransaction() {
    ledger.begin();
    Transferred record = sent(0, 0);
    sent(0, 1);
    ledger.committing(0);
    ledger.read(PARTITION, 0, record);
    assertThatThrownBy(ledger::check).hasMessageStartingWith("AllOrNothing");
  }

  @Test
  void theGroupsOffsetGoesWithTheRecords() {
    ledger.begin();
    ledger.read(PARTITION, 0, committed());
    ledger.groupAt(-1);
    assertThatThrownBy(ledger::check).hasMessageStartingWith("AllOrNothing");
    ledger.groupAt(1);
    ledger.check();
  }

  private Transferred committed() {
    Transferred record = sent(0, 0);
    ledger.ended(0, true);
    return record;
  }

  @Test
  void aRecordHasOnePlace() {
    ledger.begin();
    Transferred record = committed();
    ledger.read(PARTITION, 3, record);
    ledger.read(PARTITION, 3, record);
    assertThatThrownBy(() -> ledger.read(PARTITION, 4, record))
        .hasMessageStartingWith("StoredOnceInOrder");
  }
}
