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
    // Mode, was the primary, switching, transactional, in a mesh.
    "FENCED, false, false, true,  false, TRANSACTION_ABORTABLE",
    "FENCED, false, false, false, true,  NOT_ENOUGH_REPLICAS",
    "MIRROR, true,  false, true,  false, TRANSACTION_ABORTABLE",
    "MIRROR, true,  false, true,  true,  TRANSACTION_ABORTABLE",
    "MIRROR, true,  false, false, false, NOT_ENOUGH_REPLICAS",
    "MIRROR, true,  false, false, true,  POLICY_VIOLATION",
    "MIRROR, false, false, true,  false, POLICY_VIOLATION",
    "MIRROR, true,  true,  true,  true,  NOT_ENOUGH_REPLICAS",
    "MIRROR, false, true,  false, true,  NOT_ENOUGH_REPLICAS"
  })
  void onlyABatchThatMayStillReachThePrimaryIsRetried(
      Mode mode,
      boolean wasPrimary,
      boolean switching,
      boolean transactional,
      boolean inMesh,
      Errors expected) {
    var topic = new LinkedTopic("eu", Uuid.ONE_UUID, mode, wasPrimary ? 7 : 0, switching);

    assertThat(LinkedAppends.decideRefusal(topic, transactional, inMesh)).isEqualTo(expected);
  }
}
