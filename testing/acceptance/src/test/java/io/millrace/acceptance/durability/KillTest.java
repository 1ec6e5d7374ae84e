package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Suite;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// kill -9 in the middle of producing, at random moments: after each restart everything that was
/// acknowledged is there once, in order. The producer is Kafka's default (idempotent, `acks=all`)
/// and lives through all of it.
class KillTest {
  private static final int PARTITIONS = 3;

  /// Killing a process leaves the page cache, so this must also hold without syncs.
  @ParameterizedTest(name = "write.caching={0}")
  @ValueSource(booleans = {false, true})
  void keepsWhatItAcknowledgedOnceAndInOrder(boolean caching) {
    Random random = Suite.random("kill at random moments, write.caching=" + caching);
    Broker judged = Broker.judged();
    if (caching) {
      judged.with("write.caching", "true");
    }
    int kills = caching ? Math.max(1, Suite.kills() / 5) : Suite.kills();
    try (Broker broker = judged.open()) {
      String topic = broker.clients().topic("killed", PARTITIONS);
      try (CheckedLoad records = new CheckedLoad(broker.clients(), topic, PARTITIONS)) {
        for (int i = 1; i <= kills; i++) {
          long before = records.acknowledgedCount();
          Await.untilTrue("records flow", () -> records.acknowledgedCount() > before);
          records.keepSendingFor(Duration.ofMillis(random.nextInt(1_000)));
          broker.kill();
          broker.start();
          assertThat(records.acknowledgedCount()).as("kill " + i).isGreaterThan(before);
          records.checkAcknowledged();
        }
        records.finish();
        records.checkAllOnceAndInOrder();
      }
    }
  }
}
