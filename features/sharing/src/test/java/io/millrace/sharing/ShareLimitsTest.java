package io.millrace.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.budget.Charge;
import org.junit.jupiter.api.Test;

class ShareLimitsTest {
  private final ShareLimits limits = ShareLimits.of(2_000, new Budgets(512 << 20));

  private int openUntilRefused(String application) {
    Charge charge = limits.sessionPartitions().open(application);
    int opened = 0;
    for (; limits.tryOpenSession(charge); opened++) {
      charge.add(ShareLimits.SESSION_PARTITION_BYTES);
    }
    return opened;
  }

  @Test
  void aLeakOfSessionsLeavesSomeForOtherApplications() {
    assertThat(openUntilRefused("leak")).isEqualTo(2_000);
    assertThat(openUntilRefused("checkout")).isGreaterThan(50);
    assertThat(openUntilRefused("billing")).isGreaterThan(50);
    assertThat(limits.sessions()).hasValue(2_125);
  }
}
