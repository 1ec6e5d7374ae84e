package io.millrace.cli.group;

import io.millrace.admin.group.GroupReader;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import picocli.CommandLine.Command;

/// `millrace group list`.
@Command(name = "list", description = "List groups of all types.")
public final class GroupList extends AdminCommand {
  public GroupList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    List<GroupListing> groups =
        Failures.await("groups", admin.listGroups().all()).stream()
            .sorted(Comparator.comparing(GroupListing::groupId))
            .toList();
    for (GroupListing group : groups) {
      String type = group.type().map(Object::toString).orElse("unknown");
      String state = group.groupState().map(Object::toString).orElse("unknown");
      if (json.wanted()) {
        console.json(
            Json.object(
                "group",
                group.groupId(),
                "type",
                type,
                "protocol",
                group.protocol(),
                "state",
                state));
      } else {
        console.line(
            String.format(
                Locale.ROOT, "%-40s %-9s %s", TerminalText.oneLine(group.groupId()), type, state));
      }
    }
    console.flush();
    requireAllCoordinators(admin);
    return ExitCode.OK;
  }

  /// Fails if a list of all groups may be incomplete.
  static void requireAllCoordinators(Admin admin) {
    if (new GroupReader(admin).hasOfflineCoordinator()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "groups may be missing: a group coordinator is unavailable",
          "check the cluster: millrace health");
    }
  }
}
