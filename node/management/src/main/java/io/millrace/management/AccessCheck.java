package io.millrace.management;

import io.millrace.admin.acl.AccessQuery;
import io.millrace.admin.acl.AclWords;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.text.InvalidInput;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Serves `acl-check`. A denial is hypothetical, so it is not audited.
public record AccessCheck(Authorization authorization, List<String> superUsers) {
  public void register(OperationRegistry registry) {
    registry.read(
        AccessQuery.OPERATION,
        (context, query) -> CompletableFuture.completedFuture(decide(context.caller(), query)));
  }

  private AccessQuery.Decision decide(Caller caller, AccessQuery query) {
    try {
      var decision =
          query.decide((principal, address, operation, type, name) ->
              authorization.allows(
                  caller.onBehalfOf(caller.api(), principal, address, null),
                  operation,
                  type,
                  name,
                  Authorization.Refusal.QUIET));
      boolean listed = superUsers.contains(AclWords.principal(query.principal()));
      return new AccessQuery.Decision(decision.allowed(), listed && decision.allowed());
    } catch (InvalidInput e) {
      throw new InvalidRequestException(RequestParser.quote(String.valueOf(e.getMessage())), e);
    }
  }
}
