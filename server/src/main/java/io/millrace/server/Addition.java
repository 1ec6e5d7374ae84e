package io.millrace.server;

import io.millrace.metadata.image.ImageListener;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.metrics.MetricSource;
import java.util.List;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// What a module above this one has a node do beside its own: APIs for clients, figures, and
/// whatever follows from the metadata.
public interface Addition extends ImageListener {

  /// Adds APIs to the broker's listeners. Not called on a node that is only a controller.
  default void addTo(ApiTable.Builder apis) {}

  /// The broker's APIs, with handlers of this addition in front of some.
  default ApiTable around(ApiTable apis) {
    return apis;
  }

  /// Figures beside those of the node.
  default List<MetricSource> metrics() {
    return List.of();
  }

  /// The node has begun to start, and can be asked.
  default void begin(NodeView node) {}

  /// The node has ended, cleanly or not. May wait for a second. Called again, it does nothing.
  default void end() {}

  @Override
  default void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {}
}
