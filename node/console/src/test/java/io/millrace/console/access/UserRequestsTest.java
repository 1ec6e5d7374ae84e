package io.millrace.console.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserRequestsTest {
  @ParameterizedTest
  @CsvSource({"false, 409", "true, 504"})
  void aTimeoutHasTheStatusOfEarlierReleases(boolean sentAsNode, int status) {
    var change = CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception());

    assertThatThrownBy(() -> UserRequests.await(change, sentAsNode))
        .hasFieldOrPropertyWithValue("status", status);
  }
}
