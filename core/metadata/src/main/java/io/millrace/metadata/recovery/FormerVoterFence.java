package io.millrace.metadata.recovery;

import io.millrace.metadata.identity.QuorumGeneration;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.raft.RaftHost;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// Announces the leader of a recovered quorum to all registered controllers that do not vote.
/// Returning voters may not know its address, and could otherwise elect a second leader. They
/// follow the higher epoch instead, and fetch a voter set that excludes them.
///
/// The state belongs to one connection loop.
public final class FormerVoterFence implements ImageListener {
  private static final long INTERVAL_MS = 500;
  private static final int TIMEOUT_MS = 2_000;

  private final EventLoop loop;
  private final RaftHost raft;
  private final Peers peers;
  private final Map<String, PeerConnection> connections = new TreeMap<>();
  private final Set<String> inFlight = new TreeSet<>();
  private final PeriodicTask ticks = new PeriodicTask(INTERVAL_MS, this::onTick);
  private volatile ClusterImage cluster = ClusterImage.EMPTY;
  private boolean stopped;

  public FormerVoterFence(EventLoop loop, RaftHost raft, Peers peers) {
    this.loop = loop;
    this.raft = raft;
    this.peers = peers;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    cluster = image.cluster();
    if (QuorumGeneration.of(image.offset()) > 0 && ticks.start(loop)) {
      ticks.runSoon();
    }
  }

  private void onTick() {
    if (stopped) {
      ticks.stop();
    } else {
      raft.leaderAnnouncement(request -> loop.execute(() -> announce(request)));
    }
  }

  private void announce(ApiMessage request) {
    for (var controller : new TreeMap<>(cluster.controllers()).values()) {
      if (!stopped && !raft.voterIds().contains(controller.id())) {
        controller
            .node(peers.listener())
            .ifPresent(node -> send(node.host(), node.port(), request));
      }
    }
  }

  private void send(String host, int port, ApiMessage request) {
    String address = Utils.formatAddress(host, port);
    if (inFlight.add(address)) {
      connections
          .computeIfAbsent(
              address,
              _ ->
                  peers.connection(
                      host, port, loop, "voter-fence", TIMEOUT_MS, 1, PeerObserver.NONE))
          .send(
              PeerRequest.of(request),
              TIMEOUT_MS,
              ResponseHandler.parsed(
                  ApiKeys.BEGIN_QUORUM_EPOCH,
                  _ -> inFlight.remove(address),
                  _ -> inFlight.remove(address)));
    }
  }

  /// Any thread.
  public void stop() {
    loop.execute(() -> {
      stopped = true;
      connections.values().forEach(PeerConnection::close);
    });
  }
}
