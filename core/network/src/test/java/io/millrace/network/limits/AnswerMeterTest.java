package io.millrace.network.limits;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;

class AnswerMeterTest {

  private static final short VERSION = 4;

  @Test
  void takesAnAnswerUpToTheLimitAndNotAByteMore() {
    DescribeConfigsResult topic = new DescribeConfigsResult().setResourceName("events");
    int bytes = topic.size(new ObjectSerializationCache(), VERSION);
    AnswerMeter enough = new AnswerMeter(VERSION, 2L * bytes);
    AnswerMeter aByteLess = new AnswerMeter(VERSION, 2L * bytes - 1);

    enough.add(topic);
    enough.add(topic);
    aByteLess.add(topic);

    assertThatThrownBy(() -> aByteLess.add(topic))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("Request less at a time");
  }
}
