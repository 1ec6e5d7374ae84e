package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.LedgerRows;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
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
  /// By name: the source's users, and those that it has deleted and that still exist here.
  static final String TABLE = "source-users";

  private enum State {
    SOURCE_ONLY,
    BOTH,
    DELETED_AT_SOURCE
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
    return risks(rows().all());
  }

  /// The users that both clusters had, as of this cluster's last round as a mirror.
  List<String> baseline() {
    Map<String, String> users = rows().all();
    users.values().removeIf(state -> !state.equals(State.BOTH.name()));
    return List.copyOf(users.keySet());
  }

  private CompletableFuture<Map<String, String>> read() {
    CompletableFuture<List<String>> remoteBaseline =
        link.isFormerPrimary(host.image())
            ? new GroupOwners(host, link)
                .askPeer(SyncOperations.BASELINE, new SyncOperations.TableName(link.name(), TABLE))
            : completedFuture(List.of());
    return host.remote(link)
        // An empty list means all users. Kafka never responds to an unauthorized null.
        .send(new DescribeUserScramCredentialsRequestData())
        .thenCombine(
            remoteBaseline,
            (message, baseline) -> {
              var response = (DescribeUserScramCredentialsResponseData) message;
              Requests.check(response.errorCode(), "list the source's users");
              Map<String, String> users = new TreeMap<>();
              Stream.concat(baseline.stream(), rows().all().keySet().stream())
                  .filter(this::existsHere)
                  .forEach(user -> users.put(user, State.DELETED_AT_SOURCE.name()));
              response
                  .results()
                  .forEach(it ->
                      users.put(
                          it.user(),
                          (existsHere(it.user()) ? State.BOTH : State.SOURCE_ONLY).name()));
              return users;
            });
  }

  private List<Risk> risks(Map<String, String> users) {
    List<Risk> risks = new ArrayList<>();
    users.forEach((user, state) -> {
      boolean deleted = state.equals(State.DELETED_AT_SOURCE.name());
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

  private LedgerRows rows() {
    return new LedgerRows(host, link, TABLE);
  }
}
