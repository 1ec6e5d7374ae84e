package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.acl.UserChange;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.plan.Review;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// Plans `add-user`, `set-password` and `delete-user`. A stored plan holds only the salted
/// password.
record UserPlanner(NodeView node, UserChange.Kind kind) implements Planner {
  private static final int MAX_PASSWORD_LENGTH = 4_096;

  @Override
  public PlannedChange plan(Visitor visitor, JsonNode request) throws CallFailure {
    visitor.require(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    String typed = request.path("user").asText("");
    // Another tool may have stored a name with blanks.
    String user =
        UserChange.name(
            kind != UserChange.Kind.ADD && !credentials(typed).isEmpty() ? typed : typed.strip());
    List<ScramCredentialInfo> existing = credentials(user);
    List<ScramCredentialInfo> credentials =
        kind != UserChange.Kind.ADD
            ? existing
            : List.of(
                new ScramCredentialInfo(
                    UserChange.mechanism(request.path("mechanism").asText("SCRAM-SHA-512")),
                    UserChange.ITERATIONS));
    // The controller accepts only one mechanism of a user per request.
    List<AlterUserScramCredentialsRequestData> alterations = new ArrayList<>();
    for (ScramCredentialInfo credential : credentials) {
      var alteration = new AlterUserScramCredentialsRequestData();
      alterations.add(alteration);
      if (kind == UserChange.Kind.REMOVE) {
        alteration
            .deletions()
            .add(
                new ScramCredentialDeletion()
                    .setName(user)
                    .setMechanism(credential.mechanism().type()));
      } else {
        alteration
            .upsertions()
            .add(upsertion(user, credential, request.path("password").asText("")));
      }
    }
    var change = new UserChange(kind, user, existing, credentials);
    return change
        .plan()
        .reviewed(review(visitor, user))
        .with(_ -> {
          if (!credentials(user).equals(existing)) {
            throw new CallFailure(409, "The user was changed after this plan was made");
          }
          for (var alteration : alterations) {
            new UserRequests(node).send(visitor, alteration);
          }
          return change.done();
        });
  }

  private Review review(Visitor visitor, String user) {
    return kind == UserChange.Kind.REMOVE && visitor.principal().getName().equals(user)
        ? UserChange.ofOwnRemoval(user)
        : Review.SAFE;
  }

  private List<ScramCredentialInfo> credentials(String user) {
    List<ScramCredentialInfo> credentials = new ArrayList<>();
    new TreeMap<>(node.image().scram().mechanisms())
        .forEach((mechanism, users) -> {
          var stored = users.get(user);
          if (stored != null) {
            credentials.add(new ScramCredentialInfo(mechanism, stored.iterations()));
          }
        });
    return credentials;
  }

  private static ScramCredentialUpsertion upsertion(
      String user, ScramCredentialInfo credential, String password) throws CallFailure {
    if (password.isEmpty() || password.length() > MAX_PASSWORD_LENGTH) {
      throw CallFailure.badRequest("A password has 1 to " + MAX_PASSWORD_LENGTH + " characters");
    }
    try {
      var formatter =
          new ScramFormatter(
              ScramMechanism.forMechanismName(credential.mechanism().mechanismName()));
      byte[] salt = formatter.secureRandomBytes();
      return new ScramCredentialUpsertion()
          .setName(user)
          .setMechanism(credential.mechanism().type())
          .setIterations(credential.iterations())
          .setSalt(salt)
          .setSaltedPassword(formatter.saltedPassword(password, salt, credential.iterations()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks an algorithm that SCRAM needs", e);
    }
  }
}
