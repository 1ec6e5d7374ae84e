package io.millrace.admin.client;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/// Clients of the cluster that this node belongs to. Thread-safe.
public interface ClusterClients {

  /// Kafka's settings of such a client: addresses, security, credentials. Whoever reads records
  /// opens a connection of its own with them, because a consumer believes what a batch says of its
  /// sizes.
  Map<String, Object> connection();

  /// The one that all calls share; made with the first of them.
  Admin admin();

  /// A consumer of the caller's own, without a group.
  ///
  /// @param more settings beside those of the connection
  Consumer<byte[], byte[]> consumer(Map<String, Object> more);

  /// A producer of the caller's own.
  Producer<byte[], byte[]> producer(Map<String, Object> more);
}
