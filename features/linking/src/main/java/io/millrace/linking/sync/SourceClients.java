package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.ConnectedClients.Principal;
import io.millrace.security.ClientListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Finds the source's listeners and connected principals that this cluster would not serve. This
/// broker's listeners stand for those of all brokers.
record SourceClients(LinkHost host, Link link) {
  private static final int MAX_RISKS = 100;

  static List<Risk> unchecked(Throwable failure) {
    return List.of(unknown(Requests.reason(failure)));
  }

  /// The request has its own connection, because it waits for all brokers of the source.
  CompletableFuture<List<Risk>> check() {
    if (!link.remoteSupportsLinks()) {
      return completedFuture(List.of());
    }
    RemoteCluster client = host.remote(link).duplicate();
    return client
        .metadata(Requests.clusterId(), host.ledger(link).last().remote())
        .thenCompose(_ -> client.call(ConnectedClients.OF_CLUSTER, new NoParameters()))
        .whenComplete((_, _) -> client.close())
        .thenCompose(report -> host.onWorker(() -> risks(report)));
  }

  private List<Risk> risks(ClusterReport<List<ConnectedClients>> report) {
    Map<String, Risk> byResource = new TreeMap<>();
    boolean complete = report.coversRunningBrokers();
    for (List<ConnectedClients> listeners : report.brokers().values()) {
      for (ConnectedClients source : listeners) {
        complete &= source.omitted() == 0;
        risks(source).forEach(risk -> byResource.putIfAbsent(risk.resource(), risk));
      }
    }
    List<Risk> risks = new ArrayList<>(byResource.values().stream().limit(MAX_RISKS).toList());
    if (!complete || byResource.size() > MAX_RISKS) {
      risks.add(unknown("There are too many, or a broker has not responded."));
    }
    return risks;
  }

  private List<Risk> risks(ConnectedClients source) {
    List<ClientListener> candidates = counterparts(source);
    List<Risk> risks = new ArrayList<>();
    if (candidates.isEmpty()) {
      risks.add(
          Risk.of(
              Risk.Kind.WEAKENS_GUARANTEE,
              "listener " + source.listener(),
              "This cluster has no listener for the %s clients of the source's listener %s."
                  .formatted(source.protocol(), source.listener())));
    }
    for (Principal principal : source.principals()) {
      String reason = "there is no such listener";
      for (ClientListener listener : candidates) {
        reason = reason == null ? null : refusal(listener, source, principal);
      }
      if (reason != null) {
        risks.add(
            Risk.of(
                Risk.Kind.WEAKENS_GUARANTEE,
                "principal " + principal.principal(),
                "%s uses the source's listener %s, but would not be served here: %s."
                    .formatted(principal.principal(), source.listener(), reason)));
      }
    }
    return risks;
  }

  /// The listeners with the same protocol. If one has the same name, no other counts.
  private List<ClientListener> counterparts(ConnectedClients source) {
    List<ClientListener> named =
        host.broker().listeners().stream()
            .filter(it -> it.name().equals(source.listener()))
            .toList();
    return (named.isEmpty() ? host.broker().listeners() : named)
        .stream().filter(it -> it.protocol().name.equals(source.protocol())).toList();
  }

  private @Nullable String refusal(
      ClientListener listener, ConnectedClients source, Principal principal) {
    String refusal = listener.refusal(source.client(principal));
    return refusal != null || principal.hasTopicRights(host.broker(), listener)
        ? refusal
        : "no ACL lets it read or write a topic";
  }

  private static Risk unknown(String reason) {
    return Risk.of(
        Risk.Kind.UNKNOWN, "clients", "Not all of the source's clients are checked. " + reason);
  }
}
