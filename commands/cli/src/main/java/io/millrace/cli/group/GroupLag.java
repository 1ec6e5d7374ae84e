package io.millrace.cli.group;

import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.group.UnreadTimes;
import io.millrace.admin.text.Counts;
import io.millrace.admin.topic.LogRange;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group lag`.
@Command(
    name = "lag",
    description = {
      "Show consumer lag by group and topic, largest first, and the age of the oldest unread record.",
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
    List<String> ids =
        groups.isEmpty()
            ? GroupReader.consumers(Failures.await("groups", admin.listGroups().all()))
            : groups;
    List<GroupSnapshot> snapshots =
        new GroupReader(admin).read(ids, (id, e) -> problems.add(Failures.of("group " + id, e)));
    var ranges = LogRange.read(admin, GroupSnapshot.partitions(snapshots));
    LagSnapshot lag =
        new UnreadTimes(management(admin))
            .addTo(new LagSnapshot(true, 0, snapshots, List.of(), ranges));
    var progressOf = lag.progress();
    var ages = new LagOutput.Ages(lag.arrivalTimes(), System.currentTimeMillis());
    record Row(GroupSnapshot group, GroupProgress progress) {}
    List<Row> found =
        snapshots.stream()
            .map(group -> new Row(group, progressOf.apply(group)))
            .sorted(Comparator.comparingLong(row -> -row.progress.lag()))
            .toList();
    found.forEach(row -> print(row.group, row.progress, ages));
    if (problems.size() == 1 && groups.size() == 1) {
      throw problems.getFirst();
    }
    console.flush();
    problems.forEach(console::failure);
    boolean whole = found.stream().allMatch(row -> row.progress.isComplete());
    if (!whole) {
      console.note("Some partitions' leaders do not respond: millrace health");
    }
    if (groups.isEmpty()) {
      GroupList.requireAllCoordinators(admin);
    }
    return problems.isEmpty() && whole ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(GroupSnapshot group, GroupProgress progress, LagOutput.Ages ages) {
    if (json.wanted()) {
      console.json(
          Json.object(
              "group",
              group.id(),
              "state",
              group.state().toString(),
              "members",
              group.members().size(),
              "lag",
              progress.lag(),
              "lag_complete",
              progress.isComplete(),
              "expired",
              progress.expired(),
              "age_ms",
              ages.json(progress),
              "partitions",
              ages.partitions(progress)));
      return;
    }
    console.line(
        "%s  %s  %s  members %s"
            .formatted(
                TerminalText.oneLine(group.id()),
                LagOutput.total(progress),
                group.state(),
                group.members().size()));
    for (String name : progress.topics()) {
      GroupProgress topic = progress.filter(it -> it.partition().topic().equals(name));
      int uncommitted = topic.filter(it -> it.committed() == null).partitions().size();
      console.line(
          "  %s  %s in %s"
                  .formatted(
                      name,
                      LagOutput.total(topic),
                      Counts.of(topic.partitions().size(), "partition"))
              + ages.text(topic)
              + LagOutput.expired(topic.expired())
              + (uncommitted == 0 ? "" : ", nothing committed yet in " + uncommitted));
    }
  }
}
