package io.millrace.cli.cluster;

import static io.millrace.cli.command.CommandGroup.described;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.init.ClusterInit;
import io.millrace.cli.profile.Profiles;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// `millrace cluster`: the group of commands.
public final class ClusterCommands {

  private ClusterCommands() {}

  /// The group with its commands.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of(
            "cluster", "Set up a cluster on your hosts, or run a local one with faults.")
        .addSubcommand(new ClusterInit(console, Profiles::ofUser))
        .addSubcommand(new ClusterStart(console))
        .addSubcommand(new ClusterStatus(console))
        .addSubcommand(
            "kill", signal(console, ClusterSignal.Fault.KILL, "Kill a node or region (SIGKILL)."))
        .addSubcommand(
            "pause",
            signal(console, ClusterSignal.Fault.PAUSE, "Freeze a node or region (SIGSTOP)."))
        .addSubcommand(
            "resume",
            signal(console, ClusterSignal.Fault.RESUME, "Unfreeze a node or region (SIGCONT)."))
        .addSubcommand(
            "cut",
            described(
                new ClusterCut(console, ClusterCut.Action.CUT),
                "Cut off a region, or cut the link between two."))
        .addSubcommand(
            "heal",
            described(
                new ClusterCut(console, ClusterCut.Action.HEAL),
                "Restore links between regions (default: all)."))
        .addSubcommand(new ClusterProxy())
        .addSubcommand(new ClusterRestart(console))
        .addSubcommand(new ClusterStop(console));
  }

  private static CommandLine signal(
      Console console, ClusterSignal.Fault fault, String description) {
    return described(new ClusterSignal(console, fault), description);
  }
}
