package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.AclSync;
import io.millrace.linking.sync.TopicSelection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The warnings in the plan of `promote` and `reverse`.
record SwitchWarnings(LinkHost host, Link link) {

  CompletableFuture<List<String>> collect(TopicSelection selection) {
    return host.brokers()
        .collect(BrokerOperations.STATUS, new LinkName(link.name()))
        .thenCombine(
            deniedWriters(),
            (report, denied) -> {
              Set<String> warnings = new LinkedHashSet<>(selection.describeSkipped());
              for (var broker : report.brokers().values()) {
                if (broker.progress() instanceof LinkProgress progress) {
                  warnings.addAll(progress.skipped());
                  warnings.addAll(progress.problems());
                }
              }
              if (!link.controlsRemote()) {
                warnings.add(
                    "This link cannot fence its source, and copies no later records or offsets. Stop the producers and consumers there, and deny WRITE after the switch.");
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

  /// An operator may have fenced the source with ACLs that the link then copies.
  private CompletableFuture<List<String>> deniedWriters() {
    return Boolean.TRUE.equals(link.spec().acls())
        ? new AclSync(host, link).deniedWriters()
        : completedFuture(List.of());
  }
}
