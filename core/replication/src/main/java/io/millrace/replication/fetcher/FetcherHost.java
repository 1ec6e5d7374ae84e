package io.millrace.replication.fetcher;

import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.Peers;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import org.jspecify.annotations.Nullable;

/// What the fetchers ask of their broker. Any thread.
public interface FetcherHost {

  /// For the first answer. Three times what a slow link needs.
  int GREETING_TIMEOUT_MS = 3_000;

  World world();

  /// The way to other brokers.
  Peers peers();

  ReplicationSettings settings();

  ReplicationQuotas quotas();

  /// Runs the appends of a partition whose disk is slow.
  default Workers slowAppends(Partition partition) {
    return world().workers();
  }

  int brokerId();

  /// Of this incarnation, negative while it is not registered.
  long brokerEpoch();

  /// Where brokers reach a broker, by the listener of brokers alone, as in Kafka: another one may
  /// ask for other security. Null when the metadata does not say.
  @Nullable Address addressOf(int broker);

  /// A connection to a broker, which connects when it is first used; null when the metadata does
  /// not say where the broker is.
  ///
  /// @param purpose begins the client id, before this broker's id
  default @Nullable PeerConnection connectionTo(
      int broker, EventLoop loop, String purpose, int maxInFlight) {
    Address address = addressOf(broker);
    return address == null
        ? null
        : peers()
            .connection(
                address.host(),
                address.port(),
                loop,
                purpose + brokerId(),
                GREETING_TIMEOUT_MS,
                maxInFlight,
                PeerObserver.NONE);
  }

  /// Where a broker's present process is reached.
  ///
  /// @param brokerEpoch of its registration: another process has another one
  record Address(String host, int port, long brokerEpoch) {}
}
