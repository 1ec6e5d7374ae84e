package io.millrace.replication.region;

import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.state.Reachability;
import io.millrace.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// The link to one process of a broker in another region: sends heartbeats to it, and tracks its
/// silence.
///
/// A heartbeat is a follower's Fetch without partitions, which Kafka accepts too. It has its own
/// connection, so it never waits for records or for a disk. The next one leaves only after the
/// response, so a failure in either direction silences both sides.
///
/// Time is counted in ticks: a pause of this process must not count as the peer's silence.
final class RegionLink implements ResponseHandler {

  static final int TICK_MS = 500;

  /// With the default `replica.fetch.wait.max.ms` added, 2.5 to 3 s.
  private static final int SILENT_TICKS = 5;

  private static final int RECOVERY_TICKS = 10;
  private static final int TIMEOUT_MS = 5_000;

  /// The first version that carries the broker epoch.
  private static final short OLDEST_FETCH = 15;

  private final FetcherHost host;
  private final long peerEpoch;
  private final @Nullable PeerConnection connection;
  private final int maxSilentTicks;
  private final AtomicInteger silentTicks = new AtomicInteger();
  private volatile int recoveryTicks;
  private volatile boolean sendsHeartbeats;
  private boolean inFlight;
  private int ticksWithoutResponse;

  RegionLink(FetcherHost host, EventLoop loop, BrokerRegistration peer) {
    this.host = host;
    this.peerEpoch = peer.epoch();
    this.connection = host.connectionTo(peer.id(), loop, "region-heartbeat-", 2);
    // Kafka and earlier releases send no heartbeats, and their fetches wait this long when idle.
    this.maxSilentTicks = SILENT_TICKS + Math.ceilDiv(host.settings().fetchWaitMaxMs(), TICK_MS);
  }

  long peerEpoch() {
    return peerEpoch;
  }

  /// Any thread.
  void onFetch(boolean heartbeat) {
    if (heartbeat) {
      sendsHeartbeats = true;
    }
    silentTicks.set(0);
  }

  /// Any thread.
  Reachability reachability() {
    if (silentTicks.get() >= maxSilentTicks) {
      return Reachability.UNREACHABLE;
    }
    return recoveryTicks > 0 ? Reachability.RECOVERING : Reachability.REACHABLE;
  }

  /// Whether a heartbeat of the peer is overdue.
  boolean isLate() {
    return silentTicks.get() > 1;
  }

  /// Whether the peer responds to this broker's heartbeats.
  boolean responds() {
    return ticksWithoutResponse < SILENT_TICKS;
  }

  /// @param expectsHeartbeats false while the peer may still be starting, or this broker is too
  ///   busy to tell
  void onTick(boolean expectsHeartbeats) {
    ticksWithoutResponse++;
    boolean silent = expectsHeartbeats && silentTicks.incrementAndGet() >= maxSilentTicks;
    recoveryTicks = silent ? RECOVERY_TICKS : Math.max(0, recoveryTicks - 1);
    if (connection != null && !inFlight) {
      inFlight = true;
      FetchRequestData heartbeat =
          new FetchRequestData()
              .setReplicaState(
                  new ReplicaState()
                      .setReplicaId(host.brokerId())
                      .setReplicaEpoch(host.brokerEpoch()));
      connection.send(
          new PeerRequest(
              ApiKeys.FETCH, OLDEST_FETCH, ApiKeys.FETCH.latestVersion(), _ -> heartbeat),
          TIMEOUT_MS,
          this);
    }
  }

  @Override
  public void onResponse(short version, ByteBuffer body) {
    inFlight = false;
    ticksWithoutResponse = 0;
    if (!sendsHeartbeats) {
      // Kafka and earlier releases send nothing while they follow no partition of this broker.
      silentTicks.set(0);
    }
  }

  @Override
  public void onFailure(PeerFailure failure) {
    inFlight = false;
  }

  void close() {
    if (connection != null) {
      connection.close();
    }
  }
}
