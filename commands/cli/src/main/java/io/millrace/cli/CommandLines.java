package io.millrace.cli;

import io.millrace.cli.acl.AclCommands;
import io.millrace.cli.apply.ApplyCommand;
import io.millrace.cli.apply.ExportCommand;
import io.millrace.cli.cdc.CdcCommands;
import io.millrace.cli.cert.CertCommands;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.cluster.ClusterCommands;
import io.millrace.cli.cluster.RandomUuidCommand;
import io.millrace.cli.command.Examples;
import io.millrace.cli.command.QuantityOptions;
import io.millrace.cli.completion.CompletionCommand;
import io.millrace.cli.connect.ConnectCommands;
import io.millrace.cli.demo.DemoCommand;
import io.millrace.cli.demo.DemoCommerce;
import io.millrace.cli.demo.DemoRegions;
import io.millrace.cli.doctor.DoctorCommand;
import io.millrace.cli.feature.FeatureCommands;
import io.millrace.cli.health.HealthCommand;
import io.millrace.cli.health.ProbeCommand;
import io.millrace.cli.link.LinkCommands;
import io.millrace.cli.load.LoadCommand;
import io.millrace.cli.log.LogCommands;
import io.millrace.cli.node.AotTrainCommands;
import io.millrace.cli.node.DevCommand;
import io.millrace.cli.node.StartCommand;
import io.millrace.cli.profile.ProfileCommands;
import io.millrace.cli.quota.QuotaCommands;
import io.millrace.cli.records.ConsumeCommand;
import io.millrace.cli.records.ProduceCommand;
import io.millrace.cli.sim.Sim;
import io.millrace.cli.size.SizeCommand;
import io.millrace.cli.tier.TierCommands;
import io.millrace.cli.top.TopCommand;
import io.millrace.cli.trash.TrashCommands;
import io.millrace.cli.txn.TxnCommands;
import io.millrace.cli.user.UserCommands;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.UnmatchedArgumentException;

/// The commands as picocli sees them.
///
/// Only the command that was named is loaded; all of them are where none was (help, a typing
/// error).
final class CommandLines {
  private static final List<String> COMMANDS =
      List.of(
          "dev",
          "start",
          "random-uuid",
          "cluster",
          "health",
          "top",
          "probe",
          "topic",
          "produce",
          "consume",
          "group",
          "client",
          "config",
          "acl",
          "quota",
          "user",
          "apply",
          "export",
          "cert",
          "partition",
          "broker",
          "quorum",
          "feature",
          "scrub",
          "txn",
          "link",
          "trash",
          "tier",
          "backup",
          "connect",
          "cdc",
          "profile",
          "completion",
          "demo",
          "log",
          "doctor",
          "size",
          "load",
          "bench",
          "sim",
          "aot-train-commands");

  private CommandLines() {}

  /// Runs one command line.
  ///
  /// @return one of [ExitCode]
  static int run(Console console, String... args) {
    return commandLine(console, args.length == 0 ? "" : args[0]).execute(args);
  }

  static CommandLine commandLine(Console console, String first) {
    var root = new CommandLine(new MillraceCommand());
    for (String name : needed(first)) {
      root.addSubcommand(name, command(console, name));
    }
    Examples.addTo(root);
    QuantityOptions.addTo(root);
    root.setOut(writer(console.out()));
    root.setErr(writer(console.err()));
    root.setUsageHelpWidth(100);
    root.setUsageHelpAutoWidth(console.terminal());
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setExecutionStrategy(parsed -> execute(console, parsed));
    root.setExecutionExceptionHandler((thrown, _, parsed) -> failed(console, parsed, thrown));
    root.setParameterExceptionHandler((wrong, _) -> misused(console, wrong));
    return root;
  }

  /// Every command that connects to a cluster runs under a [Deadline].
  private static int execute(Console console, ParseResult parsed) {
    boolean connects = client(parsed).isPresent();
    IntSupplier command = () -> new RunLast().execute(parsed);
    try {
      return connects ? new Deadline(System::nanoTime).enforce(command) : command.getAsInt();
    } catch (CommandFailure expired) {
      return failed(console, parsed, expired);
    }
  }

  private static int failed(Console console, ParseResult parsed, Exception thrown) {
    return Main.failed(
        console,
        thrown instanceof CommandFailure failure
            ? client(parsed).map(client -> client.explain(failure)).orElse(failure)
            : thrown);
  }

  private static Optional<ClientOptions> client(ParseResult parsed) {
    return parsed.asCommandLineList().getLast().getMixins().values().stream()
        .filter(ClientOptions.class::isInstance)
        .map(ClientOptions.class::cast)
        .findFirst();
  }

  private static List<String> needed(String first) {
    if (first.equals("--version") || first.equals("-V")) {
      return List.of();
    }
    return COMMANDS.contains(first) ? List.of(first) : COMMANDS;
  }

  private static Object command(Console console, String name) {
    return switch (name) {
      case "dev" -> new DevCommand(console);
      case "start" -> new StartCommand(console);
      case "random-uuid" -> new RandomUuidCommand(console);
      case "feature" -> FeatureCommands.commandLine(console);
      case "cluster" -> ClusterCommands.commandLine(console);
      case "health" -> new HealthCommand(console);
      case "top" -> new TopCommand(console);
      case "probe" -> new ProbeCommand(console);
      case "size" -> new SizeCommand(console);
      case "load" -> new CommandLine(new LoadCommand(console));
      case "bench" -> new Bench();
      case "sim" -> new Sim();
      case "topic" -> ClientCommands.topic(console);
      case "produce" -> new CommandLine(new ProduceCommand(console));
      case "consume" -> new CommandLine(new ConsumeCommand(console));
      case "group" -> ClientCommands.group(console);
      case "config" -> ClientCommands.config(console);
      case "client" -> OperateCommands.client(console);
      case "acl" -> AclCommands.commandLine(console);
      case "quota" -> QuotaCommands.commandLine(console);
      case "user" -> UserCommands.commandLine(console);
      case "apply" -> new ApplyCommand(console);
      case "export" -> new ExportCommand(console);
      case "cert" -> CertCommands.commandLine(console);
      case "partition" -> OperateCommands.partition(console);
      case "broker" -> OperateCommands.broker(console);
      case "quorum" -> OperateCommands.quorum(console);
      case "backup" -> TierCommands.backup(console);
      case "tier" -> TierCommands.commandLine(console);
      case "trash" -> TrashCommands.commandLine(console);
      case "link" -> LinkCommands.commandLine(console);
      case "scrub" -> OperateCommands.scrub(console);
      case "txn" -> TxnCommands.commandLine(console);
      case "connect" -> ConnectCommands.commandLine(console);
      case "cdc" -> CdcCommands.commandLine(console);
      case "profile" -> ProfileCommands.commandLine(console);
      case "completion" -> new CompletionCommand(console, () -> commandLine(console, ""));
      case "demo" ->
          new CommandLine(new DemoCommand(console))
              .addSubcommand(new DemoRegions(console))
              .addSubcommand(new DemoCommerce(console));
      case "log" -> LogCommands.commandLine(console);
      case "doctor" -> new DoctorCommand(console);
      case "aot-train-commands" -> new AotTrainCommands(console, Main::run);
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static PrintWriter writer(java.io.PrintStream stream) {
    return new PrintWriter(stream, true, StandardCharsets.UTF_8);
  }

  private static int misused(Console console, ParameterException wrong) {
    console.note("millrace: " + wrong.getMessage());
    UnmatchedArgumentException.printSuggestions(wrong, writer(console.err()));
    console.note("  see: " + wrong.getCommandLine().getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE;
  }
}
