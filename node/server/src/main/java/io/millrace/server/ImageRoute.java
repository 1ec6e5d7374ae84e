package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.management.metrics.source.ControllerFigures;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.image.ImageListener;
import io.millrace.server.api.ClientClusterView;
import io.millrace.server.api.controller.EnvelopeRoute;
import io.millrace.server.changes.ChangeLines;
import java.util.List;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.jspecify.annotations.Nullable;

/// The order in which a node takes in metadata, with the reason for each place.
///
/// Every image goes down this list on the loop `metadata`. A listener is called when the one before
/// has returned. The first image makes a broker load its logs; [#behindPartitions] waits for that,
/// the rest of the list does not.
final class ImageRoute {

  private ImageRoute() {}

  /// Registers all listeners of the node. Before the quorum is started.
  ///
  /// @param figures null on a node that is only a broker
  /// @param broker null on a node that is only a controller
  /// @param onReady runs with the first image of a node that is only a controller
  static void lay(
      QuorumNode quorum,
      @Nullable ControllerFigures figures,
      ImageListener clocks,
      ConfigView settings,
      ConnectionLimitsFollower limits,
      ImageListener quotas,
      List<ImageListener> credentials,
      ImageListener rights,
      EnvelopeRoute envelopes,
      ChangeLines changes,
      List<ImageListener> balancers,
      @Nullable BrokerAssembly broker,
      ClientClusterView clients,
      Runnable onReady) {
    // Counts what the image holds. Its place does not matter.
    if (figures != null) {
      quorum.addListener(figures);
    }
    // Compares clocks while the logs load.
    quorum.addListener(clocks);
    // Partitions and coordinators read their settings as this image has them.
    quorum.addListener(settings);
    // Quotas of IP addresses come on top of the limits that the settings name.
    quorum.addListener(limits);
    // A client that was given a quota is held to it from its next request on.
    quorum.addListener(quotas);
    // A user who was added signs in by the next attempt, and a revoked certificate does not.
    credentials.forEach(quorum::addListener);
    // The rights on a topic hold before a client can see the topic.
    quorum.addListener(rights);
    // Hears of the active controller only, to which clients' requests are forwarded.
    quorum.addListener(envelopes);

    if (broker != null) {
      // No producer gets an id of a lost cluster once a restored topic serves.
      quorum.addListener((_, image, _) ->
          quorum.producerIds().onNextBlockAt(image.producerIds().nextProducerId()));
      // Leads and follows as the image says, before a client can see it. An image older than this
      // process's registration may name the broker as leader in an epoch of its former life, whose
      // last records were lost with the power. A coordinator that wrote there would put other
      // records at offsets and in an epoch that its followers have already.
      quorum.addListenerSinceRegistration(broker.partitions());
    } else {
      quorum.addListener(clients);
      quorum.addListener(new FirstImage(onReady));
    }
    // Logs what has changed. A new leader serves first: clients wait for it.
    quorum.addListener(changes);
    // Writes what all others have applied without a failure.
    quorum.addListener(quorum.snapshots());
    // A controller's own duties ask for further changes, once this node follows the last ones.
    quorum.controllerDuties().forEach(quorum::addListener);
    balancers.forEach(quorum::addListener);
    if (broker != null) {
      // Last, because its heartbeats tell the controller how far this broker has come.
      quorum.addListener(quorum.lifecycle());
    }
  }

  /// The part of the route that sees an image when the partitions have followed it.
  ///
  /// @param serving opens the listeners for clients
  static List<ImageListener> behindPartitions(
      ImageListener coordinators,
      ImageListener features,
      ClientClusterView clients,
      ImageListener serving,
      ImageListener hot) {
    return List.of(
        // Coordinators load from the partitions that this image gives to the broker.
        coordinators,
        // Features see the partitions' new roles, in the order of Features.ALL.
        features,
        // Clients are sent only to partitions and coordinators that serve.
        clients,
        // The first clients find this broker in the metadata that they are shown.
        serving,
        // Counts the traffic of topics with new leaders anew. Nobody waits for it.
        hot);
  }

  /// A node that is only a controller serves from its start on; it is ready when it has read the
  /// metadata.
  private static final class FirstImage implements ImageListener {

    private final Runnable onReady;
    private boolean seen;

    FirstImage(Runnable onReady) {
      this.onReady = onReady;
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      if (!seen) {
        seen = true;
        onReady.run();
      }
    }
  }
}
