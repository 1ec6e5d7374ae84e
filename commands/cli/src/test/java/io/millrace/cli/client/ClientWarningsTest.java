package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.client.ClientWarnings.Warning;
import io.millrace.toolkit.ExitCode;
import java.util.Objects;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class ClientWarningsTest {
  private static final Logger LOG =
      LoggerFactory.getLogger("org.apache.kafka.clients.producer.internals.Sender");

  @Test
  void theBrokersOwnReasonIsHeard() {
    try (var warnings = ClientWarnings.listen("h:9092")) {
      assertThat(warnings.latest()).isNull();

      LOG.warn(
          "[Producer clientId=c] Got error produce response with correlation id {} on"
              + " topic-partition {}, retrying ({} attempts left). Error: {}",
          5,
          "orders-0",
          9,
          "NOT_ENOUGH_REPLICAS. Error Message: 1 of 2 replicas");
      LOG.warn("something else");

      Warning warning = Objects.requireNonNull(warnings.latest());
      assertThat(warning.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
      assertThat(warning.text()).isEqualTo("orders-0: NOT_ENOUGH_REPLICAS: 1 of 2 replicas");
      assertThat(warning.exitCode()).isEqualTo(ExitCode.FAILED);
    }
  }

  @Test
  void aBrokerThatIsAwayIsNamed() {
    try (var warnings = ClientWarnings.listen("h:9092")) {
      LOG.warn(
          "[Producer clientId=c] Connection to node {} ({}) could not be established. Node may not"
              + " be available.",
          1,
          "localhost/127.0.0.1:9092");

      Warning warning = Objects.requireNonNull(warnings.latest());
      assertThat(warning.text()).isEqualTo("cannot connect to 127.0.0.1:9092");
      assertThat(warning.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    }
  }

  @Test
  void aTimeoutGetsTheReasonBehindIt() {
    var timeout = new TimeoutException("Expiring 1 record(s)");
    try (var warnings = ClientWarnings.listen("h:9092")) {
      assertThat(warnings.failure("topic t", timeout))
          .hasMessage("h:9092 accepts connections, but has not responded");

      LOG.warn("x topic-partition t-0, x Error: KAFKA_STORAGE_ERROR. Error Message: disk full");
      LOG.warn("x Connection to node 3 (h3/10.0.0.3:9092) could not be established. x");

      assertThat(warnings.failure("topic t", timeout))
          .hasMessage("t-0: KAFKA_STORAGE_ERROR: disk full");
    }
  }

  @Test
  void aTopicThatIsNotThereIsNamed() {
    try (var warnings = ClientWarnings.listen("h:9092")) {
      LOG.warn(
          "The metadata response from the cluster reported a recoverable issue with correlation id"
              + " {} : {}",
          3,
          "{orders=UNKNOWN_TOPIC_OR_PARTITION}");

      Warning warning = Objects.requireNonNull(warnings.latest());
      assertThat(warning.error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
  }
}
