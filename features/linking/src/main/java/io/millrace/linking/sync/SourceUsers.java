package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.LedgerRows;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Compares the SCRAM users of both clusters. The protocol does not reveal credentials, so a link
/// can only name the differences.
record SourceUsers(LinkHost host, Link link) {

  private enum State {
    SOURCE_ONLY,
    BOTH,
    DELETED_AT_SOURCE;

    /// A state of a later release is no evidence that this cluster has had the user.
    static State parse(String text) {
      return Stream.of(values()).filter(it -> it.name().equals(text)).findAny().orElse(SOURCE_ONLY);
    }
  }

  /// Records the source's users.
  CompletableFuture<List<Risk>> refresh() {
    return read()
        .thenCompose(rows()::replaceAll)
        .thenApply(_ -> List.<Risk>of())
        .exceptionallyCompose(SourceUsers::unknown);
  }

  CompletableFuture<List<Risk>> currentRisks() {
    return read()
        .thenApply(users ->
            risks(users).stream()
                .map(risk -> risk.kind() == Risk.Kind.EXPOSES_DATA ? risk.requiringConsent() : risk)
                .toList())
        .exceptionallyCompose(SourceUsers::unknown);
  }

  List<Risk> recordedRisks() {
    return risks(table(link.name()).rows(host.image()));
  }

  /// The users that both clusters had, as of this cluster's last round as a mirror.
  List<String> baseline() {
    return table(link.name()).keys(host.image(), State.BOTH);
  }

  private CompletableFuture<Map<String, State>> read() {
    CompletableFuture<List<String>> remoteBaseline =
        link.isFormerPrimary(host.image())
            ? new GroupOwners(host, link)
                .askPeer(
                    SyncOperations.BASELINE,
                    new SyncOperations.TableName(
                        link.name(), TableRegistry.SOURCE_USERS.tableName()))
            : completedFuture(List.of());
    return host.remote(link)
        // An empty list means all users. Kafka never responds to an unauthorized null.
        .send(new DescribeUserScramCredentialsRequestData())
        .thenCombine(
            remoteBaseline,
            (message, baseline) -> {
              var response = (DescribeUserScramCredentialsResponseData) message;
              Requests.check(response.errorCode(), "list the source's users");
              Map<String, State> users = new TreeMap<>();
              Stream.concat(baseline.stream(), rows().keys().stream())
                  .filter(this::existsHere)
                  .forEach(user -> users.put(user, State.DELETED_AT_SOURCE));
              response
                  .results()
                  .forEach(it ->
                      users.put(it.user(), existsHere(it.user()) ? State.BOTH : State.SOURCE_ONLY));
              return users;
            });
  }

  private List<Risk> risks(Map<String, State> users) {
    List<Risk> risks = new ArrayList<>();
    users.forEach((user, state) -> {
      boolean deleted = state == State.DELETED_AT_SOURCE;
      if (deleted && existsHere(user)) {
        risks.add(
            Risk.of(
                Risk.Kind.EXPOSES_DATA,
                "user " + user,
                "User "
                    + user
                    + " was deleted at the source, but can still authenticate here. Delete it here too."));
      } else if (!deleted && !existsHere(user)) {
        risks.add(
            Risk.of(
                Risk.Kind.WEAKENS_GUARANTEE,
                "user " + user,
                "User "
                    + user
                    + " is missing here, so its clients cannot authenticate. Links do not copy users."));
      }
    });
    return risks;
  }

  private static CompletableFuture<List<Risk>> unknown(Throwable failure) {
    return switch (Errors.forException(failure)) {
      case CLUSTER_AUTHORIZATION_FAILED, INVALID_REQUEST, UNSUPPORTED_VERSION ->
          completedFuture(
              List.of(
                  Risk.of(
                      Risk.Kind.UNKNOWN,
                      "users",
                      "Users may be missing here. To list them, the link needs DESCRIBE on a source cluster that supports SCRAM.")));
      default -> failedFuture(failure);
    };
  }

  private boolean existsHere(String user) {
    return host.image().scram().mechanisms().values().stream()
        .anyMatch(users -> users.containsKey(user));
  }

  private LedgerRows<String, State> rows() {
    return new LedgerRows<>(host, link, table(link.name()));
  }

  /// By name: the source's users, and those that it has deleted and that still exist here.
  private static MetadataTable<String, State> table(String link) {
    return MetadataTable.of(TableRegistry.SOURCE_USERS, Codec.STRING, Codec.of(State::parse))
        .within(link);
  }
}
