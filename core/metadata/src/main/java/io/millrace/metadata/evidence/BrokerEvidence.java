package io.millrace.metadata.evidence;

import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.metadata.evidence.ProcessWatch.Target;
import io.millrace.metadata.image.ImageListener;
import io.millrace.peer.BrokerAddress;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has dead brokers fenced at once: while this node is the active controller, it watches a listener
/// of every other unfenced broker. One that refuses connections gets a heartbeat on its behalf that
/// asks for its own fencing, which moves its leaderships and takes it out of all ISRs in one step.
///
/// A controller that has just become active has no connections yet; a refusal counts all the same,
/// so that a broker that died with the former controller is fenced, too.
///
/// A load balancer or a packet filter may refuse connections to a live broker, whose next heartbeat
/// unfences it. So a refusal fences each broker epoch only once.
///
/// The state belongs to one connection loop; images come on the `metadata` loop.
public final class BrokerEvidence implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerEvidence.class);

  private final EventLoop loop;
  private final int nodeId;
  private final @Nullable String interBrokerListener;
  private final ControllerChannel controller;
  private final ProcessWatch watch;

  /// By id, the broker that a refusal has fenced, or is about to.
  private final Map<Integer, Target> refused = new TreeMap<>();

  /// The other brokers that are unfenced, and not shutting down.
  private List<Target> brokers = List.of();

  private volatile long imageOffset;
  private boolean active;

  /// @param loop a connection loop
  /// @param interBrokerListener `inter.broker.listener.name`; null takes a broker's first listener
  /// @param controller takes the heartbeats to this node's own controller
  public BrokerEvidence(
      World world,
      EventLoop loop,
      int nodeId,
      @Nullable String interBrokerListener,
      ControllerChannel controller) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.interBrokerListener = interBrokerListener;
    this.controller = controller;
    this.watch = new ProcessWatch(world, loop, (broker, _) -> onRefused(broker));
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    loop.execute(() -> {
      active = leaderId == nodeId;
      follow(brokers);
    });
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    imageOffset = image.highestOffsetAndEpoch().offset();
    if (delta.clusterDelta() == null) {
      return;
    }
    List<Target> serving = new ArrayList<>();
    for (BrokerRegistration broker : new TreeMap<>(image.cluster().brokers()).values()) {
      if (broker.id() != nodeId
          && !broker.fenced()
          && !broker.inControlledShutdown()
          && BrokerAddress.of(broker, interBrokerListener) instanceof Endpoint endpoint) {
        serving.add(new Target(broker.id(), broker.epoch(), endpoint.host(), endpoint.port()));
      }
    }
    loop.execute(() -> follow(serving));
  }

  private void follow(List<Target> serving) {
    for (Target broker : refused.values()) {
      if (serving.contains(broker) && !brokers.contains(broker)) {
        LOG.warn(
            "Broker {} refused connections at {} but is alive: from now on, only missed"
                + " heartbeats will fence it",
            broker.nodeId(),
            Utils.formatAddress(broker.host(), broker.port()));
      }
    }
    brokers = serving;
    watch.watchOnly(active ? brokers : List.of());
  }

  private void onRefused(Target broker) {
    if (broker.equals(refused.put(broker.nodeId(), broker))) {
      return;
    }
    LOG.info("Broker {} is dead: its listener refuses connections", broker.nodeId());
    BrokerHeartbeatRequestData onItsBehalf =
        new BrokerHeartbeatRequestData()
            .setBrokerId(broker.nodeId())
            .setBrokerEpoch(broker.epoch())
            .setCurrentMetadataOffset(imageOffset)
            .setWantFence(true)
            // Null leaves its cordons as they are.
            .setCordonedLogDirs(null);
    controller.send(
        onItsBehalf,
        ApiKeys.BROKER_HEARTBEAT.latestVersion(),
        loop,
        reply -> {
          if (!(reply instanceof ControllerReply.Answered(BrokerHeartbeatResponseData response)
              && response.errorCode() == Errors.NONE.code())) {
            LOG.info("Broker {} could not be fenced: {}", broker.nodeId(), reply);
            refused.remove(broker.nodeId(), broker);
          }
        });
  }

  /// Watches nobody any more. Any thread.
  public void stop() {
    loop.execute(watch::close);
  }
}
