package io.millrace.server.api.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.connection.ApiCaller;
import io.millrace.runtime.Clock;
import io.millrace.security.Authorization;
import io.millrace.virtual.VirtualWorld;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.controller.ControllerRequestContext;
import org.junit.jupiter.api.Test;

/// What clients of each version are told of a token that was made for them.
class TokenCallsTest {

  private static final class Maker extends FakeController {
    @Override
    public CompletableFuture<CreateDelegationTokenResponseData> createDelegationToken(
        ControllerRequestContext context, CreateDelegationTokenRequestData request) {
      return CompletableFuture.completedFuture(
          new CreateDelegationTokenResponseData()
              .setPrincipalType("User")
              .setPrincipalName("alice")
              .setTokenRequesterPrincipalType("User")
              .setTokenRequesterPrincipalName("bob")
              .setTokenId("token")
              .setHmac(new byte[] {1, 2}));
    }
  }

  @Test
  void everyVersionHasRoomForTheAnswer() {
    Clock clock = VirtualWorld.builder(1).build().node("controller").clock();
    TokenCalls calls =
        new TokenCalls(
            new Maker(),
            new ControllerContexts(clock, ClientQuotas.usual(clock)),
            Authorization.ALLOW_ALL);
    ApiKeys api = ApiKeys.CREATE_DELEGATION_TOKEN;
    for (short version = api.oldestVersion(); version <= api.latestVersion(); version++) {
      ApiMessage answer =
          calls
              .create(
                  ApiCaller.ofBroker().request(api, version),
                  new CreateDelegationTokenRequestData(),
                  true)
              .toCompletableFuture()
              .join();

      CreateDelegationTokenResponseData read =
          new CreateDelegationTokenResponseData(
              MessageUtil.toByteBufferAccessor(answer, version), version);
      assertThat(read.tokenId()).isEqualTo("token");
      assertThat(read.principalName()).isEqualTo("alice");
      assertThat(read.tokenRequesterPrincipalName()).isEqualTo(version < 3 ? "" : "bob");
    }
  }
}
