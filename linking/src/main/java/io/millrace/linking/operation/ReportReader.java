package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.tail.TailSaver;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.network.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Reports the saved tails of both clusters. A report is complete when the primary has confirmed
/// every partition of the mirror.
public record ReportReader(LinkHost host) {

  public CompletableFuture<LinkReport> read(OperationContext context, LinkName request) {
    Link link = Link.require(host.image(), request.name());
    return local(context, request)
        .thenCombine(
            remote(link)
                .exceptionally(failure ->
                    report(
                        link.name(),
                        List.of(
                            "The remote cluster's part is missing. " + Requests.reason(failure)),
                        List.of())),
            (local, remote) ->
                report(
                    link.name(),
                    Stream.concat(local.pending().stream(), remote.pending().stream()).toList(),
                    Stream.concat(
                            local.tails().stream(),
                            remote.tails().stream().filter(tail -> context.seesTopic(tail.topic())))
                        .toList()));
  }

  /// This cluster's part.
  public CompletableFuture<LinkReport> local(OperationContext context, LinkName request) {
    Link link = Link.find(host.image(), request.name());
    CompletableFuture<List<String>> pending =
        link == null
            ? completedFuture(List.of())
            : host.brokers().partitions(link).thenApply(logs -> pending(link, logs));
    // The empty update brings this broker's image up to date with the leaders' entries.
    return pending.thenCompose(reasons ->
        host.update(LinkUpdate.of())
            .thenApply(_ ->
                report(
                    request.name(),
                    reasons,
                    TailSaver.saved(host.image(), request.name()).stream()
                        .filter(tail -> context.seesTopic(tail.topic()))
                        .toList())));
  }

  private List<String> pending(Link link, Map<TopicPartition, LinkedPartitionStatus> logs) {
    return switch (link.state()) {
      case PRIMARY, STOPPED, FENCED -> List.of();
      case FAILING_OVER, FAILED_OVER, DEMOTED ->
          List.of("The former primary has not become the mirror yet.");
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

  private CompletableFuture<LinkReport> remote(Link link) {
    if (link.controlsRemote() && link.epoch() > 0) {
      return host.callRemote(link, PeerOperations.REPORT, new LinkName(link.name()));
    }
    return link.state() == LinkState.STOPPED
        ? leftAtSource(link)
        : completedFuture(report(link.name(), List.of(), List.of()));
  }

  /// A source that cannot become a mirror keeps its tail.
  private CompletableFuture<LinkReport> leftAtSource(Link link) {
    return host.metadata(link)
        .thenCompose(source ->
            host.remote(link)
                .listOffsets(
                    source,
                    link.partitions(host.image()).stream()
                        .filter(id -> source.partition(id.topicId(), id.partition()) != null)
                        .toList(),
                    ListOffsetsRequest.LATEST_TIMESTAMP,
                    IsolationLevel.READ_UNCOMMITTED))
        .thenCombine(
            host.brokers().partitions(link),
            (ends, logs) -> {
              List<String> pending = new ArrayList<>();
              ends.forEach((id, end) -> {
                if (!(logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                    && log.switchOffset() instanceof Long from)) {
                  pending.add("The leader of " + id.topicPartition() + " has not reported.");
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
              return report(link.name(), pending, List.of());
            });
  }

  private static LinkReport report(String name, List<String> pending, List<SavedTail> tails) {
    return new LinkReport(name, pending.isEmpty(), pending, tails);
  }
}
