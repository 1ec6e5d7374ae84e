package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.coordinator.LostRecords;
import io.millrace.linking.coordinator.OutdatedPrimary;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.RemoteCommit;
import io.millrace.linking.peer.MeshPeers;
import io.millrace.linking.peer.RestoreDetector;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.ReportRequest;
import io.millrace.linking.sync.TopicSelection;
import io.millrace.linking.sync.TopicSync;
import io.millrace.linking.sync.TopicVisibility;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;

/// Reports the saved tails of both clusters. A report is complete when the primary has confirmed
/// every partition of the mirror.
public record ReportReader(LinkHost host) {

  public CompletableFuture<LinkReport> read(OperationContext context, LinkName request) {
    if (Link.find(host.image(), request.name()) == null
        && Lease.all(host.image()).stream()
            .anyMatch(lease -> lease.link().equals(request.name()))) {
      // The status lists such a link too.
      return completedFuture(
          LinkReport.of(
              request.name(),
              List.of(
                  "The loss is unknown: this cluster has only the link's lease. See the report of the mirror cluster.")));
    }
    Link link = Link.require(host.image(), request.name());
    var access = new LinkAccess(context, link.spec());
    Function<Throwable, LinkReport> missing =
        failure ->
            LinkReport.of(
                link.name(),
                List.of(
                    "The remote cluster's part is missing, so the loss is unknown. "
                        + access.message(Requests.reason(failure))));
    return local(context, request, context::seesTopic)
        .thenCombine(
            remote(context, link)
                .thenCombine(
                    new RestoreDetector(host).compare(link),
                    (report, found) -> report.withPending(found.problems(link)))
                .exceptionally(missing)
                .thenCombine(
                    new MeshPeers(host, link).reports().exceptionally(missing.andThen(List::of)),
                    (remote, thirds) ->
                        Stream.concat(Stream.of(remote), thirds.stream())
                            .map(part -> part.filter(context::seesTopic))
                            .toList()),
            (local, others) -> withUnknownLosses(link, local.and(others)));
  }

  /// A former primary that has lost known records may have lost later ones too.
  private LinkReport withUnknownLosses(Link link, LinkReport report) {
    Set<String> topics = link.topics(host.image()).keySet();
    List<String> shortened =
        report.switches().stream()
            .flatMap(failover ->
                report.switches().stream().flatMap(former -> failover.lostBy(former).stream()))
            .filter(id -> topics.contains(id.topic()))
            .map(TopicPartition::toString)
            .distinct()
            .toList();
    return shortened.isEmpty()
        ? report
        : report.withPending(
            List.of(
                "The loss is unknown: the former primary returned with fewer records than it had before the failover in "
                    + Preflight.abbreviate(shortened)
                    + ". If it has deleted a topic, restore that from its trash under another name before the entry expires."));
  }

  private LinkReport stored(String name, List<String> reasons) {
    MetadataImage image = host.image();
    List<SavedTail> tails = SideTopicSaver.saved(image, name);
    if (!(Link.find(image, name) instanceof Link link)) {
      return LinkReport.of(name, reasons, tails, List.of(), List.of());
    }
    var ledger = new Ledger(image, link);
    List<LinkGap> gaps = new Gaps(image, link).all();
    List<String> pending = new ArrayList<>(reasons);
    pending.addAll(RemoteCommit.of(image, link).problems(link));
    if (new LostRecords(host, link).count() > 0) {
      pending.add(
          "The loss is unknown: the source has lost mirrored records, and may have lost later ones. Replay those that you need, and delete the side topics.");
    }
    long unreadable = tails.stream().mapToLong(SavedTail::unreadableOffsets).sum();
    if (unreadable > 0) {
      pending.add(
          "The loss is unknown: "
              + unreadable
              + " diverged offset(s) were unreadable and are not saved. Replay the others, and delete the side topics.");
    }
    if (tails.stream().anyMatch(SavedTail::uncertain)) {
      pending.add(LinkStatus.UNCERTAIN_TAIL);
    }
    if (ledger.hasLostPrimary()) {
      pending.add(
          "The loss is unknown: a former primary was replaced or restored before it had saved its records.");
    }
    if (LinkGap.unacknowledgedOffsets(gaps) > 0) {
      pending.add(
          "Cluster "
              + host.clusterId()
              + " has gaps. To acknowledge them, run there: millrace link resume "
              + name
              + " --accept loses-records --execute");
    }
    return LinkReport.of(name, pending, tails, gaps, ledger.switches());
  }

  /// This cluster's part, for the other cluster. That cannot filter topic names within a text.
  public CompletableFuture<LinkReport> local(OperationContext context, ReportRequest request) {
    Preflight.require(
        !(Link.find(host.image(), request.name()) instanceof Link link)
            || link.isMesh()
            || link.remoteClusterId().equals(request.clusterId()),
        "In cluster " + host.clusterId() + " the name belongs to another link.");
    return local(context, new LinkName(request.name()), _ -> false);
  }

  private CompletableFuture<LinkReport> local(
      OperationContext context, LinkName request, Predicate<String> mayName) {
    Link link = Link.find(host.image(), request.name());
    CompletableFuture<List<String>> pending =
        link == null
            ? completedFuture(
                new DeletedLink(host.image(), request.name()).wasDemoted()
                    ? List.of(
                        "The former primary has deleted the link, and may have unsaved records. Create it there again.")
                    : List.of())
            : host.brokers()
                .partitions(link)
                .thenApply(logs ->
                    Stream.concat(
                            pending(link, logs).stream(),
                            describeUnmirrored(host.clusterId(), unmirrored(link), mayName)
                                .stream())
                        .toList());
    // The empty update brings this broker's image up to date with the leaders' entries.
    return pending.thenCompose(reasons ->
        host.update(LinkUpdate.of())
            .thenApply(_ -> stored(request.name(), reasons).filter(context::seesTopic)));
  }

  private List<String> pending(Link link, Map<TopicPartition, LinkedPartitionStatus> logs) {
    return switch (link.state()) {
      case PRIMARY, STOPPED, FENCED -> List.of();
      case FAILING_OVER, FAILED_OVER, DEMOTED ->
          List.of("The former primary has not become the mirror yet, so the loss is unknown.");
      case MIRRORING, PAUSED, PROMOTING, REVERSING, CANCELLING -> {
        long unverified =
            link.partitions(host.image()).stream()
                .filter(id ->
                    !(logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                        && log.verified()))
                .count();
        yield unverified == 0
            ? List.of()
            : List.of(
                unverified
                    + " partition(s) in cluster "
                    + host.clusterId()
                    + " have not been compared with the primary yet.");
      }
    };
  }

  private CompletableFuture<LinkReport> remote(OperationContext context, Link link) {
    if (link.remoteClusterId().isEmpty()) {
      return completedFuture(
          LinkReport.of(
              link.name(),
              List.of("The source is unknown, because the link was deleted before the failover.")));
    }
    if (link.controlsRemote() && link.epoch() > 0) {
      return host.callRemote(
              link, PeerOperations.REPORT, new ReportRequest(link.name(), host.clusterId()))
          .thenCombine(
              new OutdatedPrimary(host, link).thirdPrimary(),
              (report, problem) -> report.withPending(problem.stream().toList()));
    }
    var access = new LinkAccess(context, link.spec());
    return compareWithSource(context, link)
        .thenCombine(lostSwitches(link), LinkReport::withPending)
        .thenCompose(report ->
            new TopicVisibility(host, link)
                .check()
                .thenApply(hidden ->
                    report.withPending(
                        hidden.stream().map(risk -> access.message(risk.detail())).toList())));
  }

  private CompletableFuture<List<String>> lostSwitches(Link link) {
    return host.sourceInfo(link)
        .thenApply(info ->
            link.controlsRemote()
                    && info.claim() instanceof Claim remote
                    && remote.seen() > host.ledger(link).last().decision()
                ? List.of(
                    "The loss is unknown: the remote cluster has followed a switch that this cluster has no record of, as after a restore.")
                : List.of());
  }

  private CompletableFuture<LinkReport> compareWithSource(OperationContext context, Link link) {
    return link.state() == LinkState.STOPPED
        ? host.metadata(link)
            .thenCompose(source ->
                new TopicSync(host, link, source)
                    .select()
                    .thenCompose(selection -> leftAtSource(context, link, source, selection)))
        : host.metadata(link)
            .thenApply(source ->
                LinkReport.of(
                    link.name(),
                    host.sharesNoTopic(link, source)
                        ? List.of("The loss is unknown: the source has none of the link's topics.")
                        : List.of()));
  }

  /// A source that cannot become a mirror keeps its tail.
  private CompletableFuture<LinkReport> leftAtSource(
      OperationContext context, Link link, RemoteMetadata source, TopicSelection selection) {
    List<String> unmirrored =
        Stream.concat(
                selection.added().values().stream().map(topic -> topic.name()),
                selection.unprotected().stream())
            .toList();
    List<TopicIdPartition> partitions = new ArrayList<>();
    selection
        .mirrored()
        .forEach((name, topic) ->
            topic
                .partitions()
                .forEach(it ->
                    partitions.add(
                        new TopicIdPartition(topic.topicId(), it.partitionIndex(), name))));
    Set<TopicIdPartition> local = Set.copyOf(link.partitions(host.image()));
    return host.remote(link)
        .listOffsets(
            source,
            partitions,
            ListOffsetsRequest.LATEST_TIMESTAMP,
            IsolationLevel.READ_UNCOMMITTED)
        .thenCombine(
            host.brokers().partitions(link),
            (ends, logs) -> {
              List<String> pending =
                  new ArrayList<>(
                      describeUnmirrored(source.clusterId(), unmirrored, context::seesTopic));
              if (!selection.failures().isEmpty()) {
                pending.add(
                    "The loss is unknown: the source no longer has "
                        + Preflight.abbreviate(selection.failures().keySet())
                        + ".");
              }
              ends.forEach((id, end) -> {
                if (!local.contains(id)) {
                  pending.add(
                      id.topicPartition()
                          + " exists only at the source, and ends at offset "
                          + end
                          + ".");
                } else if (!(logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                    && (log.writable() || log.switchOffset() != null))) {
                  pending.add("The leader of " + id.topicPartition() + " has not reported.");
                } else if (!(log.switchOffset() instanceof Long from)) {
                  pending.add(
                      "The loss is unknown: the switch offset of "
                          + id.topicPartition()
                          + " was not recorded. The source ends at offset "
                          + end
                          + ".");
                } else if (from > end) {
                  pending.add(
                      "The loss is unknown: the source has lost records of "
                          + id.topicPartition()
                          + ".");
                } else if (from < end) {
                  pending.add(
                      id.topicPartition()
                          + ": offsets "
                          + from
                          + " to "
                          + (end - 1)
                          + " were not mirrored and remain at the source.");
                }
              });
              pending.replaceAll(context::redact);
              return LinkReport.of(link.name(), pending);
            });
  }

  /// The topics of a former primary that match the link's filter, and that no link controls.
  private List<String> unmirrored(Link link) {
    MetadataImage image = host.image();
    if (!link.isFormerPrimary(image)) {
      return List.of();
    }
    return image.topics().topicsByName().keySet().stream()
        .filter(link::selectsTopic)
        .filter(name ->
            !(LinkedTopic.of(image, name) instanceof LinkedTopic topic)
                || (topic.mode() == LinkedTopic.Mode.WRITABLE
                    && Link.find(image, topic.link()) == null))
        .sorted()
        .toList();
  }

  private static List<String> describeUnmirrored(
      String clusterId, List<String> topics, Predicate<String> mayName) {
    if (topics.isEmpty()) {
      return List.of();
    }
    List<String> named = topics.stream().filter(mayName).toList();
    return List.of(
        topics.size()
            + " selected topic(s) are missing at the new primary, and remain writable in cluster "
            + clusterId
            + (named.isEmpty()
                ? ". Its report names them."
                : ": " + Preflight.abbreviate(named) + "."));
  }
}
