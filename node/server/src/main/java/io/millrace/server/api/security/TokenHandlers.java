package io.millrace.server.api.security;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.server.api.ClusterView;
import io.millrace.server.api.ForwardingHandler;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.security.DelegationTokenManager;

/// What a broker does for the delegation tokens of its clients.
public final class TokenHandlers {

  private final ClusterView cluster;
  private final Authorization authorization;

  /// Knows the secret that tokens are made with, where there is one.
  private final DelegationTokenManager secrets;

  public TokenHandlers(
      ClusterView cluster, Authorization authorization, DelegationTokenManager secrets) {
    this.cluster = cluster;
    this.authorization = authorization;
    this.secrets = secrets;
  }

  /// CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken. The broker knows how
  /// the client has signed in; all else is the controller's.
  public ApiHandler<ApiMessage> change(ForwardingHandler forwarding) {
    return (request, body, out) -> {
      ApiMessage refusal = TokenRequests.refusal(authorization, request, body, false);
      if (refusal == null) {
        forwarding.handle(request, body, out);
      } else {
        out.respond(refusal);
      }
    };
  }

  /// DescribeDelegationToken: the client's own tokens, and others' where it has the right.
  public ApiHandler<DescribeDelegationTokenRequestData> description() {
    return this::describe;
  }

  private void describe(Request request, DescribeDelegationTokenRequestData body, Responder out) {
    if (TokenRequests.isOfStranger(request.caller(), false)) {
      respond(request, out, Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, List.of());
    } else if (!secrets.isEnabled()) {
      respond(request, out, Errors.DELEGATION_TOKEN_AUTH_DISABLED, List.of());
    } else {
      Optional<List<KafkaPrincipal>> owners =
          Optional.ofNullable(body.owners())
              .map(named ->
                  named.stream()
                      .map(
                          owner -> new KafkaPrincipal(owner.principalType(), owner.principalName()))
                      .toList());
      respond(
          request,
          out,
          Errors.NONE,
          cluster.image().delegationTokens().tokens().values().stream()
              .map(DelegationTokenData::tokenInformation)
              .filter(token -> isShown(request.caller(), owners, token))
              .map(secrets::getDelegationToken)
              .toList());
    }
  }

  private boolean isShown(
      Caller caller, Optional<List<KafkaPrincipal>> owners, TokenInformation token) {
    return DelegationTokenManager.filterToken(
        caller.principal(),
        owners,
        token,
        id ->
            authorization.allows(caller, AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, id),
        owner ->
            authorization.allows(
                caller, AclOperation.DESCRIBE_TOKENS, ResourceType.USER, owner.toString()));
  }

  private static void respond(
      Request request, Responder out, Errors error, List<DelegationToken> tokens) {
    out.respond(new DescribeDelegationTokenResponse(request.version(), 0, error, tokens).data());
  }
}
