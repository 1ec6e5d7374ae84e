package io.millrace.management.credential;

import io.millrace.admin.api.ClusterReport;
import io.millrace.config.NodeConfig;
import io.millrace.management.LocalApis;
import io.millrace.management.credential.LocalCredentials.ScramNames;
import io.millrace.security.Caller;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.security.DelegationTokenManager;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;

/// The delegation tokens of a principal whose credential is withdrawn. All of them are affected,
/// because any credential of a principal can read the secrets of all its tokens.
public record DerivedTokens(
    NodeConfig config, LocalApis apis, LocalCredentials local, NodeFanOut nodes) {

  List<String> ids(Set<String> users) {
    return of(users, local.image().get()).stream().map(TokenInformation::tokenId).toList();
  }

  private static List<TokenInformation> of(Set<String> users, MetadataImage image) {
    return image.delegationTokens().tokens().values().stream()
        .map(DelegationTokenData::tokenInformation)
        .filter(token ->
            users.stream()
                .anyMatch(
                    it -> token.ownerOrRenewer(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, it))))
        .sorted(Comparator.comparing(TokenInformation::tokenId))
        .toList();
  }

  /// Expires the tokens, and closes their connections.
  ///
  /// @return why a node has not closed them, by node id
  CompletionStage<Map<Integer, String>> expire(Caller caller, Set<String> users) {
    return expireUnconfirmed(caller, users, local.image().get())
        .thenCompose(ids ->
            ids.isEmpty()
                ? CompletableFuture.completedFuture(Map.<Integer, String>of())
                : nodes
                    .collect(LocalCredentials.DISCONNECT, new ScramNames(ids), local::disconnect)
                    .<Map<Integer, String>>thenApply(ClusterReport::unavailable));
  }

  /// Asks the controller to expire the users' tokens in this image.
  ///
  /// @return their ids
  CompletionStage<List<String>> expireUnconfirmed(
      Caller caller, Set<String> users, MetadataImage image) {
    var secrets =
        new DelegationTokenManager(
            new DelegationTokenManagerConfigs(config.values()),
            new DelegationTokenCache(List.of()));
    List<TokenInformation> tokens = secrets.isEnabled() ? of(users, image) : List.of();
    var expired = tokens.stream().map(it -> expire(caller, secrets.getDelegationToken(it)));
    return CompletableFuture.allOf(expired.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> tokens.stream().map(TokenInformation::tokenId).toList());
  }

  /// The controller accepts only a token's owner or renewers. A failure shows as a token that the
  /// nodes still have.
  private CompletableFuture<?> expire(Caller caller, DelegationToken token) {
    return apis.call(
        new Caller(
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            new KafkaPrincipal(
                token.tokenInfo().owner().getPrincipalType(), token.tokenInfo().owner().getName()),
            caller.listener(),
            SecurityProtocol.SASL_SSL,
            caller.address(),
            "on behalf of " + caller.principal(),
            caller.software()),
        new ExpireDelegationTokenRequestData().setHmac(token.hmac()).setExpiryTimePeriodMs(-1));
  }
}
