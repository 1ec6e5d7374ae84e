package io.millrace.server.api.security;

import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.security.DelegationTokenManager;
import org.jspecify.annotations.Nullable;

/// Who may ask for what about delegation tokens, before the controller is asked.
public final class TokenRequests {

  private TokenRequests() {}

  /// Whether the client has not proved who it is, or only by another token.
  ///
  /// @param forwarded whether a broker has looked at the client's connection
  static boolean isOfStranger(Caller caller, boolean forwarded) {
    KafkaPrincipal principal = caller.principal();
    boolean proved =
        switch (caller.protocol()) {
          case PLAINTEXT -> false;
          case SSL -> !principal.equals(KafkaPrincipal.ANONYMOUS);
          case SASL_PLAINTEXT, SASL_SSL -> true;
        };
    return principal.tokenAuthenticated() || !(forwarded || proved);
  }

  /// The answer to a change of tokens that is not for this client; null where it is.
  public static @Nullable ApiMessage refusal(
      Authorization authorization, Request request, ApiMessage body, boolean forwarded) {
    boolean stranger = isOfStranger(request.caller(), forwarded);
    Errors refused = stranger ? Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED : Errors.NONE;
    return switch (body) {
      case CreateDelegationTokenRequestData create -> {
        KafkaPrincipal owner = owner(request, create);
        if (refused == Errors.NONE) {
          refused = refusal(authorization, request, create, owner);
        }
        yield refused == Errors.NONE
            ? null
            : CreateDelegationTokenResponse.prepareResponse(
                    request.version(), 0, refused, owner, request.principal())
                .data();
      }
      case RenewDelegationTokenRequestData _ when stranger ->
          new RenewDelegationTokenResponseData()
              .setErrorCode(refused.code())
              .setExpiryTimestampMs(DelegationTokenManager.ERROR_TIMESTAMP);
      case ExpireDelegationTokenRequestData _ when stranger ->
          new ExpireDelegationTokenResponseData()
              .setErrorCode(refused.code())
              .setExpiryTimestampMs(DelegationTokenManager.ERROR_TIMESTAMP);
      default -> null;
    };
  }

  private static KafkaPrincipal owner(Request request, CreateDelegationTokenRequestData create) {
    String name = create.ownerPrincipalName();
    return name == null || name.isEmpty()
        ? request.principal()
        : new KafkaPrincipal(Objects.requireNonNullElse(create.ownerPrincipalType(), ""), name);
  }

  private static Errors refusal(
      Authorization authorization,
      Request request,
      CreateDelegationTokenRequestData create,
      KafkaPrincipal owner) {
    if (owner.getPrincipalType().isEmpty()) {
      return Errors.INVALID_PRINCIPAL_TYPE;
    }
    if (!owner.equals(request.principal())
        && !authorization.allows(
            request.caller(), AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString())) {
      return Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
    }
    return create.renewers().stream()
            .allMatch(renewer -> renewer.principalType().equals(KafkaPrincipal.USER_TYPE))
        ? Errors.NONE
        : Errors.INVALID_PRINCIPAL_TYPE;
  }
}
