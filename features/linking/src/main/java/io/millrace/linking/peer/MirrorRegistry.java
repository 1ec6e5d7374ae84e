package io.millrace.linking.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.MirrorStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.SourceFacts;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.Notice;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.management.OperationContext;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// The source's knowledge of the clusters that link to it. Each sends heartbeats to one broker,
/// which keeps the last in memory.
public final class MirrorRegistry {
  /// By `LINK CLUSTER`, for mirrors that may demote this cluster.
  private static final MetadataTable<String, Registration> TABLE =
      MetadataTable.of(TableRegistry.MIRRORS, Codec.STRING, JsonCodecs.of(Registration.class));

  private static final int MAX_MIRRORS = 200;
  private static final long EXPIRY_MS = 600_000;

  /// An older heartbeat does not show that its sender still accepts writes.
  private static final long CURRENT_MS = 10_000;

  public record Heartbeat(
      Link link,
      ClusterIdentity sender,
      List<String> topicIds,
      @Nullable Long lag,
      @Nullable Long rpoMs) {
    String key() {
      return link.name() + " " + sender.qualifiedId();
    }
  }

  /// All fields concern the caller's topics.
  ///
  /// @param otherPrimaries those of the other mirrors that have taken the primary role
  /// @param rpoMs 0 unless the source mirrors the topics itself; -1 if unknown
  public record SourceView(
      List<String> otherMirrors, List<String> otherPrimaries, boolean hasOtherLease, long rpoMs) {
    static final SourceView NONE = new SourceView(List.of(), List.of(), false, 0);
  }

  public record Received(Heartbeat heartbeat, long ageMs) {}

  /// @param decisions of this cluster's links at the mirror's last heartbeat, by link name. A
  ///   failover of that mirror is later than these
  public record Registration(
      LinkSpec spec, ClusterIdentity mirror, Map<String, Integer> decisions) {}

  /// Needs no cluster ACL, and ignores the topics that the caller may not read.
  public static final Operation<Heartbeat, SourceView> HEARTBEAT =
      PeerOperations.peer("heartbeat", Heartbeat.class, new TypeReference<>() {}, null);

  public static final Operation<LinkQuery, List<Received>> RECEIVED =
      Operation.internal("links/broker/heartbeats", LinkQuery.class, new TypeReference<>() {});

  private record Timed(Heartbeat heartbeat, long nanos) {}

  private final LinkHost host;
  private final SequencedMap<String, Timed> latest = new LinkedHashMap<>();

  public MirrorRegistry(LinkHost host) {
    this.host = host;
  }

  /// Lets a source that has never switched record a failover of its own.
  public static List<Registration> registered(MetadataImage image, String link) {
    return TABLE.values(image).stream().filter(it -> it.spec.name().equals(link)).toList();
  }

  /// Whether this cluster has failed over with its own link since the sender was last a mirror. The
  /// order of the two failovers is then unknown.
  public static boolean isConcurrent(MetadataImage image, Notice notice, Link own) {
    return registered(image, notice.link().name()).stream()
        .filter(it -> it.mirror.isSameCluster(notice.sender().cluster()))
        .anyMatch(it ->
            new Ledger(image, own).hasFailoverAfter(it.decisions.getOrDefault(own.name(), 0)));
  }

  public CompletableFuture<SourceView> onHeartbeat(OperationContext context, Heartbeat request) {
    PeerOperations.validate(request.link, request.sender, request.topicIds);
    MetadataImage image = host.image();
    List<String> readable =
        request.topicIds.stream()
            .distinct()
            .filter(id ->
                image.topics().getTopic(Uuid.fromString(id)) instanceof TopicImage topic
                    && context.may(AclOperation.READ, ResourceType.TOPIC, topic.name()))
            .toList();
    if (readable.isEmpty()) {
      return completedFuture(SourceView.NONE);
    }
    // Without the filters, whose size the caller chooses.
    Link link =
        request
            .link
            .withSpec(LinkSpec.of(request.link.name(), "", List.of()))
            .withRemoteSupport(request.link.controlsRemote());
    latest.putLast(
        request.key(),
        new Timed(
            new Heartbeat(link, request.sender, readable, request.lag, request.rpoMs),
            host.nanos()));
    if (latest.size() > MAX_MIRRORS) {
      latest.pollFirstEntry();
    }
    host.rpoHistory().add(link.name(), request.sender.clusterId(), host.nowMs(), request.rpoMs);
    maybeRegister(context, request);
    Set<String> ids = Set.copyOf(readable);
    boolean hasOtherLease =
        Lease.all(image).stream()
            .anyMatch(lease ->
                !lease.includes(request.sender)
                    && readable.stream().anyMatch(id -> lease.covers(image, id)));
    return collect(new LinkQuery(null))
        .thenCombine(
            ownRpoMs(ids),
            (all, rpoMs) -> {
              List<Received> others =
                  all.stream()
                      .filter(it ->
                          it.heartbeat.link.controlsRemote()
                              && !it.heartbeat.sender.isSameCluster(request.sender)
                              && it.heartbeat.topicIds.stream().anyMatch(ids::contains))
                      .toList();
              return new SourceView(
                  clusters(others.stream()),
                  clusters(
                      others.stream()
                          .filter(it ->
                              it.ageMs < CURRENT_MS && it.heartbeat.link.state().claimsPrimary())),
                  hasOtherLease,
                  rpoMs);
            });
  }

  /// The next heartbeat repeats a failed update.
  private void maybeRegister(OperationContext context, Heartbeat request) {
    Map<String, Integer> decisions = new TreeMap<>();
    Link.all(host.image())
        .forEach(link -> decisions.put(link.name(), host.ledger(link).last().decision()));
    Put put =
        TABLE.put(
            host.image(),
            request.key(),
            new Registration(request.link.spec().withRemote(""), request.sender, decisions));
    if (put.changesRow()
        && request.link.controlsRemote()
        && !request.link.state().claimsPrimary()
        && context.may(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
        && host.broker().quorum().refusal(Capability.LINKS).isEmpty()) {
      host.update(LinkUpdate.of(put));
    }
  }

  private static List<String> clusters(Stream<Received> received) {
    return received
        .map(it -> it.heartbeat.sender.qualifiedId())
        .distinct()
        .sorted()
        .limit(SourceFacts.MAX_NAMES)
        .toList();
  }

  private CompletableFuture<Long> ownRpoMs(Set<String> topicIds) {
    MetadataImage image = host.image();
    List<Link> upstream =
        Link.all(image).stream()
            .filter(link ->
                !link.state().acceptsWrites()
                    && !link.state().hasYielded()
                    && link.topicIds(image).stream().anyMatch(topicIds::contains))
            .toList();
    return Requests.forAll(
            upstream,
            link ->
                host.brokers()
                    .partitions(link)
                    .thenApply(logs ->
                        Objects.requireNonNullElse(
                            MirrorLag.of(link.partitions(image), logs).rpoMs(), -1L)))
        .thenApply(values -> values.contains(-1L) ? -1 : values.stream().reduce(0L, Math::max));
  }

  /// The heartbeats that this broker has received.
  public List<Received> received(LinkQuery query) {
    latest.values().removeIf(it -> ageMs(it) > EXPIRY_MS);
    return latest.values().stream()
        .filter(it -> query.name() == null || query.name().equals(it.heartbeat.link.name()))
        .map(it -> new Received(it.heartbeat, ageMs(it)))
        .toList();
  }

  private long ageMs(Timed received) {
    return (host.nanos() - received.nanos) / 1_000_000;
  }

  public CompletableFuture<List<MirrorStatus>> mirrors(LinkQuery query) {
    return collect(query)
        .thenApply(all ->
            all.stream()
                .filter(it -> !it.heartbeat.link.state().acceptsWrites())
                .map(it ->
                    new MirrorStatus(
                        it.heartbeat.link.name(),
                        it.heartbeat.sender.clusterId(),
                        it.heartbeat.link.state(),
                        it.ageMs < CURRENT_MS ? it.heartbeat.lag : null,
                        it.heartbeat.rpoMs,
                        it.ageMs))
                .toList());
  }

  private CompletableFuture<Collection<Received>> collect(LinkQuery query) {
    return host.brokers()
        .collect(RECEIVED, query)
        .thenApply(report -> {
          Map<String, Received> newest = new TreeMap<>();
          report.brokers().values().stream()
              .flatMap(List::stream)
              .forEach(it ->
                  newest.merge(
                      it.heartbeat.key(),
                      it,
                      BinaryOperator.minBy(Comparator.comparingLong(Received::ageMs))));
          return newest.values();
        });
  }
}
