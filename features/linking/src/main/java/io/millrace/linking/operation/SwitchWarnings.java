package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.BrokerCalls;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.AclSync;
import io.millrace.linking.sync.CaughtUpTimes;
import io.millrace.linking.sync.TopicSelection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;

/// The warnings in the plans of `resume` and of switches.
record SwitchWarnings(LinkHost host, Link link) {

  List<String> compactedTopics() {
    List<String> overdue = new CaughtUpTimes(host, link).overdueTopics();
    return overdue.isEmpty()
        ? List.of()
        : List.of(
            "These compacted topics are behind by more than their delete.retention.ms, so they may be emptied and copied again: "
                + Preflight.abbreviate(overdue)
                + ". During that copy, a failover keeps only the part copied so far.");
  }

  /// Fails if the switch could not finish.
  CompletableFuture<List<String>> collect(TopicSelection selection, LinkAccess access) {
    return host.brokers()
        .collect(BrokerOperations.STATUS, new LinkName(link.name()))
        .thenCombine(
            deniedWriters(),
            (report, denied) -> {
              if (link.state() == LinkState.MIRRORING) {
                BrokerCalls.partitions(report)
                    .forEach((id, log) -> requireMirrored(selection, id, log));
              }
              Set<String> warnings = new LinkedHashSet<>(selection.describeSkipped());
              for (var broker : report.brokers().values()) {
                if (broker.progress() instanceof LinkProgress progress) {
                  warnings.addAll(progress.skipped());
                  progress.problems().forEach(it -> warnings.add(access.message(it)));
                }
              }
              if (link.state() == LinkState.PAUSED) {
                warnings.addAll(compactedTopics());
              }

              if (!selection.failures().isEmpty()) {
                warnings.add(
                    "These topics were deleted at the source, and become writable here unless you delete them: "
                        + Preflight.abbreviate(selection.failures().keySet())
                        + ".");
              }
              if (!denied.isEmpty()) {
                warnings.add(
                    "The copied ACLs also deny WRITE in this cluster to "
                        + Preflight.abbreviate(denied)
                        + ".");
              }
              return List.copyOf(warnings);
            });
  }

  /// The switch would fence the source, and then wait for this partition indefinitely.
  private static void requireMirrored(
      TopicSelection selection, TopicPartition id, LinkedPartitionStatus log) {
    var source = selection.mirrored().get(id.topic());
    boolean atSource = source != null && id.partition() < source.partitions().size();
    if (atSource && !log.verified() && log.error() != null) {
      throw new InvalidRequestException(id + " is not being mirrored. " + log.error());
    }
  }

  /// An operator may have fenced the source with ACLs that the link then copies.
  private CompletableFuture<List<String>> deniedWriters() {
    return Boolean.TRUE.equals(link.spec().acls())
        ? new AclSync(host, link).deniedWriters()
        : completedFuture(List.of());
  }
}
