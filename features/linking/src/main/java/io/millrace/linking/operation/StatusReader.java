package io.millrace.linking.operation;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.link.LinkStatus.LinkedTopicStatus;
import io.millrace.linking.atomicity.Atomicity;
import io.millrace.linking.host.BrokerCalls;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.lease.LeaseCoordinator;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.peer.MirrorLag;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.BrokerStatus;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.CaughtUpTimes;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.metadata.config.Capability;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Joins the reports of all brokers into the status of links.
public record StatusReader(LinkHost host) {
  private static final int MAX_ERRORS = 20;
  private static final int MAX_HISTORY = 20;
  private static final String NOT_REPORTED = "The link's coordinator has not reported.";

  /// The stored times of compacted topics are too coarse to judge a shorter delay.
  private static final long MIN_OVERDUE_MS = 60_000;

  public CompletableFuture<List<LinkStatus>> read(OperationContext context, LinkQuery query) {
    MetadataImage image = host.image();
    List<Lease> withoutLink =
        Lease.all(image).stream()
            .filter(lease -> Link.find(image, lease.link()) == null)
            .filter(lease -> query.name() == null || lease.link().equals(query.name()))
            .toList();
    return Requests.forAll(withoutLink, this::expiredLease)
        .thenCompose(found -> {
          List<LinkStatus> expired = found.stream().flatMap(Optional::stream).toList();
          return query.name() != null && !expired.isEmpty()
              ? CompletableFuture.completedFuture(expired)
              : storedLinks(context, query)
                  .thenApply(links -> Stream.concat(links.stream(), expired.stream()).toList());
        });
  }

  /// A source stores no link before the first switch, but must show that it refuses writes.
  private CompletableFuture<Optional<LinkStatus>> expiredLease(Lease lease) {
    return host.brokers()
        .collect(BrokerOperations.STATUS, new LinkName(lease.link()))
        .thenApply(report ->
            leaseProblem(report)
                .map(problem ->
                    new LinkStatus(
                        LinkSpec.of(lease.link(), "", List.of()),
                        lease.peerOf(host.identity()),
                        LinkState.PRIMARY,
                        0,
                        host.nowMs(),
                        false,
                        null,
                        null,
                        "shown in the mirror cluster",
                        null,
                        List.of(problem),
                        List.of(LinkProblem.Kind.OTHER),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of())));
  }

  private static Optional<String> leaseProblem(ClusterReport<BrokerStatus> report) {
    List<Integer> brokers =
        report.brokers().entrySet().stream()
            .filter(it -> it.getValue().lacksLease())
            .map(Map.Entry::getKey)
            .toList();
    return brokers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Brokers "
                + brokers
                + " refuse writes, because neither the mirror nor the witness grants the lease. If both are lost, use drop-lease.");
  }

  private CompletableFuture<List<LinkStatus>> storedLinks(
      OperationContext context, LinkQuery query) {
    List<Link> links =
        query.name() instanceof String name
            ? List.of(Link.require(host.image(), name))
            : Link.all(host.image());
    return Requests.forAll(
        links,
        link ->
            host.brokers()
                .collect(BrokerOperations.STATUS, new LinkName(link.name()))
                .thenApply(report -> status(context, link, report)));
  }

  private LinkStatus status(
      OperationContext context, Link link, ClusterReport<BrokerStatus> report) {
    MetadataImage image = host.image();
    LinkProgress progress = progress(report);
    var logs = BrokerCalls.partitions(report);
    List<LinkedTopicStatus> topics =
        link.topics(image).keySet().stream()
            .map(name -> topic(image.topics().getTopic(name), logs, progress))
            .toList();
    List<LinkedTopicStatus> visible =
        topics.stream().filter(topic -> context.seesTopic(topic.topic())).toList();
    var access = new LinkAccess(context, link.spec());
    List<String> problems = new ArrayList<>(progress.problems());
    problems.replaceAll(access::message);
    host.broker().quorum().refusal(Capability.LINKS).ifPresent(problems::add);
    problems.addAll(errors(visible));
    if (SideTopicSaver.saved(image, link.name()).stream().anyMatch(SavedTail::uncertain)) {
      problems.add(LinkStatus.UNCERTAIN_TAIL);
    }
    if (new LeaseCoordinator(host, link).isIncomplete()) {
      problems.add(
          "The lease does not cover all topics, so both clusters can accept writes after a failover.");
    }
    if (link.state().acceptsWrites()) {
      leaseProblem(report).ifPresent(problems::add);
    }
    var lag = MirrorLag.of(link.partitions(image), logs);
    if (lag.lag() != null
        && lag.rpoMs() instanceof Long rpoMs
        && rpoMs > MIN_OVERDUE_MS
        && !new CaughtUpTimes(host, link).overdueTopics().isEmpty()) {
      problems.add(
          "Compacted topics are behind by more than their delete.retention.ms, so their mirrors may keep deleted keys. Raise that setting at the source.");
    }
    boolean writable =
        link.state().acceptsWrites()
            && topics.stream()
                .allMatch(topic ->
                    topic.partitions().stream().filter(LinkedPartitionStatus::writable).count()
                        == topic.partitionCount());
    return new LinkStatus(
        access.visibleSpec(),
        link.remoteClusterId(),
        link.state(),
        link.epoch(),
        link.stateSinceMs(),
        writable,
        lag.lag(),
        lag.totalRpoMs(progress),
        Atomicity.describe(image, link, context::sees),
        progress.waitingFor() instanceof String condition ? access.message(condition) : null,
        problems,
        LinkProblem.kinds(
            Stream.concat(
                progress.typedProblems().stream(),
                problems.stream().skip(progress.problems().size()).map(LinkProblem::other))),
        access.lines(progress.skipped()),
        visible,
        new Gaps(image, link).all().stream().filter(gap -> context.seesTopic(gap.topic())).toList(),
        new Ledger(image, link).entries(MAX_HISTORY));
  }

  private static LinkedTopicStatus topic(
      TopicImage topic, Map<TopicPartition, LinkedPartitionStatus> logs, LinkProgress progress) {
    int count = topic.partitions().size();
    List<LinkedPartitionStatus> reported =
        IntStream.range(0, count)
            .mapToObj(index -> logs.get(new TopicPartition(topic.name(), index)))
            .filter(Objects::nonNull)
            .toList();
    var lag = MirrorLag.of(reported, count);
    return new LinkedTopicStatus(
        topic.name(),
        count,
        progress.failures().get(topic.name()),
        lag.lag(),
        lag.rpoMs(),
        reported);
  }

  /// One line for each distinct error.
  private static List<String> errors(List<LinkedTopicStatus> topics) {
    Map<String, List<String>> affected = new LinkedHashMap<>();
    BiConsumer<String, String> add =
        (error, name) -> affected.computeIfAbsent(error, _ -> new ArrayList<>()).add(name);
    for (LinkedTopicStatus topic : topics) {
      if (topic.failure() instanceof String failure) {
        if (!topic.isDeletedAtSource()) {
          add.accept(failure, topic.topic());
        }
        continue;
      }
      if (topic.partitions().size() < topic.partitionCount()) {
        add.accept("Not all partition leaders have reported.", topic.topic());
      }
      for (LinkedPartitionStatus partition : topic.partitions()) {
        if (partition.error() instanceof String error) {
          add.accept(error, topic.topic() + "-" + partition.partition());
        }
      }
    }
    return affected.entrySet().stream()
        .limit(MAX_ERRORS)
        .map(entry -> Preflight.abbreviate(entry.getValue()) + ": " + entry.getKey())
        .toList();
  }

  static LinkProgress progress(ClusterReport<BrokerStatus> report) {
    return report.brokers().values().stream()
        .map(BrokerStatus::progress)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(
            new LinkProgress(
                null,
                List.of(NOT_REPORTED),
                List.of(LinkProblem.other(NOT_REPORTED)),
                List.of(),
                Map.of(),
                0,
                0,
                false));
  }
}
