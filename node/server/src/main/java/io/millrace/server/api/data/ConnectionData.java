package io.millrace.server.api.data;

import io.millrace.network.request.connection.RequestChannel;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// What Produce and Fetch keep with a connection: the topics that the client may use, and its
/// pending requests. Belongs to the connection's loop.
final class ConnectionData {

  private final AllowedTopics readable = new AllowedTopics(AclOperation.READ);

  /// Created for the first Produce request.
  @Nullable ProduceCursor produce;

  /// Created for the first Fetch request.
  @Nullable DelayedFetch fetch;

  /// Null unless a follower requests frames on this connection.
  @Nullable FrameResponder frames;

  AllowedTopics readable() {
    return readable;
  }

  static ConnectionData of(RequestChannel connection) {
    if (connection.attachment() instanceof ConnectionData data) {
      return data;
    }
    ConnectionData data = new ConnectionData();
    connection.attach(data);
    return data;
  }
}
