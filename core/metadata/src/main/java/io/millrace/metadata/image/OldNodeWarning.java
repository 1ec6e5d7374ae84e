package io.millrace.metadata.image;

import io.millrace.metadata.config.Capability;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.ControllerRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Reports running nodes whose release is too old to share a cluster with this one.
///
/// Registrations outlast their processes. So only unfenced brokers and the active controller count,
/// and only once the quorum has had time to fence the brokers that have stopped.
public final class OldNodeWarning implements ImageListener {
  static final Duration DELAY = Duration.ofSeconds(30);

  private final EventLoop loop;
  private final Consumer<String> report;
  private MetadataImage image = MetadataImage.EMPTY;
  private int leaderId = -1;
  private Set<Integer> oldNodes = Set.of();
  private @Nullable Timer timer;

  /// @param loop the one that calls the listeners
  public OldNodeWarning(EventLoop loop) {
    this(loop, LoggerFactory.getLogger(OldNodeWarning.class)::error);
  }

  OldNodeWarning(EventLoop loop, Consumer<String> report) {
    this.loop = loop;
    this.report = report;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    this.image = image;
    if (delta.clusterDelta() != null) {
      check();
    }
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    this.leaderId = leaderId;
    check();
  }

  private void check() {
    Set<Integer> found = leaderId < 0 ? Set.of() : findOldNodes();
    if (found.equals(oldNodes)) {
      return;
    }
    oldNodes = found;
    if (timer != null) {
      timer.cancel();
    }
    timer = found.isEmpty() ? null : loop.schedule(DELAY.toNanos(), () -> report(found));
  }

  private Set<Integer> findOldNodes() {
    Set<Integer> found = new TreeSet<>();
    for (BrokerRegistration broker : image.cluster().brokers().values()) {
      if (!broker.fenced() && Capability.isTooOld(broker.supportedFeatures().keySet())) {
        found.add(broker.id());
      }
    }
    if (image.cluster().controllers().get(leaderId) instanceof ControllerRegistration leader
        && Capability.isTooOld(leader.supportedFeatures().keySet())) {
      found.add(leaderId);
    }
    return found;
  }

  private void report(Set<Integer> nodes) {
    report.accept(
        "Nodes %s run a release before %s, which is too old for this node. Upgrade all nodes to %2$s first, or stop the cluster and upgrade them together. See docs/reference/compatibility.md."
            .formatted(nodes, Capability.OLDEST_PEER.firstRelease()));
  }
}
