package io.millrace.server.api.controller;

import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import io.millrace.server.api.security.TokenRequests;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.controller.Controller;

/// CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken at the controller.
record TokenCalls(Controller controller, ControllerContexts contexts, Authorization authorization) {

  CompletionStage<? extends ApiMessage> create(
      Request request, CreateDelegationTokenRequestData body, boolean forwarded) {
    ApiMessage refusal = TokenRequests.refusal(authorization, request, body, forwarded);
    return refusal != null
        ? CompletableFuture.completedFuture(refusal)
        : controller
            .createDelegationToken(contexts.of(request), body)
            .thenApply(made -> inVersion(request.version(), made));
  }

  /// Old versions have no room for who has asked.
  private static ApiMessage inVersion(short version, CreateDelegationTokenResponseData made) {
    return CreateDelegationTokenResponse.prepareResponse(
            version,
            0,
            Errors.forCode(made.errorCode()),
            new KafkaPrincipal(made.principalType(), made.principalName()),
            new KafkaPrincipal(
                made.tokenRequesterPrincipalType(), made.tokenRequesterPrincipalName()),
            made.issueTimestampMs(),
            made.expiryTimestampMs(),
            made.maxTimestampMs(),
            made.tokenId(),
            ByteBuffer.wrap(made.hmac()))
        .data();
  }

  CompletionStage<? extends ApiMessage> renew(
      Request request, RenewDelegationTokenRequestData body, boolean forwarded) {
    ApiMessage refusal = TokenRequests.refusal(authorization, request, body, forwarded);
    return refusal != null
        ? CompletableFuture.completedFuture(refusal)
        : controller.renewDelegationToken(contexts.of(request), body);
  }

  CompletionStage<? extends ApiMessage> expire(
      Request request, ExpireDelegationTokenRequestData body, boolean forwarded) {
    ApiMessage refusal = TokenRequests.refusal(authorization, request, body, forwarded);
    return refusal != null
        ? CompletableFuture.completedFuture(refusal)
        : controller.expireDelegationToken(contexts.of(request), body);
  }
}
