package io.millrace.simulation.link;

import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/// Manages one link as an operator would: repeats a failed command, and polls for its result.
public final class LinkOperator {

  private final LinkedClusters clusters;
  private final String link;

  public LinkOperator(LinkedClusters clusters, String link) {
    this.clusters = clusters;
    this.link = link;
  }

  public void create(Site site, LinkSpec spec) {
    apply(site, LinkOperations.CREATE, spec);
  }

  public void execute(Site site, Operation<LinkName, ?> operation) {
    apply(site, operation, new LinkName(link));
  }

  private <Q> void apply(Site site, Operation<Q, ?> operation, Q request) {
    Supplier<Q> call =
        () -> {
          site.apply(operation, request);
          return request;
        };
    poll(site + " accepts " + operation.name(), call, _ -> true);
  }

  public LinkStatus await(Site site, String description, Predicate<LinkStatus> condition) {
    return poll(
        site + " " + description,
        () -> site.read(LinkOperations.STATUS, new LinkQuery(link)).getFirst(),
        condition);
  }

  public void awaitWritable(Site site) {
    await(site, "is writable", LinkStatus::writable);
  }

  public void awaitWholeTransactions(Site site) {
    await(
        site,
        "keeps transactions whole",
        status ->
            status.state() == LinkState.MIRRORING
                && status.atomicity().equals(LinkStatus.WHOLE_TRANSACTIONS));
  }

  public LinkReport awaitReport(Site site) {
    return poll(
        site + " has a complete report",
        () -> site.read(LinkOperations.REPORT, new LinkName(link)),
        LinkReport::complete);
  }

  /// The values in the side topics that a report names.
  public List<String> savedValues(LinkReport report) {
    return clusters.sites().stream()
        .flatMap(site ->
            report.tails().stream()
                .filter(
                    tail -> tail.records() > 0 && tail.clusterId().equals(site.cluster.clusterId()))
                .map(tail -> new TopicPartition(tail.sideTopic(), tail.partition()))
                .distinct()
                .flatMap(partition -> site.values(partition).stream()))
        .toList();
  }

  private <R> R poll(String description, Supplier<R> call, Predicate<R> condition) {
    List<R> responses = new ArrayList<>();
    Object[] last = {"no response"};
    try {
      clusters.await(
          description,
          () -> {
            try {
              responses.add(call.get());
              last[0] = responses.getLast();
              return condition.test(responses.getLast());
            } catch (ApiException e) {
              last[0] = e;
              return false;
            }
          });
    } catch (InvariantBroken e) {
      e.addSuppressed(new AssertionError("last response: " + last[0]));
      clusters.timeline.tell("operator", "last response: " + last[0]);
      throw e;
    }
    clusters.timeline.tell("operator", description);
    return responses.getLast();
  }
}
