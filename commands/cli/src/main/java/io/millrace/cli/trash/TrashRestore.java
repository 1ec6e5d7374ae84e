package io.millrace.cli.trash;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.Console;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace trash restore`.
@Command(name = "restore", description = "Restore records as a topic, or a group's former offsets.")
final class TrashRestore extends TrashCommand {
  @Parameters(
      paramLabel = "ENTRY",
      description = "An id, or a topic or group for its newest entry.")
  String name = "";

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The topic to create. Default: its former name.")
  @Nullable String as;

  @Option(
      names = "--topic-config",
      paramLabel = "KEY=VALUE",
      description = "Override a setting of the topic.")
  List<String> settings = new ArrayList<>();

  @Option(names = "--group", description = "The name is that of a group.")
  boolean group;

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  @Mixin AcceptOption accept = new AcceptOption();

  TrashRestore(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    super.check();
    settings.replaceAll(word -> {
      String[] parts = word.split("=", 2);
      return parts.length < 2 ? word : parts[0] + "=" + SettingUnits.convert(parts[0], parts[1]);
    });
  }

  @Override
  void run(ManagementClient management) {
    var plan =
        Futures.get(
            management.read(
                TrashOperations.RESTORE,
                new TrashOperations.Restore(
                    name, group ? TrashEntry.GROUP : null, as, settings, accept.names())));
    TrashEntry entry = plan.entry();
    if (!plan.review().refusals().isEmpty()) {
      accept.require(plan.review());
    }
    print(entry);
    for (Risk.Range range : plan.partitions()) {
      print("  " + range.partition() + "  " + plan.describe(range));
    }
    plan.settings().forEach((key, value) -> print("  " + key + "=" + value));
    if (!entry.isGroup()) {
      plan.groups().forEach(id -> print("  offsets of group " + id));
    }
    plan.notes().forEach(note -> print("  " + note));
    console.flush();
    PlanOutput.print(console, plan.review());
    if (execute) {
      accept.require(plan.review());
      apply(management, TrashOperations.RESTORE, plan.request(settings, accept.names()));
    }
    finish(plan, execute, entry.type() + " " + plan.target() + " restored");
  }
}
