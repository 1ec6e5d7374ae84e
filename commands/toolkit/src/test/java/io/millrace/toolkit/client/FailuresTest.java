package io.millrace.toolkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

/// What people are told of a failure: its reason, and no secret.
class FailuresTest {
  @Test
  void aClientThatCannotBeMadeTellsWhyWithoutItsPassword() {
    Throwable reason =
        new IllegalArgumentException("Value not specified for key 'sesame' in JAAS config");

    assertThat(
            Failures.of("here:9092", new KafkaException("Failed to create a client", reason))
                .message())
        .isEqualTo("here:9092: Value not specified for key [hidden] in JAAS config");
  }

  @Test
  void aTimeOutNamesOnlyTheRequest() {
    var timeout =
        new TimeoutException(
            "Call(callName=createTopics, deadlineMs=1, tries=1, nextAllowedTryMs=3)"
                + " timed out at 2 after 1 attempt(s)");

    assertThat(Failures.of("topic x", timeout).message())
        .isEqualTo("topic x: the request createTopics timed out");
  }

  @Test
  void aLongerTimeOutIsAdvisedOnlyForTheLimitOfTheClient() {
    assertThat(Failures.of("backup", new TimeoutException("Timed out waiting")).remedy())
        .contains("--timeout");
    assertThat(Failures.of("backup", new TimeoutException("no response within 25000 ms")).remedy())
        .doesNotContain("--timeout");
  }

  @Test
  void whatTheBrokerSaysIsRepeated() {
    assertThat(Failures.of("topic x", new InvalidTopicException("'x y' is invalid")).message())
        .isEqualTo("topic x: 'x y' is invalid");
  }
}
