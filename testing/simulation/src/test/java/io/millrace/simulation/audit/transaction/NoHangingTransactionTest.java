package io.millrace.simulation.audit.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class NoHangingTransactionTest {

  private static final TopicPartition PARTITION = new TopicPartition("transfers", 0);

  private final NoHangingTransaction hanging = new NoHangingTransaction();

  @Test
  void afterTheFaultsATransactionHasItsTimeFromThenOn() {
    hanging.told(PARTITION, 5, 9, 100);
    hanging.judgeFromNowOn(10);
    hanging.told(PARTITION, 5, 9, 200);
    hanging.told(PARTITION, 5, 12, 210);
    assertThatThrownBy(() -> hanging.told(PARTITION, 5, 12, 211))
        .hasMessageStartingWith("NoHangingTransaction");
  }

  @Test
  void theNextOpenTransactionHasItsOwnTime() {
    hanging.judgeFromNowOn(10);
    hanging.told(PARTITION, 5, 9, 200);
    hanging.told(PARTITION, 7, 9, 211);
    hanging.told(PARTITION, 9, 9, 220);
    hanging.told(PARTITION, 9, 12, 230);
    hanging.told(PARTITION, 9, 12, 240);
  }
}
