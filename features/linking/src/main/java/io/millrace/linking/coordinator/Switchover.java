package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.link.SwitchOffsets;
import io.millrace.admin.link.SwitchOffsets.PartitionEnd;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.atomicity.CutFailover;
import io.millrace.linking.atomicity.CutStore;
import io.millrace.linking.atomicity.CutTracker;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.LeaseCoordinator;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.owner.ClientFence;
import io.millrace.linking.peer.MeshPeers;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.LeaderEpochSteps;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.NoticeResult;
import io.millrace.linking.state.PeerOperations.PeerTopic;
import io.millrace.linking.sync.GroupSync;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.spi.TopicGrowth;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps that change the primary cluster. Each one stores the link's next state, or notes the
/// condition that it is waiting for.
final class Switchover {
  private static final Logger LOG = LoggerFactory.getLogger(Switchover.class);

  /// How long a source that cannot be fenced must have had no writes.
  private static final long QUIET_NANOS = 5_000_000_000L;

  private final LinkHost host;
  private final Link link;
  private final GroupSync groups;
  private final LeaseCoordinator lease;
  private final @Nullable CutFailover cut;
  private Map<TopicIdPartition, Long> lastEnds = Map.of();
  private long quietSinceNanos;
  private @Nullable String waitingFor;

  Switchover(LinkHost host, Link link, GroupSync groups, @Nullable CutTracker tracker) {
    this.host = host;
    this.link = link;
    this.groups = groups;
    this.lease = new LeaseCoordinator(host, link);
    this.cut =
        tracker == null
            ? null
            : new CutFailover(host, link, tracker, offsets -> groups.commit(link, offsets));
  }

  @Nullable String waitingFor() {
    return waitingFor;
  }

  /// PROMOTING and REVERSING.
  CompletableFuture<?> switchOver(RemoteMetadata source) {
    List<TopicIdPartition> partitions = link.partitions(host.image());
    return link.controlsRemote() ? fence(source, partitions) : awaitQuiet(source, partitions);
  }

  private CompletableFuture<?> fence(RemoteMetadata source, List<TopicIdPartition> partitions) {
    return host.notifyRemote(link, last(), false)
        .thenCompose(result -> {
          if (result.waitingFor() instanceof String condition) {
            return waitFor(condition);
          }
          Map<TopicIdPartition, Long> ends = new LinkedHashMap<>();
          for (TopicIdPartition id : partitions) {
            if (!(result.topics().get(id.topicId().toString()) instanceof PeerTopic topic)) {
              return waitFor("the source to report " + id.topic());
            }
            ends.put(
                id,
                id.partition() < topic.partitions() ? topic.endOffsets().get(id.partition()) : 0);
          }
          boolean hasAll =
              result.topics().values().stream().mapToInt(PeerTopic::partitions).sum()
                  <= ends.size();
          return hasAll ? finish(source, ends) : waitFor("the source's new partitions");
        });
  }

  private CompletableFuture<?> awaitQuiet(
      RemoteMetadata source, List<TopicIdPartition> partitions) {
    RemoteCluster remote = host.remote(link);
    return remote
        .listOffsets(
            source, partitions, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED)
        .thenCompose(stable ->
            remote
                .listOffsets(
                    source,
                    partitions,
                    ListOffsetsRequest.LATEST_TIMESTAMP,
                    IsolationLevel.READ_UNCOMMITTED)
                .thenCompose(ends -> {
                  if (!ends.equals(lastEnds)) {
                    lastEnds = ends;
                    quietSinceNanos = host.nanos();
                  }
                  if (host.nanos() - quietSinceNanos < QUIET_NANOS) {
                    return waitFor("5 s without writes at the source; stop its producers");
                  }
                  for (TopicIdPartition id : partitions) {
                    if (!Objects.equals(ends.get(id), stable.get(id))) {
                      return waitFor(
                          "the open transaction at offset "
                              + stable.get(id)
                              + " of "
                              + id.topicPartition()
                              + "; if it hangs, abort it at the source with kafka-transactions.sh");
                    }
                  }
                  return finish(source, ends);
                }));
  }

  private CompletableFuture<Void> finish(RemoteMetadata source, Map<TopicIdPartition, Long> ends) {
    return host.brokers()
        .partitions(link)
        .thenCompose(logs -> {
          for (var end : ends.entrySet()) {
            TopicPartition id = end.getKey().topicPartition();
            if (!(logs.get(id) instanceof LinkedPartitionStatus log)
                || log.endOffset() != end.getValue()
                || (!log.verified() && log.endOffset() > 0)) {
              return waitFor(id + " to reach offset " + end.getValue());
            }
          }
          return groups
              .syncLast(link, source)
              .thenCombine(groups.syncShareGroups(link, source, true), (complete, _) -> complete)
              .thenCompose(complete ->
                  complete ? completeIfAccepted(source, logs) : waitFor("the last group offsets"));
        });
  }

  private CompletableFuture<Void> completeIfAccepted(
      RemoteMetadata source, Map<TopicPartition, LinkedPartitionStatus> logs) {
    return new SwitchRisks(host, link)
        .review(source)
        .thenCompose(review -> {
          List<Risk> open = review.unaccepted(last().accepted());
          return open.isEmpty()
              ? completePromotion(logs)
              : waitFor(
                  "consent to a new risk, "
                      + open.getFirst().describe()
                      + " Repeat the command with --accept "
                      + String.join(",", review.requiredConsent())
                      + ", or cancel with resume");
        });
  }

  CompletableFuture<?> timeOut() {
    LedgerEntry next = host.decide(link, last(), new LinkEvent.TimedOut(), List.of()).next();
    LOG.warn(
        "Link {} cancels its switch, which has timed out waiting for {}", link.name(), waitingFor);
    return host.update(host.ledger(link).append(next));
  }

  /// CANCELLING.
  CompletableFuture<?> cancel() {
    waitingFor = "the source to accept writes again";
    return host.notifyRemote(link, last(), false).thenCompose(_ -> complete(last()));
  }

  /// FAILING_OVER.
  CompletableFuture<?> failOver() {
    return (link.isMesh() ? new MeshPeers(host, link).excludeOtherFailovers() : lease.takeOver())
        .thenCompose(condition ->
            condition.isPresent()
                ? completedFuture(condition)
                : Objects.requireNonNull(cut).advance())
        .thenCompose(condition ->
            condition.isPresent()
                ? waitFor(condition.get())
                : host.brokers().partitions(link).thenCompose(logs -> completePromotion(logs)));
  }

  /// FAILED_OVER.
  CompletableFuture<?> demoteRemote() {
    waitingFor = Objects.requireNonNullElse(waitingFor, "the former primary to become the mirror");
    // A later decision needs its own notice, so the completion is conditional on this entry.
    LedgerEntry announced = last();
    return host.notifyRemote(link, announced, false)
        .thenCompose(result ->
            result.waitingFor() instanceof String condition
                ? waitFor(condition)
                : cover(result).thenCompose(_ -> complete(announced)));
  }

  /// The former primary finds its divergence only in partitions that exist here with a higher
  /// epoch.
  CompletableFuture<?> cover(NoticeResult result) {
    List<TopicGrowth.Target> targets = new ArrayList<>();
    List<LinkUpdate> updates = new ArrayList<>();
    result
        .topics()
        .forEach((id, remote) -> {
          if (host.image().topics().getTopic(Uuid.fromString(id)) instanceof TopicImage topic) {
            if (topic.partitions().size() < remote.partitions()) {
              targets.add(new TopicGrowth.Target(topic.name(), remote.partitions()));
            }
            int lowest = LeaderEpochSteps.of(topic).getMin();
            if (lowest < remote.leaderEpoch() || topic.partitions().size() < remote.partitions()) {
              updates.add(
                  LinkUpdate.of(
                      TopicChange.atLeast(
                          topic, remote.partitions(), Math.max(lowest, remote.leaderEpoch()))));
            }
          }
        });
    return host.prepareGrowth(targets).thenCompose(_ -> host.update(link, updates));
  }

  /// DEMOTED. Transactions end first, so that the log shows which of them were acknowledged.
  CompletableFuture<?> becomeMirror() {
    return host.brokers()
        .partitions(link)
        .thenCompose(logs -> {
          MetadataImage image = host.image();
          for (TopicIdPartition id : link.partitions(image)) {
            if (LinkedTopic.of(image, id.topic()) instanceof LinkedTopic topic
                && !topic.isMirror()
                && !(logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                    && log.drained())) {
              return waitFor("the replicas and open transactions of " + id.topicPartition());
            }
          }
          waitingFor = "a remote that leads to the new primary";
          return host.findRemote(last().remote())
              .thenCompose(remote ->
                  Demotion.read(host, link, remote)
                      .thenCompose(demotion -> completeDemotion(remote.name(), demotion, logs)));
        });
  }

  private CompletableFuture<Void> completeDemotion(
      String remote, Demotion demotion, Map<TopicPartition, LinkedPartitionStatus> logs) {
    Link definition = link.withSpec(link.spec().withRemote(remote)).withRemoteSupport(true);
    return host.update(link, demotion.gaps(host, link, logs))
        .thenCompose(_ -> completeSwitch(definition, logs, demotion::entry));
  }

  CompletableFuture<Void> waitFor(String condition) {
    waitingFor = condition;
    return completedFuture(null);
  }

  private LedgerEntry last() {
    Ledger ledger = host.ledger(link);
    link.requireCurrent(ledger.image());
    return ledger.last();
  }

  private LedgerEntry completion(LedgerEntry last) {
    return host.decide(link, last, new LinkEvent.Completed(), List.of()).next();
  }

  private CompletableFuture<Void> complete(LedgerEntry last) {
    return host.update(host.ledger(link).append(completion(last)));
  }

  private SwitchOffsets offsets(
      MetadataImage image,
      Map<TopicPartition, LinkedPartitionStatus> logs,
      Function<LinkedPartitionStatus, PartitionEnd> entry) {
    List<PartitionEnd> ends = new ArrayList<>();
    Map<String, LinkedTopic> topics = link.topics(image);
    for (TopicIdPartition id : link.partitions(image)) {
      boolean changesRole =
          Objects.requireNonNull(topics.get(id.topic())).isMirror()
              != (link.state() == LinkState.DEMOTED);
      if (!changesRole
          && link.isMesh()
          && link.state() == LinkState.DEMOTED
          && logs.get(id.topicPartition()) instanceof LinkedPartitionStatus mirror) {
        // A mirror may end before the switch without having lost records.
        PartitionEnd end = entry.apply(mirror);
        ends.add(
            new PartitionEnd(end.partition(), null, end.sourceEndOffset(), end.lastLeaderEpoch()));
        continue;
      }
      ends.add(
          changesRole && logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
              ? entry.apply(log)
              : new PartitionEnd(id.topicPartition(), null, null, null));
    }
    return new SwitchOffsets(link.epoch(), link.state(), host.nowMs(), ends);
  }

  /// An unavailable group coordinator must not delay a failover, so its members may remain.
  private CompletableFuture<Void> completePromotion(
      Map<TopicPartition, LinkedPartitionStatus> logs) {
    CompletableFuture<?> removed =
        link.isMesh() || link.isFormerPrimary(host.image())
            ? host.brokers().collect(ClientFence.REMOVE_MEMBERS, new LinkName(link.name()))
            : completedFuture(null);
    return removed.thenCompose(_ ->
        completeSwitch(
            link,
            logs,
            log ->
                new PartitionEnd(
                    log.id(), log.endOffset(), log.sourceEndOffset(), log.lastLeaderEpoch())));
  }

  /// Changes the role of this cluster, and records the offsets at which it did.
  private CompletableFuture<Void> completeSwitch(
      Link definition,
      Map<TopicPartition, LinkedPartitionStatus> logs,
      Function<LinkedPartitionStatus, PartitionEnd> entry) {
    LedgerEntry next = completion(last());
    MetadataImage image = host.image();
    var ledger = new Ledger(image, definition);
    List<LinkUpdate> updates =
        new ArrayList<>(
            List.of(ledger.append(next), ledger.addSwitch(next, offsets(image, logs, entry))));
    if (link.state() == LinkState.DEMOTED) {
      updates.add(CutStore.delete(image, link.name()));
      updates.add(LinkUpdate.of(Link.DEMOTIONS.put(image, link.name(), link.epoch())));
    }
    return host.update(LinkUpdate.merge(updates));
  }
}
