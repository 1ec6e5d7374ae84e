package io.millrace.simulation.client.storm;

import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import java.util.function.Consumer;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// An application that makes up a group id or a transactional id for each request. The ids are
/// long, so that few fill the budget.
final class IdLeak {
  static final String PADDING = "x".repeat(8_000);
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final ClusterClient client;
  private final CoordinatorType type;
  private int attempts;
  private long accepted;
  private boolean stopped;

  IdLeak(ClusterClient client, CoordinatorType type) {
    this.client = client;
    this.type = type;
  }

  static void create(ClusterClient client, CoordinatorType type, String id, Consumer<Errors> then) {
    ApiMessage request =
        type == CoordinatorType.GROUP
            ? Requests.commit(client, id, Storms.PARTITION, 0)
            : new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(1_000);
    new CoordinatorLink(client, type, id)
        .send(
            ApiKeys.forId(request.apiKey()),
            request,
            TIMEOUT_NANOS,
            it -> then.accept(Requests.error(it)));
  }

  void run() {
    if (stopped) {
      return;
    }
    create(
        client,
        type,
        PADDING + attempts++,
        error -> {
          if (error == Errors.NONE) {
            accepted++;
            run();
          } else {
            client.later(this::run);
          }
        });
  }

  long acceptedBytes() {
    // A group's id is also the key of its offsets.
    return accepted * PADDING.length() * (type == CoordinatorType.GROUP ? 2 : 1);
  }

  void stop() {
    stopped = true;
  }
}
