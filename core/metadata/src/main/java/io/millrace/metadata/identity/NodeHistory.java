package io.millrace.metadata.identity;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [ClusterMarker]s that a start found, and the node's cluster incarnation. As the first image
/// listener it keeps the metadata of another incarnation from all others. Any thread.
public final class NodeHistory {
  private static final Logger LOG = LoggerFactory.getLogger(NodeHistory.class);
  private static final Pattern PARTITION = Pattern.compile("(?!__cluster_metadata-0$).+-\\d+");

  private final Map<Path, ClusterMarker> markers = new LinkedHashMap<>();
  private boolean used;

  /// Of the last image; -1 before the first.
  private long generation = -1;

  private volatile Uuid incarnation = Uuid.ZERO_UUID;

  private NodeHistory() {}

  /// Blocks.
  ///
  /// @throws IOException if the directories belong to different incarnations
  public static NodeHistory read(Disk disk, Collection<Path> directories) throws IOException {
    var history = new NodeHistory();
    directories.forEach(directory -> history.scan(disk, directory));
    Path first = null;
    for (var entry : history.markers.entrySet()) {
      Uuid id = entry.getValue().incarnation();
      if (ClusterIncarnation.differ(history.incarnation, id)) {
        throw new IOException(
            first
                + " belongs to cluster incarnation "
                + history.incarnation
                + " and "
                + entry.getKey()
                + " to incarnation "
                + id
                + ". These are different clusters with the same cluster id. Mount the right disk,"
                + " or remove the wrong directory from log.dirs.");
      }
      if (ClusterIncarnation.isKnown(id)) {
        history.incarnation = id;
        first = entry.getKey();
      }
    }
    return history;
  }

  private void scan(Disk disk, Path directory) {
    try {
      if (disk.exists(directory.resolve(ClusterMarker.NAME))) {
        used = true;
        markers.put(directory, ClusterMarker.read(disk, directory));
      } else {
        used |= disk.list(directory).stream().anyMatch(PARTITION.asMatchPredicate());
      }
    } catch (IOException e) {
      LOG.warn("The cluster incarnation of {} cannot be verified: {}", directory, e.getMessage());
    }
  }

  public Uuid incarnation() {
    return incarnation;
  }

  /// Whether this node has been part of a cluster, even if its metadata log is empty now.
  public boolean hasJoined() {
    return used || ClusterIncarnation.isKnown(incarnation);
  }

  public List<CommitPoint> commits() {
    return markers.values().stream().map(ClusterMarker::commit).toList();
  }

  /// The cluster had issued the producer ids below this one.
  public long nextProducerId() {
    return markers.values().stream().mapToLong(ClusterMarker::nextProducerId).max().orElse(0);
  }

  /// The number of [MetadataRestores] that this node has handled; empty for a new node.
  public OptionalInt restores() {
    return markers.values().stream()
        .filter(marker -> marker.commit().offset() > 0)
        .mapToInt(ClusterMarker::restores)
        .max();
  }

  /// @throws IdentityException if the image is of another incarnation, or the quorum was recovered
  public void onImage(MetadataImage image) {
    // A running broker would take the topics that the recovery lacks for deleted ones.
    if (generation >= 0 && generation != QuorumGeneration.of(image.offset())) {
      throw IdentityException.quorumRecovered();
    }
    generation = QuorumGeneration.of(image.offset());
    Uuid current = ClusterIncarnation.of(image);
    if (ClusterIncarnation.differ(incarnation, current)) {
      throw IdentityException.otherIncarnation(incarnation, current);
    }
    if (ClusterIncarnation.isKnown(current) && !current.equals(incarnation)) {
      LOG.info("This node joins cluster incarnation {}", current);
      incarnation = current;
    }
  }
}
