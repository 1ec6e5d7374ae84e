package io.millrace.linking.operation;

import static io.millrace.linking.operation.Preflight.require;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Handovers;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.Notice;
import io.millrace.linking.state.PeerOperations.NoticeResult;
import io.millrace.linking.state.PeerOperations.PeerTopic;
import io.millrace.linking.sync.SyncOperations;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.network.management.OperationContext;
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

/// Follows the other cluster of a link when that takes the primary role. Notices may be repeated,
/// delayed, or cross each other; the link epoch orders them.
public record PeerHandler(LinkHost host) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHandler.class);

  public CompletableFuture<NoticeResult> onNotice(OperationContext context, Notice notice) {
    MetadataImage image = host.image();
    Link remote = notice.link();
    require(
        host.clusterId().equals(remote.remoteClusterId()),
        "The notice is for another cluster than " + host.clusterId() + ".");
    validate(notice);
    Link current = Link.find(image, remote.name());
    require(
        current == null
            || (current.remoteClusterId().equals(notice.clusterId()) && current.prefix().isEmpty()),
        "In cluster "
            + host.clusterId()
            + " the name '"
            + remote.name()
            + "' belongs to another link.");
    LinkChanges.requireSupport(host);
    Link next = decide(current, notice);
    List<LinkUpdate> adoptions =
        next.state().acceptsWrites() ? List.of() : adoptions(image, notice);
    if (notice.dryRun()) {
      checkLeases(image, notice);
      return (remote.state() == LinkState.REVERSING ? checkReverse(notice) : completedFuture(null))
          .thenApply(_ -> new NoticeResult(Map.of(), null));
    }
    // The topics come first: without them, the coordinator would find nothing to drain.
    CompletableFuture<?> stored = Requests.forAll(adoptions, host::update);
    if (!next.equals(current)) {
      LOG.info(
          "Link {} becomes {} at the request of {} in cluster {}",
          next.name(),
          next.state(),
          context.caller().principal(),
          notice.clusterId());
      stored =
          stored
              .thenCompose(_ -> Requests.forAll(detachments(current, notice), host::update))
              .thenCompose(_ -> LinkChanges.store(host, image, next));
    }
    return stored
        .thenCompose(_ -> host.brokers().partitions(next))
        .thenApply(logs -> result(next, notice, logs));
  }

  /// The definition is stored, so it must be as complete and valid as one from an operator.
  private static void validate(Notice notice) {
    LinkSpec spec = notice.link().spec();
    require(
        spec != null
            && notice.link().state() != null
            && spec.equals(RequestParser.parse(LinkSpec.class, ApiJson.write(spec)))
            && spec.name().matches(Link.NAME_PATTERN)
            && notice.topicIds().stream().allMatch(id -> id.matches("[\\w-]{22}")),
        "Malformed notice.");
  }

  private Link decide(@Nullable Link current, Notice notice) {
    Link remote = notice.link();
    LinkState wanted =
        switch (remote.state()) {
          case PROMOTING, REVERSING -> LinkState.FENCED;
          case CANCELLING -> LinkState.PRIMARY;
          case FAILED_OVER -> LinkState.DEMOTED;
          default ->
              throw new InvalidRequestException("Unexpected link state " + remote.state() + ".");
        };
    if (current != null && !changes(current, wanted, notice)) {
      return current;
    }
    // The name of the remote is looked up when this cluster starts to mirror.
    LinkSpec spec = remote.spec().withRemote(current == null ? "" : current.spec().remote());
    return new Link(spec, notice.clusterId(), true, wanted, remote.epoch(), host.nowMs());
  }

  /// @throws InvalidRequestException if this cluster's own claim takes precedence
  private boolean changes(Link current, LinkState wanted, Notice notice) {
    int order = Integer.compare(notice.link().epoch(), current.epoch());
    LinkState state = current.state();
    String refusal =
        "In cluster "
            + host.clusterId()
            + " the link is "
            + state
            + " in epoch "
            + current.epoch()
            + ", which takes precedence.";
    if (wanted == LinkState.PRIMARY) {
      return order > 0 && (state == LinkState.FENCED || state == LinkState.PRIMARY);
    }
    if (wanted == LinkState.FENCED) {
      require(state == LinkState.FENCED ? order >= 0 : order > 0 && state.acceptsWrites(), refusal);
      return order > 0;
    }
    if (state.acceptsWrites() || state == LinkState.FAILING_OVER) {
      require(
          order > 0 || (order == 0 && notice.clusterId().compareTo(host.clusterId()) > 0), refusal);
      return true;
    }
    return order > 0 || (order == 0 && state == LinkState.FENCED);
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
        LinkedTopic adopted =
            linked == null
                ? new LinkedTopic(link, topic.id(), Mode.WRITABLE, 0, false)
                : linked.inLink(link);
        updates.add(
            LinkUpdate.of(
                Stream.concat(
                        Stream.of(Put.of(image, LinkedTopic.TABLE, topic.name(), adopted.text())),
                        Stream.ofNullable(linked).flatMap(new Handovers(image)::add))
                    .toArray(Put[]::new)));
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
          lease.clusterIds().contains(notice.clusterId())
              || notice.topicIds().stream().noneMatch(id -> lease.covers(image, id)),
          "Topics at the source have the lease of another link, '"
              + lease.link()
              + "'. Delete that link first. If its mirror is lost, run drop-lease at the source.");
    }
  }

  private CompletableFuture<?> checkReverse(Notice notice) {
    List<String> names = topics(host.image(), notice).stream().map(TopicImage::name).toList();
    return new WayBackCheck(
            host, new SyncOperations.WayBack(notice.link().spec(), notice.clusterId(), names))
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
