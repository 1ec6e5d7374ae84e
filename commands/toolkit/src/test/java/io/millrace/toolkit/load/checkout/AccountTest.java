package io.millrace.toolkit.load.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.load.client.Verdict;
import org.junit.jupiter.api.Test;

class AccountTest {
  private final Account account = new Account(2, 24);

  @Test
  void countsMissingRepeatedCorruptAndUnreadInvoices() {
    for (int i = 0; i < 5; i++) {
      account.onAcknowledged(1);
    }
    for (int number : new int[] {0, 0, 3}) {
      account.onInvoice(1, account.order(number, 0), 0);
    }
    account.onInvoice(1, new byte[3], 0);

    assertThat(account.verdict()).isEqualTo(new Verdict(5, 2, 1, 0, 1, 1));
  }

  @Test
  void anInvoiceThatArrivesBeforeItsAcknowledgementHidesNoOtherPartitionsLag() {
    account.onAcknowledged(0);
    account.onInvoice(1, account.order(0, 1_000_000), 3_000_000);

    assertThat(account.lag()).isEqualTo(1);
    account.collect(tally -> assertThat(tally.latencyMs(100)).isEqualTo(2));
  }
}
