package io.millrace.admin.records.sendback;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.read.StoredRecord.Header;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginTest {

  /// Each is a dead letter from partition 2 of `orders`, with the headers in the framework's order.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "__connect.errors.topic=orders __connect.errors.partition=2 __connect.errors.exception.message",
        "__streams.errors.exception __streams.errors.topic=orders __streams.errors.partition=2",
        "__dlq.errors.topic=orders __dlq.errors.partition=2 __dlq.errors.delivery.count",
        """
        springDeserializerExceptionValue kafka_deliveryAttempt kafka_dlt-key-exception-fqcn
        kafka_dlt-original-topic=orders kafka_dlt-original-partition=2 kafka_dlt-exception-cause-fqcn\
        """,
        """
        kafka_original-topic=orders kafka_original-partition=2 kafka_dlt-original-consumer-group
        kafka_original-topic=orders-retry kafka_original-partition=0 kafka_original-timestamp-type
        kafka_exception-fqcn kafka_exception-stacktrace kafka_key-exception-message
        retry_topic-attempts retry_topic-backoff-timestamp retry_topic-original-timestamp\
        """,
        """
        x-original-topic=orders x-original-partition=2 x-original-offset x-original-timestamp
        x-original-timestamp-type x-exception-fqcn x-exception-message x-exception-stacktrace\
        """,
        """
        dead-letter-exception-class-name dead-letter-reason dead-letter-cause-class-name dead-letter-cause
        dead-letter-topic=orders dead-letter-partition=2 dead-letter-offset deserialization-failure-dlq
        deserialization-failure-deserializer deserialization-failure-reason\
        """,
        """
        delayed-retry-exception-class-name delayed-retry-reason delayed-retry-topic=orders_retry_1000
        delayed-retry-partition=0 delayed-retry-offset delayed-retry-topic=orders delayed-retry-partition=2
        delayed-retry-original-timestamp delayed-retry-first-processing-timestamp delayed-retry-count\
        """
      })
  void findsTheOriginAndRemovesEveryTraceOfTheFailure(String letter) {
    List<Header> headers =
        Stream.of(letter.split("\\s+"))
            .map(header -> (header + "=any").split("="))
            .map(parts -> new Header(parts[0], StoredBytes.of(parts[1])))
            .toList();

    assertThat(Origin.of(headers)).isEqualTo(new Origin("orders", 2));
    assertThat(headers).map(Header::name).allMatch(Origin::isOfFramework);
  }

  @Test
  void keepsTheHeadersOfTheApplication() {
    assertThat(
            List.of(
                "__TypeId__",
                "kafka_correlationId",
                "kafka_replyTopic",
                "traceparent",
                "x-original-url",
                "dead-letter-owner",
                "deserialization-failure-value-data"))
        .noneMatch(Origin::isOfFramework);
  }
}
