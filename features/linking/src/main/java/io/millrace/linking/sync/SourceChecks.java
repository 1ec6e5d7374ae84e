package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.LedgerRows;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.network.request.ErrorResponses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthorizationException;

/// Repeats the checks that need the source, and keeps their findings in the ledger for the plan of
/// a failover. A check that fails leaves its last findings in place.
public final class SourceChecks {

  static final String GROUP_SETTINGS = "settings";
  private static final String TOPICS = "topics";
  private static final String GROUPS = "groups";
  private static final String USERS = "users";
  private static final String CLIENTS = "clients";
  private static final String STARTS = "starts";
  private static final String WAY_BACK = "way-back";

  /// The key that shows that the way back has worked. A link may be one-way on purpose.
  private static final String TWO_WAY = "two-way";

  /// After a finding, because the source logs each denial.
  private static final long BACKOFF_NANOS = 60_000_000_000L;

  private static final long CLIENTS_INTERVAL_NANOS = 15_000_000_000L;

  private final LinkHost host;
  private final Link link;
  private final Map<String, Long> dueNanos = new HashMap<>();

  public SourceChecks(LinkHost host, Link link) {
    this.host = host;
    this.link = link;
  }

  public CompletableFuture<?> run(RemoteMetadata source) {
    maybeCheckWayBack();
    maybeCheckClients();
    return CompletableFuture.allOf(
        maybeRun(TOPICS, new TopicVisibility(host, link)::check),
        maybeRun(USERS, new SourceUsers(host, link)::refresh),
        maybeRun(GROUPS, new SourceGroups(host, link, source)::missing),
        maybeCheckStarts(source));
  }

  /// It lists the offsets of most partitions, so it runs seldom. It never fails, because the status
  /// already reports a partition without a leader.
  private CompletableFuture<?> maybeCheckStarts(RemoteMetadata source) {
    if (host.nanos() < dueNanos.getOrDefault(STARTS, Long.MIN_VALUE)
        || !link.isFormerPrimary(host.image())) {
      return completedFuture(null);
    }
    return new EarlierRecords(host, link, source)
        .warnings()
        .thenCompose(risks -> record(host, link, STARTS, risks))
        .thenRun(() -> dueNanos.put(STARTS, host.nanos() + BACKOFF_NANOS))
        .exceptionally(_ -> null);
  }

  /// The round does not wait, because a firewall can delay this check until its timeout.
  private void maybeCheckWayBack() {
    if (host.nanos() < dueNanos.getOrDefault(WAY_BACK, Long.MIN_VALUE)) {
      return;
    }
    dueNanos.put(WAY_BACK, host.nanos() + BACKOFF_NANOS);
    wayBack(host, link)
        .thenCompose(risks ->
            record(host, link, WAY_BACK, risks)
                .thenCompose(_ ->
                    risks.isEmpty()
                        ? new LedgerRows<>(host, link, checks(link.name())).put(TWO_WAY, "true")
                        : completedFuture(null)))
        .whenComplete((_, failure) -> {
          if (failure != null || !brokenWayBack().isEmpty()) {
            dueNanos.remove(WAY_BACK);
          }
        });
  }

  /// The round does not wait for this check either. Its failure counts only until it has run once.
  private void maybeCheckClients() {
    if (host.nanos() < dueNanos.getOrDefault(CLIENTS, Long.MIN_VALUE)) {
      return;
    }
    dueNanos.put(CLIENTS, host.nanos() + CLIENTS_INTERVAL_NANOS);
    new SourceClients(host, link)
        .check()
        .exceptionallyCompose(failure -> {
          if (ErrorResponses.unwrap(failure) instanceof AuthorizationException) {
            dueNanos.put(CLIENTS, host.nanos() + BACKOFF_NANOS);
          }
          return hasRun(CLIENTS)
              ? CompletableFuture.failedFuture(failure)
              : completedFuture(SourceClients.unchecked(failure));
        })
        .thenCompose(risks -> record(host, link, CLIENTS, risks));
  }

  private List<Risk> brokenWayBack() {
    return hasRun(TWO_WAY) ? findings(WAY_BACK) : List.of();
  }

  private boolean hasRun(String check) {
    return checks(link.name()).contains(host.image(), check);
  }

  private CompletableFuture<?> maybeRun(
      String name, Supplier<CompletableFuture<List<Risk>>> check) {
    if (host.nanos() < dueNanos.getOrDefault(name, Long.MIN_VALUE)) {
      return completedFuture(null);
    }

    return check
        .get()
        .thenCompose(risks ->
            record(host, link, name, risks)
                .thenRun(() -> {
                  if (!risks.isEmpty()) {
                    dueNanos.put(name, host.nanos() + BACKOFF_NANOS);
                  }
                }));
  }

  /// Asks the source whether it could mirror this cluster. The request has its own connection,
  /// because responses arrive in order.
  static CompletableFuture<List<Risk>> wayBack(LinkHost host, Link link) {
    if (!link.controlsRemote()) {
      return completedFuture(List.of());
    }
    var request =
        new SyncOperations.WayBack(
            link.spec(),
            host.identity().qualifiedId(),
            List.copyOf(link.topics(host.image()).keySet()));
    RemoteCluster client = host.remote(link).duplicate();
    return client
        .metadata(Requests.clusterId(), host.ledger(link).last().remote())
        .thenCompose(_ ->
            client
                .call(SyncOperations.WAY_BACK, request)
                .handle((_, failure) ->
                    failure == null || Requests.isUnknownOperation(failure)
                        ? List.<Risk>of()
                        : List.of(
                            Risk.of(
                                Risk.Kind.WEAKENS_GUARANTEE,
                                "link " + link.name(),
                                "After a switch, the source could not mirror this cluster. "
                                    + Requests.reason(failure)))))
        .whenComplete((_, _) -> client.close());
  }

  static CompletableFuture<?> record(LinkHost host, Link link, String check, List<Risk> risks) {
    Map<String, Risk> rows = new HashMap<>();
    risks.forEach(risk -> rows.put(risk.resource(), risk));
    return CompletableFuture.allOf(
        new LedgerRows<>(host, link, checks(link.name())).put(check, "done"),
        new LedgerRows<>(host, link, risks(link.name(), check)).replaceAll(rows));
  }

  /// The last findings of all checks.
  public List<Risk> findings() {
    return Stream.concat(
            checks(link.name()).parts(host.image()).stream().flatMap(it -> findings(it).stream()),
            Stream.of(TOPICS, GROUPS, USERS, CLIENTS, GROUP_SETTINGS)
                .filter(check -> !hasRun(check))
                .map(check ->
                    Risk.of(
                        Risk.Kind.UNKNOWN,
                        check,
                        "The " + check + " have not been compared with the source's yet.")))
        .toList();
  }

  /// The parts of the topic filters that the link is known not to see.
  private List<Risk> hiddenTopics() {
    return findings(TOPICS).stream().filter(risk -> risk.resource().startsWith("topic ")).toList();
  }

  /// The findings that are errors in the link's status.
  public List<String> problems() {
    return Stream.of(hiddenTopics(), findings(GROUP_SETTINGS), brokenWayBack())
        .flatMap(List::stream)
        .map(Risk::detail)
        .toList();
  }

  private List<Risk> findings(String check) {
    return risks(link.name(), check).values(host.image());
  }

  /// A row with the name of a check shows that it has run.
  private static MetadataTable<String, String> checks(String link) {
    return MetadataTable.of(TableRegistry.SOURCE_CHECKS, Codec.STRING, Codec.STRING).within(link);
  }

  /// By resource.
  private static MetadataTable<String, Risk> risks(String link, String check) {
    return MetadataTable.of(TableRegistry.SOURCE_CHECKS, Codec.STRING, JsonCodecs.of(Risk.class))
        .within(link)
        .within(check);
  }
}
