package io.millrace.linking;

import io.millrace.admin.link.LinkGap;
import io.millrace.linking.atomicity.MirrorLeaders;
import io.millrace.linking.coordinator.LinkCoordinator;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.host.LinkSettings;
import io.millrace.linking.host.LocalBroker;
import io.millrace.linking.lease.LeaseRenewer;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.mirror.LinkMirror;
import io.millrace.linking.mirror.SwitchRecorder;
import io.millrace.linking.owner.ClientFence;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteSettings;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.BrokerStatus;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PartitionChanges;
import io.millrace.linking.sync.MirrorCompaction;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A broker's part in all cluster links. It does no work in a cluster that has no linked topic.
public final class Links {
  private static final Logger LOG = LoggerFactory.getLogger(Links.class);
  private static final int TICK_MS = 500;

  private final LinkHost host;
  private final LinkCoordinator coordinator;
  private final SideTopicSaver tails;
  private final LeaseRenewer leases;
  private final MirrorCompaction compaction;
  private final SwitchRecorder switches;
  private final ClientFence fence;
  private final LinkMetrics metrics = new LinkMetrics();
  private final AtomicBoolean updateRequested = new AtomicBoolean();
  private Map<String, LinkMirror> mirrors = new TreeMap<>();
  private boolean ticking;

  // As of the last update.
  private @Nullable TopicTable table;
  private List<Link> links = List.of();
  private Map<String, List<Partition>> hosted = Map.of();
  private final Map<String, List<Partition>> led = new TreeMap<>();

  /// @param sharedLoop used instead of a thread if no remote is configured
  public Links(LocalBroker broker, LinkSettings settings, EventLoop sharedLoop) {
    host =
        new LinkHost(
            broker,
            settings,
            settings.remotes().isEmpty() ? sharedLoop : broker.world().dedicatedLoop("links"));
    coordinator = new LinkCoordinator(host);
    tails = new SideTopicSaver(host);
    leases = new LeaseRenewer(host);
    compaction = new MirrorCompaction(host);
    switches = new SwitchRecorder(host);
    fence = new ClientFence(host);
  }

  public void register(OperationRegistry registry) {
    new LinkApi(host, registry)
        .register(
            name ->
                new BrokerStatus(
                    mirrors.get(name) instanceof LinkMirror mirror ? mirror.status() : List.of(),
                    coordinator.progress(name),
                    leases.isMissing(name)),
            known ->
                mirrors.get(known.name()) instanceof LinkMirror mirror
                    ? mirror.changes(known)
                    : PartitionChanges.Delta.of(List.of()),
            new MirrorLeaders(host, tails),
            coordinator);
  }

  /// Applies the credentials in the broker's current settings. Any thread.
  public void onSettings(AbstractConfig broker) {
    for (RemoteCluster remote : host.remotes()) {
      remote
          .rotate(RemoteSettings.properties(broker))
          .whenComplete((_, failure) -> {
            if (failure != null) {
              LOG.error(
                  "The remote {} keeps its former credentials: {}",
                  remote.name(),
                  Requests.reason(failure));
            }
          });
    }
  }

  public MetricSource metrics() {
    return metrics;
  }

  /// On the metadata loop.
  public void onImage(MetadataDelta delta, MetadataImage image) {
    host.onImage(image);
    boolean relevant =
        delta.topicsDelta() != null
            || delta.clusterDelta() != null
            || TableRegistry.LINKS.isChanged(delta)
            || TableRegistry.ORPHANS.isChanged(delta)
            || TableRegistry.LEASED.isChanged(delta)
            || TableRegistry.TOPICS.isChanged(delta);
    if (relevant
        && (isInUse(image) || isInUse(delta.image()))
        && updateRequested.compareAndSet(false, true)) {
      host.loop().execute(this::update);
    }
  }

  private static boolean isInUse(MetadataImage image) {
    return !TableRegistry.LINKS.isEmpty(image)
        || !TableRegistry.LEASES.isEmpty(image)
        || !TableRegistry.TOPICS.isEmpty(image);
  }

  private void update() {
    updateRequested.set(false);
    if (host.isClosed()) {
      return;
    }
    MetadataImage image = host.image();
    table = host.broker().partitions().table();
    links = Link.all(image);
    hosted = hostedByLink(image);
    led.clear();
    hosted.forEach(
        (link, replicas) -> led.put(link, replicas.stream().filter(this::isLed).toList()));
    Map<String, LinkMirror> next = new TreeMap<>();
    for (Link link : links) {
      LinkMirror mirror =
          Objects.requireNonNullElseGet(
              mirrors.remove(link.name()), () -> new LinkMirror(host, link, tails));
      mirror.update(link, led.getOrDefault(link.name(), List.of()));

      next.put(link.name(), mirror);
    }
    mirrors.values().forEach(LinkMirror::close);
    mirrors = next;
    host.brokers().retain(next.keySet());
    fence.onUpdate(links);
    runPeriodicWork();
  }

  private void runPeriodicWork() {
    links.forEach(link -> compaction.maybeCheck(link, hosted.getOrDefault(link.name(), List.of())));
    coordinator.update(links);
    leases.update();
    metrics.publish(mirrors.values().stream().map(this::metricsRow).toList());
    if (!ticking && isInUse(host.image())) {
      ticking = true;
      host.after(TICK_MS, this::onTick);
    }
  }

  private LinkMetrics.Row metricsRow(LinkMirror mirror) {
    Link link = mirror.link();
    return coordinator.progress(link.name()) instanceof LinkProgress progress
        ? new LinkMetrics.Row(
            mirror,
            progress.problems().size(),
            progress.cutDelayMs(),
            Math.max(0, progress.sourceRpoMs()),
            () -> LinkGap.unacknowledgedOffsets(new Gaps(host.image(), link).all()))
        : new LinkMetrics.Row(mirror, 0, 0, 0, () -> 0);
  }

  private boolean isLed(Partition partition) {
    return host.broker().partitions().isElected(partition.topicPartition());
  }

  private Map<String, List<Partition>> hostedByLink(MetadataImage image) {
    Partitions partitions = host.broker().partitions();
    Map<String, List<Partition>> byLink = new TreeMap<>();
    for (HostedTopic topic : partitions.table().topics()) {
      if (LinkedTopic.of(image, topic.name()) instanceof LinkedTopic linked) {
        for (int index = 0; index < topic.bound(); index++) {
          if (topic.partition(index) instanceof Partition partition) {
            byLink.computeIfAbsent(linked.link(), _ -> new ArrayList<>()).add(partition);
          }
        }
      }
    }
    return byLink;
  }

  private void onTick() {
    ticking = false;
    if (updateRequested.get() || table != host.broker().partitions().table()) {
      update();
    } else {
      mirrors.values().forEach(LinkMirror::onTick);
      runPeriodicWork();
    }
    led.values().forEach(partitions -> partitions.forEach(tails::resume));
    switches.onTick(led.values().stream().flatMap(List::stream));
    fence.onTick(links);
  }

  /// Any thread.
  public void close() {
    host.loop()
        .execute(() -> {
          mirrors.values().forEach(LinkMirror::close);
          coordinator.close();
          host.close();
        });
  }
}
