package io.millrace.replication.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.replication.traffic.TrafficTotals;

/// Byte counts that several loops update.
public final class AccountingScenarios {
  private AccountingScenarios() {}

  @Explores(ReplicationQuota.class)
  public static void theThrottleCountsEveryFetcher() {
    Threads threads = new Threads();
    var quota = new ReplicationQuota(threads, 10);
    quota.limit(100);
    threads.run(() -> quota.record(100), () -> quota.record(100));
    assertThat(quota.delayNanos()).isEqualTo(2_000_000_000L);
  }

  @Explores(TrafficBook.class)
  public static void aScrapeSurvivesTopicChanges() {
    var book = new TrafficBook();
    book.onHosted("b", () -> TrafficTotals.NONE);
    book.onHosted("c", () -> TrafficTotals.NONE);
    new Threads()
        .run(
            () -> {
              Threads.maySwitch();
              book.onHosted("a", () -> TrafficTotals.NONE);
            },
            () -> assertThat(book.read().byTopic()).containsKeys("b", "c"));
  }
}
