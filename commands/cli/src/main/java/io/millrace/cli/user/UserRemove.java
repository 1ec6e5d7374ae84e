package io.millrace.cli.user;

import io.millrace.admin.acl.UserChange;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user remove`.
@Command(
    name = "remove",
    description = {
      "Delete a user's credentials. Prints the plan; --execute applies it.",
      "Open connections remain until their session expires (connections.max.reauth.ms).",
      "The user's ACLs remain: see millrace acl remove."
    })
final class UserRemove extends AdminCommand {
  @Parameters(paramLabel = "USER", description = "The name.")
  String user = "";

  @Option(names = "--execute", description = "Remove the user; otherwise it is only shown.")
  boolean execute;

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
    List<ScramCredentialInfo> credentials = Users.all(admin).get(name);
    if (credentials == null) {
      throw CommandFailure.failed("there is no user " + name, "list the users: millrace user list");
    }
    if (execute) {
      List<UserScramCredentialAlteration> deletions =
          credentials.stream()
              .<UserScramCredentialAlteration>map(
                  each -> new UserScramCredentialDeletion(name, each.mechanism()))
              .toList();
      Users.change(admin, name, deletions);
    }
    String result = execute ? "removed" : "would be removed";
    if (json.wanted()) {
      console.json(
          Json.object("user", name, "mechanisms", Users.mechanisms(credentials), "result", result));
    } else {
      console.line("user " + name + " " + result);
      console.note(
          "Any ACLs of this user remain, and apply to a new user with the name: see millrace acl remove.");
      if (!execute) {
        console.note("Nothing was changed. Add --execute to apply it.");
      }
    }
    return ExitCode.OK;
  }
}
