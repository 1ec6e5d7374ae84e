package io.millrace.server.api;

import io.millrace.metadata.config.QueueSettings;
import io.millrace.network.request.Request;
import java.util.SplittableRandom;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.FinalizedFeatures;
import org.apache.kafka.server.common.MetadataVersion;

/// The cluster as this node may speak of it: the latest image that all rooms below have taken in.
/// Any thread.
public interface ClusterView {

  String clusterId();

  MetadataImage image();

  /// Whether a feature may fence the commits of any topic.
  boolean hasActiveCommitFence();

  boolean fencesCommits(String topic);

  /// See [io.millrace.spi.CommitFence#hasMoved].
  boolean hasMoved(String group, String topic);

  /// The image behind Kafka's queries.
  KRaftMetadataCache cache();

  /// The node that leads the quorum as far as known here, -1 for none.
  int quorumLeader();

  /// What the cluster has finalized; the least that there can be while nothing is known of it yet,
  /// as peers ask before the first election.
  default FinalizedFeatures features() {
    return image().features().metadataVersion().isPresent()
        ? cache().features()
        : FinalizedFeatures.fromMetadataVersion(MetadataVersion.MINIMUM_VERSION);
  }

  /// The broker that a response names as the controller, or -1 if all are fenced. As in Kafka, it
  /// is a random one, so that a client that cannot reach it gets another with its next attempt.
  default int someBroker(Request request) {
    int[] alive =
        image().cluster().brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .mapToInt(broker -> broker.id())
            .sorted()
            .toArray();
    var random = new SplittableRandom(request.receivedMs() + request.header().correlationId());
    return alive.length == 0 ? -1 : alive[random.nextInt(alive.length)];
  }

  /// @throws UnsupportedVersionException if the cluster's `share.version` is 0
  default void requireShareGroups() {
    QueueSettings.requireShareGroups(image());
  }
}
