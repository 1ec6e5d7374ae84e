package io.millrace.cli.group;

import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.Json;
import io.millrace.cli.command.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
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
          List<CommandFailure> problems = new ArrayList<>();
          GroupProgress.of(admin, List.of(name), problems).forEach(this::describe);
          if (!problems.isEmpty()) {
            throw problems.getFirst();
          }
        });
  }

  private void describe(GroupProgress progress) {
    ConsumerGroupDescription group = progress.group();
    List<Map<String, Object>> offsets =
        progress.partitions().stream().map(GroupProgress.Position::toJson).toList();
    List<Map<String, Object>> members = group.members().stream().map(this::describe).toList();
    if (json.wanted()) {
      console.json(
          Json.object(
              "group", group.groupId(),
              "type", group.type().toString(),
              "state", group.groupState().toString(),
              "assignor", group.partitionAssignor(),
              "members", members,
              "offsets", offsets));
    } else {
      print(group, members, offsets);
    }
  }

  private Map<String, Object> describe(MemberDescription member) {
    return Json.object(
        "member",
        member.consumerId(),
        "client",
        member.clientId(),
        "host",
        member.host(),
        "partitions",
        member.assignment().topicPartitions().stream().map(Object::toString).sorted().toList());
  }

  private void print(
      ConsumerGroupDescription group,
      List<Map<String, Object>> members,
      List<Map<String, Object>> offsets) {
    console.line(
        TerminalText.oneLine(group.groupId())
            + "  "
            + group.type()
            + "  "
            + group.groupState()
            + "  members "
            + members.size());
    for (Map<String, Object> member : members) {
      String client = TerminalText.oneLine(String.valueOf(member.get("client")));
      console.line("  " + client + " " + member.get("host") + " " + member.get("partitions"));
    }
    for (Map<String, Object> offset : offsets) {
      console.line(
          String.format(
              Locale.ROOT,
              "  %s-%s  offset %s  end %s  lag %s",
              offset.get("topic"),
              offset.get("partition"),
              offset.get("offset") == null ? "none" : offset.get("offset"),
              offset.get("end_offset"),
              offset.get("lag")));
    }
  }
}
