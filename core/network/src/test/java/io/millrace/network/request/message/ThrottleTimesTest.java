package io.millrace.network.request.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

class ThrottleTimesTest {

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      // Kafka has removed four APIs, and leaves the field of the fifth alone.
      names = {
        "LEADER_AND_ISR",
        "STOP_REPLICA",
        "UPDATE_METADATA",
        "CONTROLLED_SHUTDOWN",
        "UPDATE_RAFT_VOTER"
      })
  void setsWhatKafkaReads(ApiKeys api) {
    short version = api.latestVersion();
    ApiMessage message = ApiMessageType.fromApiKey(api.id).newResponse();
    AbstractResponse before =
        AbstractResponse.parseResponse(
            api, MessageUtil.toByteBufferAccessor(message, version), version);
    before.maybeSetThrottleTimeMs(17);

    ThrottleTimes.set(message, 17);

    AbstractResponse set =
        AbstractResponse.parseResponse(
            api, MessageUtil.toByteBufferAccessor(message, version), version);
    assertThat(set.throttleTimeMs()).isEqualTo(before.throttleTimeMs());
  }
}
