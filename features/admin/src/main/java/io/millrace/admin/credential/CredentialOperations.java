package io.millrace.admin.credential;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The operations that withdraw credentials.
public final class CredentialOperations {
  public static final Operation<RevokeRequest, RevokePlan> REVOKE =
      Operation.change(
          "certificates/revoke",
          "Revokes a certificate on all nodes, closes its connections, and expires the delegation tokens of its principal.",
          RevokeRequest.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, List<BackupItem.Revocation>> REVOKED =
      Operation.status(
          "certificates/revoked",
          "The certificates that the cluster has revoked, without those in CRL files.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<DisconnectRequest, DisconnectPlan> DISCONNECT =
      Operation.change(
          "users/disconnect",
          "Closes the connections of a removed SCRAM user, and expires its delegation tokens.",
          DisconnectRequest.class,
          new TypeReference<>() {});

  public record RevokeRequest(
      @JsonPropertyDescription("In hexadecimal.") String serial,
      @JsonPropertyDescription("Such as CN=Millrace CA.") String issuer,
      @JsonPropertyDescription("Needed to find its delegation tokens.") @Nullable String subject,
      @JsonPropertyDescription("True if it has no host name, so that no node can use it.")
          @Nullable Boolean clientOnly,
      List<String> accept)
      implements Consent {}

  /// @param tokens the ids of the delegation tokens to expire
  /// @param usedBy the nodes that present the certificate
  /// @param unavailable why a node cannot confirm the revocation, by node id
  public record RevokePlan(
      BackupItem.Revocation certificate,
      List<String> tokens,
      List<Integer> usedBy,
      SortedMap<Integer, String> unavailable,
      Review review)
      implements Reviewed {}

  public record DisconnectRequest(String user, List<String> accept) implements Consent {}

  /// @param tokens the ids of the delegation tokens to expire
  public record DisconnectPlan(String user, List<String> tokens, Review review)
      implements Reviewed {}

  public static Risk revokesCa(String serial) {
    return Risk.of(
            Risk.Kind.LOSES_ACCESS,
            "certificate " + serial,
            "It is a CA, so all certificates that it has issued would be refused for good.")
        .requiringConsent();
  }

  private CredentialOperations() {}
}
