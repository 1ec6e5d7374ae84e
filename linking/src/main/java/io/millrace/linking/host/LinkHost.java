package io.millrace.linking.host;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Handovers;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.Handshake;
import io.millrace.linking.state.PeerOperations.Notice;
import io.millrace.linking.state.PeerOperations.NoticeResult;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.runtime.EventLoop;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;

/// The environment of all links on one broker. Call it on its loop, where its futures also
/// complete.
public final class LinkHost {
  private final LocalBroker broker;
  private final LinkSettings settings;
  private final EventLoop loop;
  private final MetadataWriter writer;
  private final BrokerCalls brokers;
  private final Map<String, RemoteCluster> remotes = new TreeMap<>();
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile boolean closed;

  public LinkHost(LocalBroker broker, LinkSettings settings, EventLoop loop) {
    this.broker = broker;
    this.settings = settings;
    this.loop = loop;
    this.writer = new MetadataWriter(broker.quorum().controllerChannel(), loop, this::image);
    this.brokers = new BrokerCalls(broker, loop, this::image);
    settings
        .remotes()
        .forEach(
            remote -> remotes.put(remote.name(), new RemoteCluster(broker.world(), loop, remote)));
  }

  public LocalBroker broker() {
    return broker;
  }

  public LinkSettings settings() {
    return settings;
  }

  public EventLoop loop() {
    return loop;
  }

  public BrokerCalls brokers() {
    return brokers;
  }

  public String clusterId() {
    return broker.quorum().clusterId();
  }

  public long nowMs() {
    return broker.world().clock().wallMs();
  }

  public long nanos() {
    return broker.world().clock().nanos();
  }

  public int random(int bound) {
    return Math.floorMod(broker.world().entropy().uuid().getLeastSignificantBits(), bound);
  }

  /// The latest image that this broker's partitions have applied. Any thread.
  public MetadataImage image() {
    return image;
  }

  /// Any thread.
  public void onImage(MetadataImage next) {
    image = next;
  }

  public Collection<RemoteCluster> remotes() {
    return remotes.values();
  }

  /// @throws InvalidConfigurationException if this broker has no such remote
  public RemoteCluster remote(String name) {
    if (remotes.get(name) instanceof RemoteCluster remote) {
      return remote;
    }
    throw new InvalidConfigurationException(
        "Broker "
            + broker.nodeId()
            + " has no remote "
            + RequestParser.quote(name)
            + ". Set link.remote.NAME.bootstrap.servers on every broker. Configured remotes: "
            + remotes.keySet());
  }

  public RemoteCluster remote(Link link) {
    return remote(link.spec().remote());
  }

  /// The first remote that responds with this cluster id.
  public CompletableFuture<RemoteCluster> findRemote(String clusterId) {
    CompletableFuture<RemoteCluster> found = new CompletableFuture<>();
    Requests.forAll(
            remotes.values(),
            remote ->
                remote
                    .metadata(Requests.clusterId(), null)
                    .thenAccept(metadata -> {
                      if (metadata.clusterId().equals(clusterId)) {
                        found.complete(remote);
                      }
                    }))
        .whenComplete((_, failure) ->
            found.completeExceptionally(
                new InvalidConfigurationException(
                    "Cluster "
                        + clusterId()
                        + " has no remote that leads to cluster "
                        + clusterId
                        + ". Set link.remote.NAME.bootstrap.servers on its brokers."
                        + (failure == null ? "" : " " + Requests.reason(failure)))));
    return found;
  }

  public CompletableFuture<RemoteMetadata> metadata(Link link) {
    return completedFuture(link).thenCompose(_ -> remote(link).metadata(link.remoteClusterId()));
  }

  /// Calls an operation in the link's remote cluster, after checking its cluster id.
  public <Q, R> CompletableFuture<R> callRemote(Link link, Operation<Q, R> operation, Q request) {
    if (link.spec().remote().isEmpty()) {
      // The other cluster created this link, and this one has never mirrored.
      return findRemote(link.remoteClusterId())
          .thenCompose(remote -> remote.call(operation, request));
    }
    return completedFuture(link)
        .thenCompose(_ -> remote(link).metadata(Requests.clusterId(), link.remoteClusterId()))
        .thenCompose(_ -> remote(link).call(operation, request));
  }

  /// Tells the remote cluster the state of this link.
  public CompletableFuture<NoticeResult> notifyRemote(Link link, boolean dryRun) {
    List<String> ids =
        Stream.concat(
                link.topics(image).values().stream().map(topic -> topic.topicId().toString()),
                new Handovers(image).topicIds(link))
            .distinct()
            .toList();
    return callRemote(link, PeerOperations.NOTIFY, new Notice(link, clusterId(), ids, dryRun));
  }

  public CompletableFuture<PeerInfo> handshake(Link link) {
    return remote(link)
        .call(
            PeerOperations.HANDSHAKE,
            new Handshake(
                link.name(), clusterId(), !link.prefix().isEmpty(), settings.tierStore()));
  }

  /// Like [#handshake], but also for a source without links, such as after its rollback.
  public CompletableFuture<PeerInfo> sourceInfo(Link link) {
    return link.remoteSupportsLinks()
        ? completedFuture(link)
            .thenCompose(this::handshake)
            .exceptionallyCompose(failure ->
                Requests.isUnknownOperation(failure)
                    ? completedFuture(PeerInfo.NO_LINKS)
                    : CompletableFuture.failedFuture(failure))
        : completedFuture(PeerInfo.NO_LINKS);
  }

  /// Sends a Kafka request to this broker.
  public CompletableFuture<ApiMessage> local(ApiMessage request) {
    return broker.apis().apply(request).whenCompleteAsync((_, _) -> {}, loop);
  }

  /// Completes when [#image] has the change.
  public CompletableFuture<Void> update(LinkUpdate update) {
    return writer.write(update);
  }

  /// Applies independent updates, each only while the link is unchanged.
  public CompletableFuture<?> update(Link link, List<LinkUpdate> updates) {
    LinkUpdate unchanged = LinkUpdate.of(link.replace(image, link));
    return Requests.forAll(
        updates, update -> writer.write(LinkUpdate.merge(List.of(unchanged, update))));
  }

  /// Runs a step on the loop, unless the broker has stopped by then.
  public void after(long delayMs, Runnable step) {
    loop.schedule(
        delayMs * 1_000_000L,
        () -> {
          if (!closed) {
            step.run();
          }
        });
  }

  public boolean isClosed() {
    return closed;
  }

  public void close() {
    closed = true;
    brokers.close();
    remotes.values().forEach(RemoteCluster::close);
  }
}
