package io.millrace.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Concurrent compactions.
public final class CompactionScenarios {
  private CompactionScenarios() {}

  @Explores(KeyTables.class)
  public static void keyTablesStayWithinTheirMemory() {
    var tables = new KeyTables(100, 0);
    List<Boolean> granted = new CopyOnWriteArrayList<>();
    Runnable grow = () -> granted.add(tables.resize(0, 60));
    new Threads().run(grow, grow);
    assertThat(granted).containsExactlyInAnyOrder(true, false);
  }
}
