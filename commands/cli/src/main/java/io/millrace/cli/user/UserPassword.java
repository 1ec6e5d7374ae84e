package io.millrace.cli.user;

import io.millrace.admin.acl.UserChange;
import io.millrace.admin.text.ShellCommand;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace user password`.
@Command(
    name = "password",
    description = {
      "Change a user's password for all of the user's mechanisms.",
      "Open connections stay. To close them, remove the user and add it again."
    })
final class UserPassword extends AdminCommand {
  @Parameters(paramLabel = "USER", description = "The name.")
  String user = "";

  @Mixin PasswordInput input = new PasswordInput();

  private String password = "";

  UserPassword(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    password = input.read(console, UserChange.name(user));
  }

  @Override
  protected int run(Admin admin) {
    String name = UserChange.name(user);
    List<ScramCredentialInfo> credentials = Users.all(admin).get(name);
    if (credentials == null) {
      throw CommandFailure.failed(
          "there is no user " + name, "create it: millrace user add " + name);
    }
    Users.set(admin, name, credentials, password);
    if (json.wanted()) {
      console.json(
          Json.object(
              "user", name, "mechanisms", Users.mechanisms(credentials), "result", "changed"));
    } else {
      console.line("password of " + name + " changed");
      console.note(
          "Its open connections stay. If the former password has leaked, close them: "
              + new ShellCommand("user remove", user).flag("--disconnect").flag("--execute")
              + ", and add the user again.");
    }
    return ExitCode.OK;
  }
}
