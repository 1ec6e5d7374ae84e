package io.millrace.simulation.client.storm;

import io.millrace.runtime.EventLoop;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.WireClient;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// An application that sends requests to one broker on many connections, without a pause.
final class Flood {
  private static final int IN_FLIGHT = 3;

  enum Kind {
    METADATA,
    FETCH,
    PRODUCE,
    /// A new connection for every few requests.
    RECONNECT;

    ApiKeys api() {
      return this == FETCH ? ApiKeys.FETCH : this == PRODUCE ? ApiKeys.PRODUCE : ApiKeys.METADATA;
    }

    ApiMessage request(ClusterClient client) {
      return switch (this) {
        case METADATA, RECONNECT -> Requests.metadata(Storms.PARTITION.topic());
        case FETCH ->
            Requests.fetch(client, Storms.PARTITION, 0, 1, 0, IsolationLevel.READ_UNCOMMITTED);
        case PRODUCE ->
            Requests.produce(
                    client,
                    Storms.PARTITION,
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])))
                .setAcks((short) -1)
                .setTimeoutMs(1_000);
      };
    }
  }

  private final Kind kind;
  private final EventLoop loop;
  private final ApiMessage request;
  private final List<WireClient> connections = new ArrayList<>();
  private boolean stopped;

  Flood(Kind kind, ClusterClient client) {
    this.kind = kind;
    this.loop = client.loop();
    this.request = kind.request(client);
  }

  void start(WireClient broker, int connectionCount) {
    for (int i = 0; i < connectionCount; i++) {
      connect(broker);
    }
  }

  private void connect(WireClient broker) {
    WireClient connection = broker.another();
    connections.add(connection);
    for (int i = 0; i < IN_FLIGHT; i++) {
      send(connection);
    }
  }

  private void send(WireClient connection) {
    connection.send(
        kind.api(),
        request,
        response -> {
          if (stopped || response == null) {
            loop.execute(connection::disconnect);
          } else if (kind != Kind.RECONNECT) {
            send(connection);
          } else if (connections.remove(connection)) {
            loop.execute(connection::disconnect);
            connect(connection);
          }
        });
  }

  /// Leaves without waiting for its responses.
  void stop() {
    stopped = true;
    connections.forEach(WireClient::disconnect);
  }
}
