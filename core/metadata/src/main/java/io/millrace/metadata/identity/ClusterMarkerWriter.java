package io.millrace.metadata.identity;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Updates the [ClusterMarker] of every directory shortly after the metadata has changed. The delay
/// keeps its syncs out of a failover. Scheduled on the loop `metadata`, written on a worker.
public final class ClusterMarkerWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMarkerWriter.class);
  private static final long DELAY_NANOS = 200_000_000;

  private final World world;
  private final EventLoop loop;
  private final List<Path> directories;
  private final NodeHistory history;
  private final Supplier<CommitPoint> commit;
  private boolean scheduled;
  private volatile boolean started;
  private volatile boolean dirty;
  private volatile boolean closed;
  private volatile long nextProducerId;
  private volatile int restores;

  /// Logged once each. Guarded by this object's monitor.
  private final Set<Path> failing = new LinkedHashSet<>();

  /// @param commit [CommitPoint#NONE] until the metadata log has caught up
  public ClusterMarkerWriter(
      World world,
      EventLoop loop,
      Collection<Path> directories,
      NodeHistory history,
      Supplier<CommitPoint> commit) {
    this.world = world;
    this.loop = loop;
    this.directories = List.copyOf(directories);
    this.history = history;
    this.commit = commit;
  }

  /// Call once the old markers are no longer needed as evidence of a restore. Any thread.
  public void start() {
    started = true;
    loop.execute(() -> maybeSchedule(0));
  }

  public void onImage(MetadataDelta delta, MetadataImage image) {
    if (hasChanges(delta)) {
      nextProducerId = image.producerIds().nextProducerId();
      restores = MetadataRestores.count(image);
      dirty = true;
      maybeSchedule(DELAY_NANOS);
    }
  }

  /// An idle cluster commits only no-op records.
  private static boolean hasChanges(MetadataDelta delta) {
    return delta.topicsDelta() != null
        || delta.clusterDelta() != null
        || delta.configsDelta() != null
        || delta.producerIdsDelta() != null
        || delta.featuresDelta() != null
        || delta.aclsDelta() != null
        || delta.scramDelta() != null
        || delta.clientQuotasDelta() != null
        || delta.delegationTokenDelta() != null;
  }

  private void maybeSchedule(long delayNanos) {
    if (started && dirty && !scheduled && !closed) {
      scheduled = true;
      loop.schedule(delayNanos, () -> world.workers().execute(this::writeAndContinue));
    }
  }

  private void writeAndContinue() {
    write();
    loop.execute(() -> {
      scheduled = false;
      maybeSchedule(DELAY_NANOS);
    });
  }

  private synchronized void write() {
    if (!started || !dirty || closed || commit.get().offset() == 0) {
      return;
    }
    dirty = false;
    var marker = new ClusterMarker(history.incarnation(), commit.get(), nextProducerId, restores);
    for (Path directory : directories) {
      try {
        marker.write(world.disk(), directory);
        failing.remove(directory);
      } catch (IOException e) {
        // The previous marker remains true. The logs report a failed or full disk.
        if (failing.add(directory)) {
          LOG.info("The cluster marker in {} was not updated: {}", directory, e.getMessage());
        }
      }
    }
  }

  /// Writes a pending update. Blocks.
  public synchronized void close() {
    write();
    closed = true;
  }
}
