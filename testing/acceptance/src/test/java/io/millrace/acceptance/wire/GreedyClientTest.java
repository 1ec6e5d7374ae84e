package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Single requests that would take all memory, or all of a stack, of a process with the launcher's
/// own options.
@OnlyMillrace
@Exclusive
class GreedyClientTest {
  @RegisterExtension static final Broker broker = Broker.judged();

  private static final int TOPICS = 7_000_000;

  @Test
  void millionsOfTopicsInOneRequestCostItsConnection() throws IOException {
    int size = 14 + 3 * TOPICS;
    ByteBuffer request = ByteBuffer.allocate(4 + size);
    request.putInt(size).putShort(ApiKeys.METADATA.id).putShort((short) 1);
    request.putInt(1).putShort((short) -1).putInt(TOPICS);
    while (request.hasRemaining()) {
      request.putShort((short) 1).put((byte) 'a');
    }
    for (int i = 0; i < 3; i++) {
      try (Connection connection = new Connection(broker)) {
        connection.sendBytes(request.array());
        assertThat(connection.isClosedByTheBroker()).isTrue();
      }
    }
    assertThat(broker.clients().topic("after-millions", 1)).isNotEmpty();
  }

  @Test
  void aPatternOfNestedGroupsIsRefused() throws IOException {
    String pattern = "(".repeat(16_000) + ")".repeat(16_000);
    short version = ApiKeys.LIST_TRANSACTIONS.latestVersion();
    try (Connection connection = new Connection(broker)) {
      connection.send(
          new ListTransactionsRequest.Builder(
                  new ListTransactionsRequestData().setTransactionalIdPattern(pattern))
              .build(version),
          1);
      ListTransactionsResponse answer =
          (ListTransactionsResponse) connection.receive(ApiKeys.LIST_TRANSACTIONS, version, 1);
      assertThat(Errors.forCode(answer.data().errorCode()))
          .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    }
  }
}
