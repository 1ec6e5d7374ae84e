package io.millrace.cli.user;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import picocli.CommandLine.Command;

/// `millrace user list`.
@Command(
    name = "list",
    description = {
      "List SCRAM users and their mechanisms.",
      "PLAIN and certificate users are not listed."
    })
final class UserList extends AdminCommand {
  UserList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    Map<String, List<ScramCredentialInfo>> users = Users.all(admin);
    users.forEach((name, credentials) -> {
      if (json.wanted()) {
        console.json(Json.object("user", name, "credentials", credentials(credentials)));
      } else {
        console.line(name + "  " + String.join(",", Users.mechanisms(credentials)));
      }
    });
    if (users.isEmpty() && !json.wanted()) {
      console.note("There is no user yet: millrace user add NAME");
    }
    return ExitCode.OK;
  }

  private static List<Map<String, Object>> credentials(List<ScramCredentialInfo> credentials) {
    return credentials.stream()
        .map(each ->
            Json.object(
                "mechanism", each.mechanism().mechanismName(), "iterations", each.iterations()))
        .toList();
  }
}
