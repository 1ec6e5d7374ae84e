package io.millrace.management.credential;

import io.millrace.admin.credential.CredentialOperations.DisconnectPlan;
import io.millrace.admin.credential.CredentialOperations.DisconnectRequest;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.management.credential.LocalCredentials.ScramNames;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `users/disconnect`.
public record DisconnectHandler(LocalCredentials local, NodeFanOut nodes, DerivedTokens tokens)
    implements ChangeHandler<DisconnectRequest, DisconnectPlan> {

  @Override
  public CompletionStage<DisconnectPlan> plan(OperationContext context, DisconnectRequest request) {
    String user = request.user();
    return nodes
        .collect(LocalCredentials.USES, new ScramNames(List.of(user)), local::uses)
        .thenApply(report -> {
          List<Integer> usedBy =
              report.brokers().entrySet().stream()
                  .filter(Map.Entry::getValue)
                  .map(Map.Entry::getKey)
                  .toList();
          Review review =
              usedBy.isEmpty()
                  ? Review.SAFE
                  : Review.of(
                      Risk.of(
                              Risk.Kind.LOSES_ACCESS,
                              "user " + user,
                              "Nodes " + usedBy + " authenticate with this name.")
                          .requiringConsent());
          return new DisconnectPlan(user, tokens.ids(Set.of(user)), review);
        });
  }

  /// The connections close first, so that they create no further token.
  @Override
  public CompletionStage<?> apply(OperationContext context, String id, DisconnectPlan plan) {
    return nodes
        .collect(
            LocalCredentials.DISCONNECT, new ScramNames(List.of(plan.user())), local::disconnect)
        .thenCompose(report -> {
          if (report.brokers().isEmpty()) {
            throw new InvalidRequestException(
                "The user exists, and would reconnect. Remove it first.");
          }
          return tokens
              .expire(context.caller(), Set.of(plan.user()))
              .thenAccept(withTokens -> {
                var failed = new TreeMap<>(withTokens);
                failed.putAll(report.unavailable());
                RevokeHandler.requireAll(
                    "These nodes have not closed the user's connections", failed);
              });
        });
  }

  @Override
  public AuditEntry auditEntry(DisconnectRequest request) {
    return new AuditEntry(
        ResourceType.USER,
        request.user(),
        "close the connections, and expire the delegation tokens");
  }
}
