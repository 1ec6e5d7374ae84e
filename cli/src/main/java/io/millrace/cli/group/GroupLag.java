package io.millrace.cli.group;

import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.TerminalText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group lag`.
@Command(
    name = "lag",
    description = {
      "Show how many records groups have still to read, by topic; the largest lag first.",
      "Before a group's first commit all records of its partitions count."
    })
public final class GroupLag extends AdminCommand {
  @Parameters(arity = "0..*", paramLabel = "GROUP", description = "The groups (default: all).")
  List<String> groups = List.of();

  public GroupLag(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    List<CommandFailure> problems = new ArrayList<>();
    List<GroupProgress> found =
        new ArrayList<>(
            GroupProgress.of(
                admin, groups.isEmpty() ? GroupProgress.consumers(admin) : groups, problems));
    found.sort(Comparator.comparingLong(each -> -each.lag()));
    found.forEach(this::print);
    if (problems.size() == 1 && groups.size() == 1) {
      throw problems.getFirst();
    }
    console.flush();
    problems.forEach(console::failure);
    boolean whole = found.stream().allMatch(GroupProgress::isWhole);
    if (!whole) {
      console.note("Some partitions' leaders do not answer: millrace health");
    }
    return problems.isEmpty() && whole ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(GroupProgress progress) {
    if (json.wanted()) {
      console.json(progress.toJson());
      return;
    }
    console.line(
        String.format(
            Locale.ROOT,
            "%s  lag %d%s  %s  members %d",
            TerminalText.oneLine(progress.group().groupId()),
            progress.lag(),
            progress.isWhole() ? "" : " or more",
            progress.group().groupState(),
            progress.group().members().size()));
    SortedMap<String, List<GroupProgress.Position>> topics = new TreeMap<>();
    progress
        .partitions()
        .forEach(each ->
            topics.computeIfAbsent(each.partition().topic(), _ -> new ArrayList<>()).add(each));
    topics.forEach((topic, positions) -> {
      long lag = positions.stream().mapToLong(each -> Math.max(0, each.lag())).sum();
      long fresh = positions.stream().filter(each -> each.committed() == null).count();
      console.line(
          "  "
              + topic
              + "  lag "
              + lag
              + " in "
              + positions.size()
              + " partitions"
              + (fresh == 0 ? "" : ", nothing committed yet in " + fresh));
    });
  }
}
