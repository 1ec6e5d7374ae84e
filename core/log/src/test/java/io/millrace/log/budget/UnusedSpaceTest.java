package io.millrace.log.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.budget.UnusedSpace.Entry;
import io.millrace.log.budget.UnusedSpace.Kind;
import org.junit.jupiter.api.Test;

class UnusedSpaceTest {
  @Test
  void listsALastCopyBeforeThousandsOfStrayFoldersOfItsTopic() {
    var unused = new UnusedSpace();
    for (int i = 0; i < 5_000; i++) {
      unused.add(new Entry(Kind.STRAY, "orders", "orders-" + i, 100));
    }
    var lastCopy = new Entry(Kind.LAST_COPY, "orders", "orders-5000", 1);
    unused.add(lastCopy);

    assertThat(unused.entries()).startsWith(lastCopy).hasSize(1_002);
    assertThat(unused.entries().stream().mapToLong(Entry::bytes).sum()).isEqualTo(500_001);
  }
}
