package io.millrace.demo.regions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccountTest {
  private static final Account.Entry ORDER = new Account.Entry("orders", "1");
  private static final Account.Entry PAYMENT = new Account.Entry("payments", "1");
  private static final Set<Account.Entry> BOTH = Set.of(ORDER, PAYMENT);

  @Test
  void isExactIfEachRecordIsEitherKeptOrReported() {
    assertThat(Account.of(BOTH, List.of(ORDER, PAYMENT), Set.of()).isExact()).isTrue();
    assertThat(Account.of(BOTH, List.of(), BOTH)).isEqualTo(new Account(2, 0, 2, 0, 0, 0, 0));
  }

  @Test
  void findsErrorsThatLeaveTheSumIntact() {
    assertThat(Account.of(BOTH, List.of(ORDER), Set.of(ORDER)))
        .isEqualTo(new Account(2, 1, 1, 1, 1, 0, 1));
    assertThat(Account.of(BOTH, List.of(ORDER, ORDER), Set.of()).duplicated()).isEqualTo(1);
    assertThat(Account.of(Set.of(ORDER), List.of(PAYMENT), Set.of()).unexpected()).isEqualTo(1);
  }

  @Test
  void countsASplitTransaction() {
    assertThat(Account.of(BOTH, List.of(ORDER), Set.of(PAYMENT)).splitTransactions()).isEqualTo(1);
  }
}
