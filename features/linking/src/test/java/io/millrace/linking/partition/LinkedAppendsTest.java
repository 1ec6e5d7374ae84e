package io.millrace.linking.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkedAppendsTest {
  @ParameterizedTest
  @CsvSource({
    // Mode, was the primary, switching, transactional.
    "FENCED, false, false, true,  TRANSACTION_ABORTABLE",
    "FENCED, false, false, false, NOT_ENOUGH_REPLICAS",
    "MIRROR, true,  false, true,  TRANSACTION_ABORTABLE",
    "MIRROR, true,  false, false, POLICY_VIOLATION",
    "MIRROR, false, false, true,  POLICY_VIOLATION",
    "MIRROR, true,  true,  true,  NOT_ENOUGH_REPLICAS",
    "MIRROR, false, true,  false, NOT_ENOUGH_REPLICAS"
  })
  void onlyABatchThatMayStillReachThePrimaryIsRetried(
      Mode mode, boolean wasPrimary, boolean switching, boolean transactional, Errors expected) {
    var topic = new LinkedTopic("eu", Uuid.ONE_UUID, mode, wasPrimary ? 7 : 0, switching);

    assertThat(LinkedAppends.decideRefusal(topic, transactional)).isEqualTo(expected);
  }
}
