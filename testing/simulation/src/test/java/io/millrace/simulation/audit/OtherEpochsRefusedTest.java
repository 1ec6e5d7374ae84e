package io.millrace.simulation.audit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class OtherEpochsRefusedTest {

  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @Test
  void saysWhichOfTheTwoIsBehind() {
    OtherEpochsRefused.check(PARTITION, 5, 4, Errors.FENCED_LEADER_EPOCH);
    OtherEpochsRefused.check(PARTITION, 5, 6, Errors.UNKNOWN_LEADER_EPOCH);
    assertBroken(4, Errors.UNKNOWN_LEADER_EPOCH);
    assertBroken(6, Errors.FENCED_LEADER_EPOCH);
  }

  @Test
  void doesNotAnswer() {
    assertBroken(4, Errors.NONE);
    assertBroken(6, Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void mayLeadNoMore() {
    OtherEpochsRefused.check(PARTITION, 5, 4, Errors.NOT_LEADER_OR_FOLLOWER);
  }

  private static void assertBroken(int asked, Errors answer) {
    assertThatThrownBy(() -> OtherEpochsRefused.check(PARTITION, 5, asked, answer))
        .isInstanceOf(InvariantBroken.class);
  }
}
