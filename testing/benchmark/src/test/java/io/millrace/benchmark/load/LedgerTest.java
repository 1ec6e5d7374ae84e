package io.millrace.benchmark.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {
  @Test
  void findsMissingRepeatedReplacedAndReorderedRecords() {
    Ledger acknowledged = ledger(1, 2, 3);
    acknowledged.mustEqual(ledger(1, 2, 3));
    for (Ledger read :
        List.of(ledger(1, 2), ledger(1, 2, 3, 3), ledger(1, 2, 2), ledger(2, 1, 3))) {
      assertThatThrownBy(() -> acknowledged.mustEqual(read)).isInstanceOf(LoadException.class);
    }
  }

  private static Ledger ledger(long... ids) {
    var ledger = new Ledger();
    for (int offset = 0; offset < ids.length; offset++) {
      ledger.add(0, offset, ids[offset]);
    }
    return ledger;
  }
}
