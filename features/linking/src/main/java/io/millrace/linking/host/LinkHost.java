package io.millrace.linking.host;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.Transitions;
import io.millrace.linking.ledger.Transitions.Transition;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Handovers;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.Handshake;
import io.millrace.linking.state.PeerOperations.Notice;
import io.millrace.linking.state.PeerOperations.NoticeResult;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.TopicGrowth;
import io.millrace.spi.management.Deadlines;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The environment of all links on one broker. Call it on its loop, where its futures also
/// complete.
public final class LinkHost {
  private final LocalBroker broker;
  private final LinkSettings settings;
  private final EventLoop loop;
  private final MetadataWriter writer;
  private final BrokerCalls brokers;
  private final RpoHistory rpoHistory = new RpoHistory();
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

  public RpoHistory rpoHistory() {
    return rpoHistory;
  }

  public BrokerCalls brokers() {
    return brokers;
  }

  public String clusterId() {
    return broker.quorum().clusterId();
  }

  public ClusterIdentity identity() {
    return Requests.identity(
        clusterId(), ClusterIncarnation.of(image), MetadataRestores.count(image));
  }

  public Ledger ledger(Link link) {
    return new Ledger(image, link);
  }

  /// @throws InvalidRequestException if the event is refused
  public Transition decide(Link link, LedgerEntry last, LinkEvent event, List<String> accepted) {
    return Transitions.decide(
            last,
            event,
            new Transitions.Inputs(link.name(), link.controlsRemote(), nowMs(), accepted))
        .orThrow();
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

  /// A topic's settings over this broker's defaults.
  public LogConfig logConfig(String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return LogConfig.of(broker.topicDefaults().get())
        .with(image.configs().configMapForResource(resource));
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

  /// The first remote that leads to this other cluster.
  public CompletableFuture<RemoteCluster> findRemote(ClusterIdentity cluster) {
    CompletableFuture<RemoteCluster> found = new CompletableFuture<>();
    Requests.forAll(
            remotes.values(),
            remote ->
                remote
                    .metadata(Requests.clusterId(), null)
                    .thenAccept(metadata -> {
                      if (cluster.isSameCluster(metadata.identity())
                          && !identity().isSameCluster(metadata.identity())) {
                        found.complete(remote);
                      }
                    }))
        .whenComplete((_, failure) ->
            found.completeExceptionally(
                new InvalidConfigurationException(
                    "Cluster "
                        + clusterId()
                        + " has no remote that leads to cluster "
                        + cluster.qualifiedId()
                        + ". Set link.remote.NAME.bootstrap.servers on its brokers."
                        + (failure == null ? "" : " " + Requests.reason(failure)))));
    return found;
  }

  /// Fails unless the remote cluster has the history that the ledger names.
  public CompletableFuture<RemoteMetadata> metadata(Link link) {
    ClusterIdentity expected = ledger(link).last().remote();
    return resolve(link, expected).thenCompose(remote -> remote.metadata(expected));
  }

  /// Without incarnations, this is the only sign that a source has returned empty.
  public boolean sharesNoTopic(Link link, RemoteMetadata remote) {
    Collection<LinkedTopic> topics = link.topics(image).values();
    return !topics.isEmpty()
        && topics.stream().noneMatch(topic -> remote.topics().containsKey(topic.topicId()));
  }

  /// The current identity of the cluster that has the link's remote cluster id.
  public CompletableFuture<ClusterIdentity> identifyRemote(Link link) {
    var any = ClusterIdentity.of(link.remoteClusterId());
    return resolve(link, ledger(link).last().remote())
        .exceptionallyCompose(_ -> resolve(link, any))
        .thenCompose(remote -> probe(remote, any));
  }

  /// Uses a new connection, because the link closes the shared ones whenever it finds another
  /// cluster.
  ///
  /// @param expected null for any
  public CompletableFuture<ClusterIdentity> probe(
      RemoteCluster remote, @Nullable ClusterIdentity expected) {
    RemoteCluster client = remote.duplicate();
    return client
        .metadata(Requests.clusterId(), expected)
        .whenComplete((_, _) -> client.close())
        .thenApply(RemoteMetadata::identity);
  }

  /// A link has no remote if the other cluster created it, and this one has never mirrored.
  private CompletableFuture<RemoteCluster> resolve(Link link, ClusterIdentity cluster) {
    return link.spec().remote().isEmpty()
        ? findRemote(cluster)
        : completedFuture(link).thenApply(this::remote);
  }

  /// Calls an operation in the link's remote cluster, after checking its identity.
  public <Q, R> CompletableFuture<R> callRemote(Link link, Operation<Q, R> operation, Q request) {
    return call(link, ledger(link).last().remote(), operation, _ -> request);
  }

  private <Q, R> CompletableFuture<R> call(
      Link link,
      ClusterIdentity expected,
      Operation<Q, R> operation,
      Function<ClusterIdentity, Q> request) {
    return resolve(link, expected)
        .thenCompose(remote ->
            remote
                .metadata(Requests.clusterId(), expected)
                .thenCompose(found -> remote.call(operation, request.apply(found.identity()))));
  }

  /// Tells the remote cluster that the link has the state of this entry.
  public CompletableFuture<NoticeResult> notifyRemote(
      Link link, LedgerEntry entry, boolean dryRun) {
    List<String> ids =
        Stream.concat(link.topicIds(image).stream(), new Handovers(image).topicIds(link))
            .distinct()
            .toList();
    return call(
        link,
        entry.remote(),
        PeerOperations.NOTIFY,
        receiver ->
            new Notice(
                link.at(entry),
                clusterId(),
                ids,
                dryRun,
                receiver.keepsLedger() ? Claim.of(identity(), entry) : null));
  }

  public CompletableFuture<PeerInfo> handshake(Link link) {
    return handshake(link, ledger(link).last().remote());
  }

  public CompletableFuture<PeerInfo> handshake(Link link, ClusterIdentity cluster) {
    return call(
            link,
            cluster,
            PeerOperations.HANDSHAKE,
            receiver ->
                new Handshake(
                    link.name(),
                    clusterId(),
                    !link.prefix().isEmpty(),
                    settings.tierStore(),
                    receiver.keepsLedger() ? identity().incarnation() : null))
        .thenApply(PeerInfo::requireSupportedRelease);
  }

  /// Empty if the work fails or takes too long.
  public <T> CompletableFuture<Optional<T>> within(
      int timeoutMs, Supplier<CompletableFuture<T>> work) {
    return Deadlines.run(loop, timeoutMs, work).handle((result, _) -> Optional.ofNullable(result));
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

  /// Must complete before a link adds partitions.
  public CompletableFuture<Void> prepareGrowth(List<TopicGrowth.Target> targets) {
    return targets.isEmpty() || !broker.growth().checkEnabled()
        ? completedFuture(null)
        : broker.growth().prepare(targets, true).whenCompleteAsync((_, _) -> {}, loop);
  }

  /// For work that blocks.
  public <T> CompletableFuture<T> onWorker(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, broker.world().workers())
        .whenCompleteAsync((_, _) -> {}, loop);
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
