package io.millrace.replication.lease;

import io.millrace.metadata.peer.PeerConnection;
import io.millrace.metadata.peer.PeerFailure;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.runtime.EventLoop;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Asks another broker whether its metadata still lists this one. Time is counted in ticks, so a
/// pause of this process does not count as the peer's silence.
final class FencingProbe {

  enum Result {
    PENDING,
    LISTED,
    FENCED,
    /// Connections are refused: the process is down, or a firewall rejects them.
    DOWN,
    SILENT
  }

  private static final int TIMEOUT_MS = 5_000;
  private static final int SILENT_TICKS = 1_500 / LeaderLease.TICK_MS;

  private final int brokerId;
  private final @Nullable PeerConnection connection;
  private Result result = Result.PENDING;
  private int ticksSinceResult;
  private boolean inFlight;

  FencingProbe(FetcherHost host, EventLoop loop, int peer) {
    this.brokerId = host.brokerId();
    this.connection = host.connectionTo(peer, loop, "fencing-probe-", 1);
  }

  Result result() {
    return ticksSinceResult > SILENT_TICKS ? Result.SILENT : result;
  }

  void onTick() {
    ticksSinceResult++;
    if (connection != null && !inFlight) {
      inFlight = true;
      connection.send(
          PeerRequest.of(new MetadataRequestData()),
          TIMEOUT_MS,
          ResponseHandler.parsed(ApiKeys.METADATA, this::onResponse, this::onFailure));
    }
  }

  private void onResponse(ApiMessage response) {
    inFlight = false;
    boolean listed = ((MetadataResponseData) response).brokers().find(brokerId) != null;
    onResult(listed ? Result.LISTED : Result.FENCED);
  }

  private void onFailure(PeerFailure failure) {
    inFlight = false;
    if (failure.kind() == PeerFailure.Kind.REFUSED) {
      onResult(Result.DOWN);
    }
  }

  private void onResult(Result next) {
    result = next;
    ticksSinceResult = 0;
  }

  void close() {
    if (connection != null) {
      connection.close();
    }
  }
}
