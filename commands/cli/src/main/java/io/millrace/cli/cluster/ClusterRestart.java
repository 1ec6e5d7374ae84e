package io.millrace.cli.cluster;

import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.cluster.Shutdown;
import io.millrace.toolkit.cluster.Startup;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster restart`.
@Command(
    name = "restart",
    mixinStandardHelpOptions = true,
    description = {
      "Restart a node and wait until it is ready. A running node is shut down cleanly" + " first.",
      "If most nodes are down, waits only until it listens."
    })
final class ClusterRestart implements Callable<Integer> {
  private final Console console;

  @Mixin DirectoryOption directory = new DirectoryOption();

  @Mixin NodeSelection selection = new NodeSelection();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to wait for shutdown and for startup (default: ${DEFAULT-VALUE}).")
  int timeoutSeconds;

  @Mixin JsonOption json = new JsonOption();

  ClusterRestart(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterState cluster = ClusterState.load(directory.absolute());
    List<ClusterNode> nodes = selection.in(cluster);
    for (ClusterNode killed : Shutdown.run(console, nodes, timeoutSeconds)) {
      console.note(
          "node " + killed.id() + " did not stop within " + timeoutSeconds + " s and was killed");
    }
    var startup = new Startup(console, timeoutSeconds);
    List<ClusterNode> started = selection.in(startup.run(cluster, nodes));
    if (json.wanted()) {
      Map<String, Object> result =
          selection.region == null
              ? cluster.describe(started.getFirst())
              : Json.object("nodes", started.stream().map(cluster::describe).toList());
      result.put("startup_s", startup.seconds());
      console.json(result);
      return 0;
    }
    for (ClusterNode running : started) {
      console.line(
          String.format(
              Locale.ROOT,
              "node %d  pid %d  %s%s",
              running.id(),
              running.process().pid(),
              running.address(),
              startup.seconds() > 0
                  ? String.format(Locale.ROOT, "  ready after %.2f s", startup.seconds())
                  : ""));
    }
    return 0;
  }
}
