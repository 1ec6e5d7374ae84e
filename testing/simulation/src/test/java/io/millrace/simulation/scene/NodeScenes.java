package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.Stage.check;

import io.millrace.metadata.broker.BrokerIdentity;
import io.millrace.metadata.broker.BrokerLifecycle;
import io.millrace.metadata.broker.Lease;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.SnapshotManifest;

/// Situations of one broker and the controller.
public final class NodeScenes {

  private static final long EPOCH = 7;

  private NodeScenes() {}

  /// A broker whose logs are not open yet is registered and has read the metadata. Who is unfenced
  /// may be elected at once, so it does not ask for that.
  public static void isUnfencedWhenItIsReady() {
    VirtualWorld world = VirtualWorld.builder(1).build();
    List<Boolean> wantsFence = new ArrayList<>();
    BrokerLifecycle broker =
        new BrokerLifecycle(
            world.node("n").loops().getFirst(),
            world.clock(),
            (request, _, loop, onReply) -> {
              if (request instanceof BrokerHeartbeatRequestData heartbeat) {
                wantsFence.add(heartbeat.wantFence());
              }
              loop.schedule(
                  1_000_000,
                  () ->
                      onReply.accept(
                          new ControllerReply.Answered(
                              request instanceof BrokerHeartbeatRequestData heartbeat
                                  ? new BrokerHeartbeatResponseData()
                                      .setIsCaughtUp(true)
                                      .setIsFenced(heartbeat.wantFence())
                                  : new BrokerRegistrationResponseData().setBrokerEpoch(EPOCH))));
            },
            new BrokerIdentity(
                "cluster",
                1,
                new Uuid(9, 9),
                List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "host", 9092)),
                List.of(new Uuid(1, 1)),
                List.of(),
                null,
                -1,
                false,
                false),
            500,
            new Lease(Long.MAX_VALUE));
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    MetadataProvenance provenance = new MetadataProvenance(EPOCH, 1, 0, true);
    broker.start();
    broker.onImage(delta, delta.apply(provenance), new SnapshotManifest(provenance, 0));
    world.runFor(2 * Stage.SECOND);
    check(!wantsFence.isEmpty() && !wantsFence.contains(false), "asks too early: " + wantsFence);
    broker.readyToUnfence();
    world.runFor(2 * Stage.SECOND);
    check(!wantsFence.getLast(), "never asks to be unfenced: " + wantsFence);
  }
}
