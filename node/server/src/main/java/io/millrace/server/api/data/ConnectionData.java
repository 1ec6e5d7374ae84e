package io.millrace.server.api.data;

import io.millrace.log.append.InlineValidator;
import io.millrace.network.request.connection.WireConnection;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// What Produce and Fetch keep with a connection: the topics that the client may use, and its
/// pending requests. Belongs to the connection's loop.
final class ConnectionData {

  private @Nullable ConnectionProduces produces;

  private final AllowedTopics readable = new AllowedTopics(AclOperation.READ);
  private final AllowedTopics writable = new AllowedTopics(AclOperation.WRITE);
  private final ProduceProgress progress = new ProduceProgress();
  private final InlineValidator validator = new InlineValidator();

  /// Created for the first Fetch request.
  @Nullable DelayedFetch fetch;

  /// Null unless a follower requests frames on this connection.
  @Nullable FrameResponder frames;

  AllowedTopics readable() {
    return readable;
  }

  AllowedTopics writable() {
    return writable;
  }

  /// Of the request that is being handled.
  ProduceProgress progress() {
    return progress;
  }

  InlineValidator validator() {
    return validator;
  }

  static ConnectionData of(WireConnection connection) {
    if (connection.attachment() instanceof ConnectionData data) {
      return data;
    }
    ConnectionData data = new ConnectionData();
    connection.attach(data);
    return data;
  }

  /// Null before the first Produce request.
  @Nullable ConnectionProduces produces() {
    return produces;
  }

  void produces(ConnectionProduces created) {
    produces = created;
  }
}
