package io.millrace.cli.group;

import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.topic.LogRange;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.Failures;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.Json;
import io.millrace.cli.command.TerminalText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group describe`.
@Command(
    name = "describe",
    description = "Show a consumer group: state, members, committed offsets, lag.")
public final class GroupDescribe extends AdminCommand {
  @Parameters(arity = "1..*", paramLabel = "GROUP", description = "The groups.")
  List<String> groups = List.of();

  public GroupDescribe(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    return each(
        groups,
        name -> {
          GroupSnapshot group =
              Failures.call("group " + name, () -> new GroupReader(admin).read(name));
          describe(
              group,
              group.progress(LogRange.read(admin, GroupSnapshot.partitions(List.of(group)))));
        });
  }

  private void describe(GroupSnapshot group, GroupProgress progress) {
    List<Map<String, Object>> members = group.members().stream().map(this::describe).toList();
    if (json.wanted()) {
      console.json(
          Json.object(
              "group", group.id(),
              "type", group.type().toString(),
              "state", group.state().toString(),
              "assignor", group.assignor(),
              "members", members,
              "offsets", LagOutput.json(progress)));
    } else {
      print(group, members, progress);
    }
  }

  private Map<String, Object> describe(GroupSnapshot.Member member) {
    return Json.object(
        "member",
        member.id(),
        "client",
        member.client(),
        "host",
        member.host(),
        "partitions",
        member.assigned().stream().map(Object::toString).sorted().toList());
  }

  private void print(
      GroupSnapshot group, List<Map<String, Object>> members, GroupProgress progress) {
    console.line(
        TerminalText.oneLine(group.id())
            + "  "
            + group.type()
            + "  "
            + group.state()
            + "  members "
            + members.size());
    for (Map<String, Object> member : members) {
      String client = TerminalText.oneLine(String.valueOf(member.get("client")));
      console.line("  " + client + " " + member.get("host") + " " + member.get("partitions"));
    }
    for (PartitionLag lag : progress.partitions()) {
      console.line(
          String.format(
              Locale.ROOT,
              "  %s  offset %s  end %s  lag %s%s",
              lag.partition(),
              Objects.toString(lag.committed(), "none"),
              lag.range() == null ? "unknown" : lag.range().end(),
              Objects.toString(lag.lag(), "unknown"),
              LagOutput.expired(lag.expired())));
    }
  }
}
