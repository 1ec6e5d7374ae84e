package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.runtime.Invariant;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a handler's errors cost: the request, else its connection; the node only where the node's
/// own state is broken.
class FaultsOfRequestsTest {

  private Supplier<Throwable> thrown = StackOverflowError::new;

  private final WireStage stage =
      new WireStage(
          1,
          ApiTable.builder()
              .serve(
                  ApiKeys.API_VERSIONS, (_, _, out) -> out.respond(new ApiVersionsResponseData()))
              .serve(ApiKeys.HEARTBEAT, (_, _, _) -> fail())
              .serveWire(ApiKeys.FETCH, (_, _, _) -> fail())
              .build());

  private Progress fail() {
    switch (thrown.get()) {
      case Error error -> throw error;
      case Throwable other -> throw new IllegalStateException(other);
    }
  }

  private static Supplier<Throwable> error(String kind) {
    return () ->
        switch (kind) {
          case "memory" -> new OutOfMemoryError("Java heap space");
          case "stack" -> new StackOverflowError();
          default -> new NoClassDefFoundError("a codec");
        };
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "stack", "class"})
  void anErrorCostsOneRequest(String kind) {
    thrown = error(kind);
    Client client = stage.connect();
    client.send(
        frame(ApiKeys.HEARTBEAT, 3, 1, new HeartbeatRequestData().setGroupId("g")),
        frame(ApiKeys.API_VERSIONS, 0, 2, new ApiVersionsRequestData()));
    stage.until(() -> client.frames.size() == 2);
    assertThat(client.frames.getFirst().getShort(8)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "stack", "class"})
  void whereThereIsNoAnswerItCostsOneConnection(String kind) {
    thrown = error(kind);
    Client other = stage.connect();
    Client client = stage.connect();
    client.send(frame(ApiKeys.FETCH, 4, 1, new FetchRequestData()));
    stage.until(() -> client.closed);
    other.send(frame(ApiKeys.API_VERSIONS, 0, 2, new ApiVersionsRequestData()));
    stage.until(() -> other.frames.size() == 1);
  }

  @Test
  void aBrokenInvariantIsNobodysAnswer() {
    thrown = () -> Invariant.broken("the log's end is behind its start", new Throwable());
    Client client = stage.connect();
    client.send(frame(ApiKeys.HEARTBEAT, 3, 1, new HeartbeatRequestData().setGroupId("g")));
    assertThatThrownBy(() -> stage.pass(100)).hasStackTraceContaining("behind its start");
    assertThat(client.frames).isEmpty();
  }
}
