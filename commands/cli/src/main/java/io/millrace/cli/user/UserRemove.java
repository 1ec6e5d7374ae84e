package io.millrace.cli.user;

import io.millrace.admin.acl.UserChange;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.plan.Review;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user remove`.
@Command(
    name = "remove",
    description = {
      "Delete a user's credentials. Prints the plan; --execute applies it.",
      "The brokers close the user's connections, and expire its delegation tokens.",
      "The user's ACLs remain: see millrace acl remove."
    })
final class UserRemove extends AdminCommand {
  @Parameters(paramLabel = "USER", description = "The name.")
  String user = "";

  @Option(names = "--execute", description = "Remove the user; otherwise it is only shown.")
  boolean execute;

  @Option(
      names = "--disconnect",
      description =
          "Wait until each node has closed the user's connections, including those between brokers. Works for a removed user too.")
  boolean disconnect;

  @Mixin AcceptOption accept = new AcceptOption();

  UserRemove(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    UserChange.name(user);
  }

  @Override
  protected int run(Admin admin) {
    String name = UserChange.name(user);
    List<ScramCredentialInfo> credentials = Users.all(admin).getOrDefault(name, List.of());
    if (credentials.isEmpty() && !disconnect) {
      throw CommandFailure.failed("there is no user " + name, "list the users: millrace user list");
    }
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    var request = new CredentialOperations.DisconnectRequest(name, accept.names());
    Review review =
        !credentials.isEmpty() && name.equals(Users.own(clientConfig))
            ? UserChange.ofOwnRemoval(name)
            : Review.SAFE;
    if (disconnect) {
      review =
          review.and(
              Failures.awaitSince08(
                      "nothing was changed",
                      management.read(CredentialOperations.DISCONNECT, request))
                  .review());
    }
    if (execute) {
      accept.require(review);
    }
    PlanOutput.print(console, review);
    if (execute && !credentials.isEmpty()) {
      List<UserScramCredentialAlteration> deletions =
          credentials.stream()
              .<UserScramCredentialAlteration>map(
                  each -> new UserScramCredentialDeletion(name, each.mechanism()))
              .toList();
      Users.change(admin, name, deletions);
    }
    if (execute && disconnect) {
      Failures.awaitSince08(
          "user " + name + " is removed, but not disconnected",
          management.apply(CredentialOperations.DISCONNECT, UUID.randomUUID().toString(), request));
    }
    String result = execute ? "removed" : "would be removed";
    if (json.wanted()) {
      console.json(
          Json.object(
              "user",
              name,
              "mechanisms",
              Users.mechanisms(credentials),
              "result",
              result,
              "disconnected",
              execute && disconnect));
    } else {
      console.line(
          "user "
              + name
              + " "
              + result
              + (disconnect ? ", with its connections and delegation tokens" : ""));
      if (!disconnect) {
        console.note(
            "Brokers since release 0.9 close its connections, and expire its delegation tokens. With --disconnect, each node confirms that.");
      }
      console.note(
          "Any ACLs of this user remain, and apply to a new user with the name: see millrace acl remove.");
      if (!execute) {
        console.note("Nothing was changed. Add --execute to apply it.");
      }
    }
    return ExitCode.OK;
  }
}
