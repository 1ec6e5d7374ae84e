package io.millrace.server.api.data;

import io.millrace.metadata.controller.PlainWrites;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.network.request.connection.WireHandler;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.wire.WireReader;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.Workers;
import io.millrace.security.Authorization;
import io.millrace.server.api.data.ConnectionProduces.LoopState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Produce, versions 3 to 13: each partition's batch goes from the receive buffer to the log, with
/// its offsets set in place. [ProduceCursor] has the stages of a request.
public final class ProduceHandler implements WireHandler {

  static final short FIRST_FLEXIBLE_VERSION = 9;
  static final short FIRST_TOPIC_ID_VERSION = 13;

  private final ClusterTopics topics;
  private final Authorization authorization;
  private final ProduceVerification verification;
  private final Workers workers;
  private final PlainWrites plainWrites;
  private final Map<Mailbox, LoopState> loops = new ConcurrentHashMap<>();

  /// @param verification for requests with a transactional id
  /// @param workers for batches that take long to open
  public ProduceHandler(
      ClusterTopics topics,
      Authorization authorization,
      ProduceVerification verification,
      Workers workers,
      PlainWrites plainWrites) {
    this.topics = topics;
    this.authorization = authorization;
    this.verification = verification;
    this.workers = workers;
    this.plainWrites = plainWrites;
  }

  @Override
  public Progress handle(RequestChannel connection, WireHeader header, WireReader in) {
    ConnectionData data = ConnectionData.of(connection);
    if (data.produce == null) {
      LoopState loop = loops.computeIfAbsent(connection.context().mailbox(), LoopState::new);
      var produces = new ConnectionProduces(connection, topics, loop, plainWrites);
      data.produce =
          new ProduceCursor(
              connection,
              new ProduceParser(produces, authorization),
              verification,
              new BatchAppender(connection, topics, workers));
    }
    return data.produce.advance(header, in);
  }
}
