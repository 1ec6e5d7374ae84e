package io.millrace.cli.quorum;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.recovery.QuorumRecoveryPlan;
import io.millrace.admin.text.Counts;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.command.PlanOutput;
import io.millrace.cli.node.StoredNodeIds;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.metadata.recovery.QuorumRecovery;
import io.millrace.runtime.real.RealWorld;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.Sockets;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Endpoint;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace quorum recover`.
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Make a stopped node the only voter, after a majority of the controllers is lost.",
      "Stop all nodes first. Partitions keep their records, and the former voters are fenced."
    })
public final class QuorumRecover implements Callable<Integer> {
  private static final int CONNECT_TIMEOUT_MS = 1_000;
  private static final int NAMED_PARTITIONS = 10;

  private final Console console;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "The node's server.properties.")
  @Nullable Path config;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A property; overrides the file. Repeatable.")
  List<String> assignments = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description =
          "Another survivor's metadata directory. Repeatable; the most recent log is used.")
  List<Path> copies = new ArrayList<>();

  @Option(
      names = "--lost-brokers",
      paramLabel = "ID",
      split = ",",
      arity = "0..1",
      description =
          "Brokers that partitions do not wait for (default: the other former voters; without a value: none).")
  @Nullable List<Integer> lostBrokers;

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  @Mixin AcceptOption accept = new AcceptOption();
  @Mixin JsonOption json = new JsonOption();

  public QuorumRecover(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Logging.forCommand(console.err());
    FormatRequest node = Node.formatRequest(nodeConfig(), FormatOptions.NONE);
    try (RealWorld world = RealWorld.builder().loops(1).build()) {
      QuorumRecovery recovery = QuorumRecovery.inspect(world, node, copies);
      SortedSet<Integer> lost =
          lostBrokers == null ? recovery.presumedLostBrokers() : new TreeSet<>(lostBrokers);
      var plan = QuorumRecoveryPlan.of(recovery, lost, QuorumRecover::isListening);
      if (!json.wanted()) {
        print(plan);
      }
      if (execute) {
        accept.require(plan.review());
        recovery.apply(lost);
      }
      if (json.wanted()) {
        console.json(Json.object("plan", ApiJson.toMap(plan), "executed", execute));
      } else if (execute) {
        console.line(
            "recovered. Start this node, then the other survivors, and run: millrace health");
      } else {
        console.note("Nothing was changed. Add --execute to apply this plan.");
      }
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot recover the quorum: " + e.getMessage(), "", e);
    }
  }

  private NodeConfig nodeConfig() {
    if (config == null && assignments.isEmpty()) {
      throw CommandFailure.usage(
          "no configuration: -c FILE is missing", "name the file that the node starts with");
    }
    Map<String, String> properties =
        config == null ? new LinkedHashMap<>() : NodeProperties.read(config);
    NodeProperties.override(properties, assignments);
    try {
      return NodeConfig.parse(properties, Map.of(), StoredNodeIds::in);
    } catch (InvalidConfiguration e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), "", e);
    }
  }

  private void print(QuorumRecoveryPlan plan) {
    console.line(
        "cluster %s: voters %s -> [%d]"
            .formatted(plan.clusterId(), plan.formerVoters(), plan.voter()));
    console.line(
        "  source %s  epoch %d  offset %d  topics %d"
            .formatted(plan.source(), plan.epoch(), plan.offset(), plan.topics()));
    console.line("  lost brokers " + plan.lostBrokers());
    if (!plan.offline().isEmpty()) {
      console.line(
          "  offline without them: %s, such as %s"
              .formatted(
                  Counts.of(plan.offline().size(), "partition"),
                  plan.offline().stream().limit(NAMED_PARTITIONS).toList()));
    }
    console.flush();
    PlanOutput.print(console, plan.review());
  }

  private static boolean isListening(Endpoint endpoint) {
    try (var _ = Sockets.connect(endpoint.host(), endpoint.port(), CONNECT_TIMEOUT_MS)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
