package io.millrace.metadata.evidence;

import java.util.List;
import org.apache.kafka.image.ClusterImage;

/// Tells a cluster that stops as a whole from a rolling restart. Its last controllers would wait in
/// vain for a new leader of the quorum.
public final class ClusterStop {

  private ClusterStop() {}

  /// Whether the broker of every other controller is in its controlled shutdown, or fenced. A
  /// broker that leads nothing is fenced at once when it stops.
  ///
  /// Brokers that start are fenced, too. Their controllers then replace a leader that has not
  /// resigned by [LeaderEvidence].
  public static boolean hasReachedTheOthers(ClusterImage cluster, int nodeId) {
    List<Integer> others =
        cluster.controllers().keySet().stream().filter(id -> id != nodeId).toList();
    return !others.isEmpty()
        && others.stream()
            .map(cluster::broker)
            .allMatch(
                broker -> broker != null && (broker.inControlledShutdown() || broker.fenced()));
  }
}
