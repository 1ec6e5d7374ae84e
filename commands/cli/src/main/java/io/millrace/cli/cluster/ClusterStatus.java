package io.millrace.cli.cluster;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.cluster.MetadataProbe;
import io.millrace.toolkit.cluster.NodeFigures;
import io.millrace.toolkit.health.ClusterHealth;
import io.millrace.toolkit.process.OsProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster status`.
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Show the controller, brokers, and offline or under-replicated partitions.",
      "With --dir, also shows whether each local process is running, paused or down.",
      "Exit status without --dir: 1 if the cluster is unhealthy, 3 if no broker responds."
    })
final class ClusterStatus implements Callable<Integer> {
  private static final int PROBE_TIMEOUT_MS = 500;

  private final Console console;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The directory of a cluster that `cluster start` made.")
  @Nullable Path directory;

  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  ClusterStatus(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Logging.forCommand(console.err());
    Path dir = directory;
    if (dir == null) {
      ClusterHealth health = ClusterHealth.ask(client.connect());
      report(new LinkedHashMap<>(), List.of(), health);
      return health.diagnosis().healthy() ? ExitCode.OK : ExitCode.FAILED;
    }
    ClusterState cluster = ClusterState.load(dir.toAbsolutePath().normalize());
    List<Map<String, Object>> nodes = new ArrayList<>();
    List<String> answering = new ArrayList<>();
    int controller = -1;
    for (ClusterNode node : cluster.nodes()) {
      OsProcess.State process = node.process().state();
      MetadataProbe.Answer answer =
          process == OsProcess.State.RUNNING
              ? MetadataProbe.ask(ClusterNode.HOST, node.ports().client(), PROBE_TIMEOUT_MS)
              : null;
      if (answer != null) {
        controller = answer.controller();
        answering.add(node.address());
      }
      Map<String, Object> line = cluster.describe(node);
      line.put("state", state(process, answer != null));
      NodeFigures figures = answer == null ? null : NodeFigures.of(node);
      if (figures != null) {
        line.put("figures", json.wanted() ? figures.toJson() : figures);
      }
      nodes.add(line);
    }
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("nodes", nodes);
    result.put("bootstrap", cluster.bootstrap());
    result.put("controller", controller);
    if (cluster.regions().exist()) {
      result.putAll(cluster.regions().describe());
      if (!json.wanted()) {
        console.line(cluster.regions().summary());
      }
    }
    report(result, nodes, answering.isEmpty() ? null : tryHealth(answering));
    return ExitCode.OK;
  }

  /// `running` answers; `silent` runs but does not.
  private static String state(OsProcess.State process, boolean answers) {
    return switch (process) {
      case RUNNING -> answers ? "running" : "silent";
      case PAUSED -> "paused";
      case GONE -> "down";
    };
  }

  /// The processes are told even where their cluster does not answer.
  private @Nullable ClusterHealth tryHealth(List<String> answering) {
    try {
      return ClusterHealth.ask(client.connect(String.join(",", answering), "--dir"));
    } catch (CommandFailure failure) {
      console.err().println("the cluster does not respond: " + failure.message());
      return null;
    }
  }

  private void report(
      Map<String, Object> result, List<Map<String, Object>> nodes, @Nullable ClusterHealth health) {
    if (json.wanted()) {
      if (health != null) {
        result.putAll(health.toJson());
      }
      console.json(result);
      return;
    }
    for (Map<String, Object> node : nodes) {
      console.line(
          String.format(
              Locale.ROOT,
              "node %s  %-7s  pid %s  %s:%s  %s",
              node.get("id"),
              node.get("state"),
              node.get("pid"),
              node.get("host"),
              node.get("port"),
              node.get("dir")));
      if (node.get("figures") instanceof NodeFigures figures) {
        console.line("        " + figures);
      }
    }
    if (health == null) {
      console.line("controller unknown");
    } else {
      health.lines().forEach(console::line);
    }
  }
}
