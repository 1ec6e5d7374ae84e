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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user add`.
@Command(
    name = "add",
    description = {
      "Add a SCRAM user. Prompts for the password.",
      "With an authorizer, a new user has no permissions: see millrace acl allow."
    })
final class UserAdd extends AdminCommand {

  private static final int MOST_ITERATIONS = 16_384;

  @Parameters(paramLabel = "USER", description = "The name.")
  String user = "";

  @Option(
      names = {"-m", "--mechanism"},
      paramLabel = "MECHANISM",
      description = "SCRAM-SHA-512 (default) or SCRAM-SHA-256. Repeatable.")
  List<String> mechanisms = List.of("SCRAM-SHA-512");

  @Option(
      names = "--iterations",
      paramLabel = "NUMBER",
      description = "4096 (default) to 16384; more slow down both guessing and authentication.")
  int iterations = UserChange.ITERATIONS;

  @Mixin PasswordInput input = new PasswordInput();

  private String password = "";

  UserAdd(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    UserChange.name(user);
    mechanisms.forEach(UserChange::mechanism);
    if (iterations < UserChange.ITERATIONS || iterations > MOST_ITERATIONS) {
      throw CommandFailure.usage(
          "--iterations " + iterations + " is not allowed",
          "choose from " + UserChange.ITERATIONS + " to " + MOST_ITERATIONS);
    }
    password = input.read(console, UserChange.name(user));
  }

  @Override
  protected int run(Admin admin) {
    String name = UserChange.name(user);
    if (Users.all(admin).containsKey(name)) {
      throw CommandFailure.failed(
          "user " + name + " exists", "to change the password: millrace user password " + name);
    }
    List<ScramCredentialInfo> credentials =
        mechanisms.stream()
            .map(UserChange::mechanism)
            .distinct()
            .map(mechanism -> new ScramCredentialInfo(mechanism, iterations))
            .toList();
    Users.set(admin, name, credentials, password);
    if (json.wanted()) {
      console.json(
          Json.object(
              "user", name, "mechanisms", Users.mechanisms(credentials), "result", "added"));
    } else {
      console.line("user " + name + " added");
    }
    return ExitCode.OK;
  }
}
