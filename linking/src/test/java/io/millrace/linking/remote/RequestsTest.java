package io.millrace.linking.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.junit.jupiter.api.Test;

class RequestsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @Test
  void anUnknownOffsetIsNotTakenForZero() {
    assertThat(Requests.offsets(response(0))).isEqualTo(Map.of(ORDERS, 0L));
    assertThatThrownBy(() -> Requests.offsets(response(ListOffsetsResponse.UNKNOWN_OFFSET)))
        .isInstanceOf(OffsetNotAvailableException.class);
  }

  private static ListOffsetsResponseData response(long offset) {
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(
                ListOffsetsResponse.singletonListOffsetsTopicResponse(
                    ORDERS, Errors.NONE, -1, offset, 0)));
  }
}
