package io.millrace.linking.operation;

import static io.millrace.linking.operation.Preflight.require;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.Transitions;
import io.millrace.linking.peer.MirrorRegistry;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Handovers;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.Notice;
import io.millrace.linking.state.PeerOperations.NoticeResult;
import io.millrace.linking.state.PeerOperations.PeerTopic;
import io.millrace.linking.sync.SyncOperations;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the other cluster of a link when that takes the primary role.
public record PeerHandler(LinkHost host) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHandler.class);

  public CompletableFuture<NoticeResult> onNotice(OperationContext context, Notice notice) {
    MetadataImage image = host.image();
    Link remote = notice.link();
    require(
        host.clusterId().equals(remote.remoteClusterId()),
        "The notice is for another cluster than " + host.clusterId() + ".");
    Claim sender = notice.sender();
    PeerOperations.validate(remote, sender.cluster(), notice.topicIds());
    require(
        sender.state() == remote.state() && sender.cluster().clusterId().equals(notice.clusterId()),
        "Malformed notice.");
    Link current = Link.find(image, remote.name());
    boolean inMesh = current != null && current.isMesh() && remote.isMesh();
    require(
        current == null
            || inMesh
            || (current.remoteClusterId().equals(notice.clusterId()) && current.prefix().isEmpty()),
        "In cluster "
            + host.clusterId()
            + " the name '"
            + remote.name()
            + "' belongs to another link.");
    LinkChanges.requireSupport(host);
    LedgerEntry last =
        current == null ? Transitions.origin(sender.cluster()) : new Ledger(image, current).last();
    // The rules for third clusters also decide between concurrent failovers.
    boolean third =
        remote.isMesh()
            && (sender.state() == LinkState.FAILING_OVER
                || !last.remote().isSameCluster(sender.cluster())
                || (sender.state() == LinkState.FAILED_OVER
                    && last.state() == LinkState.FENCED
                    && sender.epoch() > last.seen()));
    LinkEvent event =
        third
            ? new LinkEvent.NotifiedByThird(sender, host.identity())
            : new LinkEvent.Notified(sender);
    LedgerEntry entry = host.decide(remote, last, event, List.of()).next();
    if (third && entry.equals(last)) {
      return completedFuture(new NoticeResult(Map.of(), null));
    }
    Link next = definition(third ? null : current, notice, entry);
    List<LinkUpdate> adoptions =
        next.state().acceptsWrites() ? List.of() : adoptions(image, notice);
    if (notice.dryRun()) {
      checkLeases(image, notice);
      return (remote.state() == LinkState.REVERSING ? checkReverse(notice) : completedFuture(null))
          .thenApply(_ -> new NoticeResult(Map.of(), null));
    }
    // The topics come first: without them, the coordinator would find nothing to drain.
    CompletableFuture<?> stored = Requests.forAll(adoptions, host::update);
    if (entry.sequence() > 0 && !next.equals(current)) {
      LOG.info(
          "Link {} becomes {} at the request of {} in cluster {}",
          next.name(),
          next.state(),
          context.caller().principal(),
          notice.clusterId());
      stored =
          stored
              .thenCompose(_ -> Requests.forAll(detachments(current, notice), host::update))
              .thenCompose(_ -> new LinkWriter(host).store(next, entry));
    } else if (!entry.equals(last)) {
      stored = stored.thenCompose(_ -> new LinkWriter(host).store(next, entry));
    }
    return stored
        .thenCompose(_ -> host.brokers().partitions(next))
        .thenApply(logs -> result(next, notice, logs));
  }

  private static Link definition(@Nullable Link current, Notice notice, LedgerEntry entry) {
    if (current != null && current.at(entry).equals(current)) {
      return current;
    }
    // The name of the remote is looked up when this cluster starts to mirror.
    LinkSpec spec = notice.link().spec().withRemote(current == null ? "" : current.spec().remote());
    return new Link(spec, notice.clusterId(), true, entry.state(), entry.epoch(), entry.timeMs());
  }

  /// After a failover, topics of other links must not prevent the demotion of this cluster's own.
  private static List<TopicImage> topics(MetadataImage image, Notice notice) {
    List<TopicImage> all =
        notice.topicIds().stream()
            .map(id -> image.topics().getTopic(Uuid.fromString(id)))
            .filter(Objects::nonNull)
            .toList();
    List<TopicImage> own =
        all.stream().filter(topic -> !isOfOtherLink(image, topic, notice)).toList();
    return notice.link().state() == LinkState.FAILED_OVER && !own.isEmpty() ? own : all;
  }

  private static boolean isOfOtherLink(MetadataImage image, TopicImage topic, Notice notice) {
    return LinkedTopic.of(image, topic.name()) instanceof LinkedTopic linked
        && !linked.link().equals(notice.link().name())
        && linked.mode() != Mode.WRITABLE
        && Link.find(image, linked.link()) != null;
  }

  /// Adds the topics to this cluster's side of the link, whose coordinator then sets their mode.
  private static List<LinkUpdate> adoptions(MetadataImage image, Notice notice) {
    String link = notice.link().name();
    List<LinkUpdate> updates = new ArrayList<>();
    for (TopicImage topic : topics(image, notice)) {
      LinkedTopic linked = LinkedTopic.of(image, topic.name());
      if (linked == null || !linked.link().equals(link)) {
        require(
            !Topic.isInternal(topic.name()) && !isOfOtherLink(image, topic, notice),
            "The source is not the primary of "
                + topic.name()
                + ": another link controls that topic there.");
        if (linked != null
            && notice.link().state() == LinkState.FAILED_OVER
            && Link.find(image, linked.link()) instanceof Link own) {
          require(
              !MirrorRegistry.isConcurrent(image, notice, own),
              LinkStatus.TWO_PRIMARIES
                  + " The source has failed over with its link '"
                  + own.name()
                  + "', and the order is unknown, so neither cluster is truncated. To keep this cluster's records, delete that link there. Otherwise export them, and delete this link and its topics.");
        }
        LinkedTopic adopted =
            linked == null
                ? new LinkedTopic(link, topic.id(), Mode.WRITABLE, 0, false)
                : linked.inLink(link);
        updates.add(
            LinkUpdate.of(
                Stream.concat(
                        Stream.of(LinkedTopic.TABLE.put(image, topic.name(), adopted)),
                        Stream.ofNullable(linked).flatMap(new Handovers(image)::add))
                    .toList()));
      }
    }
    return updates;
  }

  /// Either cluster may have deleted an earlier link of this name, which had other topics. A
  /// writable topic that the new primary lacks also leaves the link, and stays writable.
  private List<LinkUpdate> detachments(@Nullable Link current, Notice notice) {
    Link remote = notice.link();
    Set<String> ids = Set.copyOf(notice.topicIds());
    return new DeletedLink(host.image(), remote.name())
        .retain((_, topic) ->
            ids.contains(topic.topicId().toString())
                || (current != null
                    && topic.link().equals(current.name())
                    && topic.mode() != Mode.WRITABLE));
  }

  /// A lease cannot fence a primary outside its two clusters.
  private static void checkLeases(MetadataImage image, Notice notice) {
    for (Lease lease : Lease.all(image)) {
      require(
          lease.includes(notice.sender().cluster())
              || notice.topicIds().stream().noneMatch(id -> lease.covers(image, id)),
          "Topics at the source have the lease of another link, '"
              + lease.link()
              + "'. Delete that link first. If its mirror is lost, run drop-lease at the source.");
    }
  }

  private CompletableFuture<?> checkReverse(Notice notice) {
    List<String> names = topics(host.image(), notice).stream().map(TopicImage::name).toList();
    return new WayBackCheck(
            host,
            new SyncOperations.WayBack(
                notice.link().spec(), notice.sender().cluster().qualifiedId(), names))
        .run()
        .exceptionally(failure -> {
          throw new InvalidRequestException(
              "The source could not mirror this cluster. " + Requests.reason(failure));
        });
  }

  private NoticeResult result(
      Link link, Notice notice, Map<TopicPartition, LinkedPartitionStatus> logs) {
    MetadataImage image = host.image();
    Map<String, PeerTopic> topics = new TreeMap<>();
    String waitingFor = null;
    for (TopicImage topic : topics(image, notice)) {
      LinkedTopic linked = LinkedTopic.of(image, topic.name());
      List<Long> ends = new ArrayList<>();
      for (int index = 0;
          link.state() == LinkState.FENCED && index < topic.partitions().size();
          index++) {
        var id = new TopicPartition(topic.name(), index);
        if (logs.get(id) instanceof LinkedPartitionStatus log && log.drained()) {
          ends.add(log.endOffset());
        } else {
          waitingFor = "the replicas and open transactions of " + id + " at the source";
        }
      }
      if (notice.link().state() == LinkState.FAILED_OVER
          && (linked == null || !linked.isMirror())) {
        waitingFor =
            "the former primary, which is " + link.state() + ", to start mirroring; see its status";
      }
      topics.put(
          topic.id().toString(),
          new PeerTopic(
              topic.partitions().size(), linked == null ? 0 : linked.sinceLeaderEpoch(), ends));
    }
    return new NoticeResult(topics, waitingFor);
  }
}
