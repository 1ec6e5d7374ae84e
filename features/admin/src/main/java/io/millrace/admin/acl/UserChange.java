package io.millrace.admin.acl;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.InvalidInput;
import io.millrace.admin.text.ShellCommand;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Adds or removes a SCRAM user, or changes a password. Plans and commands never contain the
/// password.
///
/// @param existing the user's current credentials; empty if the user does not exist
/// @param credentials those that are written or deleted
public record UserChange(
    Kind kind,
    String user,
    List<ScramCredentialInfo> existing,
    List<ScramCredentialInfo> credentials) {
  /// Kafka's minimum, and the default of its tools.
  public static final int ITERATIONS = 4_096;

  private static final String PREFIX = KafkaPrincipal.USER_TYPE + ":";

  /// Named after the subcommands of `millrace user`.
  public enum Kind {
    ADD,
    PASSWORD,
    REMOVE
  }

  /// Parses `alice` or `User:alice`.
  public static String name(String word) {
    String name = word.startsWith(PREFIX) ? word.substring(PREFIX.length()) : word;
    if (name.isEmpty() || name.equals("*")) {
      throw new InvalidInput("'" + word + "' is not a valid user name", "for example: alice");
    }
    return name;
  }

  public static ScramMechanism mechanism(String word) {
    ScramMechanism mechanism = ScramMechanism.fromMechanismName(word.toUpperCase(Locale.ROOT));
    if (mechanism == ScramMechanism.UNKNOWN) {
      throw new InvalidInput(
          "there is no mechanism " + word, "allowed: SCRAM-SHA-256, SCRAM-SHA-512");
    }
    return mechanism;
  }

  /// The risk of removing the user that the caller has signed in as.
  public static Review ofOwnRemoval(String user) {
    return Review.of(
        Risk.of(
                Risk.Kind.LOSES_ACCESS,
                "user " + user,
                "This is your own user. You can no longer sign in with its password.")
            .requiringConsent());
  }

  public Plan plan() {
    String mechanisms =
        credentials.stream()
            .map(it -> it.mechanism().mechanismName())
            .collect(Collectors.joining(", "));
    String missing = existing.isEmpty() ? "This user does not exist" : null;
    return switch (kind) {
      case ADD ->
          new Plan(
              "Add user " + user,
              rows(null, mechanisms, "Grant permissions with ACLs."),
              command(kind),
              null,
              existing.isEmpty() ? null : "This user already exists");
      case PASSWORD ->
          new Plan(
              "Change the password of " + user,
              rows(
                  mechanisms,
                  "new password",
                  "Open connections stay. To close them, delete the user and add it again."),
              command(kind),
              null,
              missing);
      case REMOVE ->
          new Plan(
              "Delete user " + user,
              rows(
                  mechanisms,
                  "deleted",
                  "The user's connections close, and its tokens expire. Its ACLs and quotas stay."),
              command(kind),
              user,
              missing);
    };
  }

  public Plan.Done done() {
    return switch (kind) {
      case ADD -> new Plan.Done("Added user " + user, command(Kind.REMOVE));
      case PASSWORD -> new Plan.Done("Changed the password of " + user, null);
      case REMOVE -> new Plan.Done("Deleted user " + user, null);
    };
  }

  private List<Plan.Row> rows(@Nullable String now, String then, String effect) {
    return List.of(new Plan.Row(user, now, then, effect, null));
  }

  private String command(Kind of) {
    var command =
        new ShellCommand(
            "user " + AclWords.word(of), user.startsWith(PREFIX) ? PREFIX + user : user);
    switch (of) {
      case ADD ->
          credentials.forEach(it -> command.option("--mechanism", it.mechanism().mechanismName()));
      case PASSWORD -> {}
      case REMOVE -> command.flag("--execute");
    }
    return command.toString();
  }
}
