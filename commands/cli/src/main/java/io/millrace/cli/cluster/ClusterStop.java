package io.millrace.cli.cluster;

import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.cluster.RegionProxy;
import io.millrace.toolkit.cluster.Shutdown;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster stop`.
@Command(
    name = "stop",
    mixinStandardHelpOptions = true,
    description = "Stop all nodes cleanly, or one node or region; they can be started again.")
final class ClusterStop implements Callable<Integer> {
  private final Console console;

  @Mixin DirectoryOption directory = new DirectoryOption();

  @Mixin NodeSelection selection = new NodeSelection();

  @Option(names = "--wipe", description = "Then delete the cluster's data and files.")
  boolean wipe;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "Kill a node that takes longer to stop (default: ${DEFAULT-VALUE}).")
  int timeoutSeconds;

  @Mixin JsonOption json = new JsonOption();

  ClusterStop(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterState cluster = ClusterState.load(directory.absolute());
    if (wipe && !selection.isEmpty()) {
      throw CommandFailure.usage(
          "--wipe deletes the whole cluster", "leave out --node and --region, or --wipe");
    }
    List<ClusterNode> nodes = selection.isEmpty() ? cluster.nodes() : selection.in(cluster);
    List<ClusterNode> killed = Shutdown.run(console, nodes, timeoutSeconds);
    if (cluster.nodes().stream().noneMatch(node -> node.process().isAlive())) {
      RegionProxy.stop(cluster);
    }
    if (wipe) {
      Shutdown.wipe(cluster);
    }
    for (ClusterNode node : killed) {
      console.note(
          "node " + node.id() + " did not stop within " + timeoutSeconds + " s and was killed");
    }
    if (json.wanted()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("stopped", nodes.stream().map(ClusterNode::id).toList());
      result.put("killed", killed.stream().map(ClusterNode::id).toList());
      result.put("wiped", wipe);
      console.json(result);
    } else {
      console.line(
          (selection.isEmpty() ? "" : selection.name() + " ")
              + "stopped"
              + (wipe ? " and wiped" : ""));
    }
    return killed.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}
