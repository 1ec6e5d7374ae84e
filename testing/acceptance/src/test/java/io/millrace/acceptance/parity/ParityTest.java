package io.millrace.acceptance.parity;

import io.millrace.acceptance.harness.Exclusive;
import org.junit.jupiter.api.Test;

/// CI's seed: a topic grows, and one of three nodes is killed. It is judged without time.
/// [ScenarioGeneratorTest] fails if its scenario changes.
@Exclusive
class ParityTest {
  static final long SEED = 10;

  @Test
  void clientsCountNoMoreHarmThanOnKafka() {
    new Comparison(SEED).requireParity(false, true);
  }
}
