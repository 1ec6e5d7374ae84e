package io.millrace.server.api.data;

import io.millrace.log.append.InlineValidator;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// What Produce and Fetch keep with a connection so that a request costs no garbage: the topic that
/// was named last, topics that the client may use, and pending requests. Belongs to the
/// connection's loop.
final class ConnectionData {

  private @Nullable ConnectionProduces produces;
  private @Nullable TopicTable table;
  private @Nullable HostedTopic lastTopic;

  private final AllowedTopics readable = new AllowedTopics(AclOperation.READ);
  private final AllowedTopics writable = new AllowedTopics(AclOperation.WRITE);
  private final ProduceProgress progress = new ProduceProgress();
  private final InlineValidator validator = new InlineValidator();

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

  /// The topic whose name stands in the request, without making a string of it when it is the same
  /// as in the last request.
  @Nullable HostedTopic topic(TopicTable current, ByteBuffer bytes, int at, int length) {
    HostedTopic known = table == current ? lastTopic : null;
    if (known != null && matches(known.nameBytes(), bytes, at, length)) {
      return known;
    }
    byte[] name = new byte[length];
    bytes.get(at, name);
    return remember(
        current, current.topic(new String(name, java.nio.charset.StandardCharsets.UTF_8)));
  }

  @Nullable HostedTopic topic(TopicTable current, long idMost, long idLeast) {
    HostedTopic known = table == current ? lastTopic : null;
    if (known != null
        && known.id().getMostSignificantBits() == idMost
        && known.id().getLeastSignificantBits() == idLeast) {
      return known;
    }
    return remember(current, current.topic(new Uuid(idMost, idLeast)));
  }

  private @Nullable HostedTopic remember(TopicTable current, @Nullable HostedTopic topic) {
    table = current;
    lastTopic = topic;
    return topic;
  }

  private static boolean matches(byte[] name, ByteBuffer bytes, int at, int length) {
    if (name.length != length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (bytes.get(at + i) != name[i]) {
        return false;
      }
    }
    return true;
  }
}
