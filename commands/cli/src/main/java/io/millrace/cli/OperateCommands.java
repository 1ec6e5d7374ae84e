package io.millrace.cli;

import static io.millrace.cli.command.CommandGroup.described;

import io.millrace.cli.broker.BrokerCordon;
import io.millrace.cli.broker.BrokerDrain;
import io.millrace.cli.broker.BrokerList;
import io.millrace.cli.broker.BrokerRemove;
import io.millrace.cli.broker.ScrubShow;
import io.millrace.cli.broker.ScrubStart;
import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.partition.PartitionBalance;
import io.millrace.cli.partition.PartitionCancel;
import io.millrace.cli.partition.PartitionElect;
import io.millrace.cli.partition.PartitionMove;
import io.millrace.cli.partition.PartitionReassign;
import io.millrace.cli.partition.PartitionStatus;
import io.millrace.cli.quorum.QuorumAdd;
import io.millrace.cli.quorum.QuorumDescribe;
import io.millrace.cli.quorum.QuorumRecover;
import io.millrace.cli.quorum.QuorumRemove;
import io.millrace.cli.top.ClientList;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The groups of commands.
public final class OperateCommands {
  private OperateCommands() {}

  /// `millrace client`.
  public static CommandLine client(Console console) {
    return CommandGroup.of("client", "List the applications that use the cluster.")
        .addSubcommand(new ClientList(console));
  }

  /// `millrace partition`.
  public static CommandLine partition(Console console) {
    return CommandGroup.of(
            "partition", "Reassign partitions, elect leaders, and show their status.")
        .addSubcommand(new PartitionReassign(console))
        .addSubcommand(new PartitionMove(console))
        .addSubcommand(new PartitionBalance(console))
        .addSubcommand(new PartitionElect(console))
        .addSubcommand(new PartitionStatus(console))
        .addSubcommand(new PartitionCancel(console));
  }

  /// `millrace broker`.
  public static CommandLine broker(Console console) {
    return CommandGroup.of("broker", "List, cordon, drain and remove brokers.")
        .addSubcommand(new BrokerList(console))
        .addSubcommand(new BrokerDrain(console))
        .addSubcommand(
            "cordon",
            described(new BrokerCordon(console, true), "Stop placing new replicas on a broker."))
        .addSubcommand(
            "uncordon",
            described(new BrokerCordon(console, false), "Let a broker take replicas again."))
        .addSubcommand(new BrokerRemove(console));
  }

  /// `millrace scrub`.
  public static CommandLine scrub(Console console) {
    return CommandGroup.of("scrub", "Search the stored records for corruption.")
        .addSubcommand(new ScrubStart(console))
        .addSubcommand(new ScrubShow(console));
  }

  /// `millrace quorum`.
  public static CommandLine quorum(Console console) {
    return CommandGroup.of(
            "quorum", "Show the controllers' quorum, change its voters, or recover it.")
        .addSubcommand(new QuorumDescribe(console))
        .addSubcommand(new QuorumAdd(console))
        .addSubcommand(new QuorumRemove(console))
        .addSubcommand(new QuorumRecover(console));
  }
}
