package io.millrace.server.api;

import io.millrace.metadata.image.ImageListener;
import io.millrace.spi.CommitFence;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.KRaftVersion;

/// The cluster as clients are shown it. An image arrives here only when the other parts of the node
/// have applied it, so that no client is sent to a partition that this node does not serve yet.
public final class ClientClusterView implements ClusterView, ImageListener {

  private volatile CommitFence[] commitFences = {};
  private final String clusterId;
  private final KRaftMetadataCache cache;
  private final TreeMap<Long, List<Runnable>> waiting = new TreeMap<>();
  private volatile Runnable onTopicChange = () -> {};
  private volatile int quorumLeader = -1;

  public ClientClusterView(String clusterId, int nodeId, Supplier<KRaftVersion> kraftVersion) {
    this.clusterId = clusterId;
    this.cache = new KRaftMetadataCache(nodeId, kraftVersion);
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    cache.setImage(image);
    arrived(image.highestOffsetAndEpoch().offset()).forEach(Runnable::run);
    if (delta.topicsDelta() != null) {
      onTopicChange.run();
    }
  }

  /// Sets the step that runs after each image that changes a topic or partition.
  public void onTopicChange(Runnable step) {
    onTopicChange = step;
  }

  /// Runs `then` once everything in the metadata log up to `offset`, inclusive, shows here: at
  /// once, or on the `metadata` loop. Any thread; `then` must not wait.
  public void whenPublished(long offset, Runnable then) {
    if (!await(offset, then)) {
      then.run();
    }
  }

  private synchronized boolean await(long offset, Runnable then) {
    if (image().highestOffsetAndEpoch().offset() >= offset) {
      return false;
    }
    waiting.computeIfAbsent(offset, _ -> new ArrayList<>()).add(then);
    return true;
  }

  private synchronized List<Runnable> arrived(long offset) {
    List<Runnable> ready = new ArrayList<>();
    var upTo = waiting.headMap(offset, true);
    upTo.values().forEach(ready::addAll);
    upTo.clear();
    return ready;
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    quorumLeader = leaderId;
  }

  @Override
  public String clusterId() {
    return clusterId;
  }

  @Override
  public MetadataImage image() {
    return cache.getImage();
  }

  @Override
  public KRaftMetadataCache cache() {
    return cache;
  }

  @Override
  public int quorumLeader() {
    return quorumLeader;
  }

  /// Called while the broker is assembled.
  public void addCommitFence(CommitFence fence) {
    commitFences =
        Stream.concat(Stream.of(commitFences), Stream.of(fence)).toArray(CommitFence[]::new);
  }

  @Override
  public boolean hasActiveCommitFence() {
    for (CommitFence fence : commitFences) {
      if (fence.isActive(image())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean fencesCommits(String topic) {
    for (CommitFence fence : commitFences) {
      if (fence.fences(image(), topic)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean hasMoved(String group, String topic) {
    for (CommitFence fence : commitFences) {
      if (fence.hasMoved(image(), group, topic)) {
        return true;
      }
    }
    return false;
  }
}
