package io.millrace.cli.cluster;

import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.process.OsProcess;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace cluster kill|pause|resume`: a fault, or its end, at a node or region. Returns once the
/// operating system shows its effect.
@Command(mixinStandardHelpOptions = true)
final class ClusterSignal implements Callable<Integer> {
  private static final long EFFECT_TIMEOUT_MS = 10_000;

  /// What is done to a node.
  enum Fault {
    KILL("KILL", OsProcess.State.GONE, "killed"),
    PAUSE("STOP", OsProcess.State.PAUSED, "paused"),
    RESUME("CONT", OsProcess.State.RUNNING, "resumed");

    private final String signal;
    private final OsProcess.State effect;
    private final String done;

    Fault(String signal, OsProcess.State effect, String done) {
      this.signal = signal;
      this.effect = effect;
      this.done = done;
    }
  }

  private final Console console;
  private final Fault fault;

  @Mixin DirectoryOption directory = new DirectoryOption();

  @Mixin NodeSelection selection = new NodeSelection();

  @Mixin JsonOption json = new JsonOption();

  ClusterSignal(Console console, Fault fault) {
    this.console = console;
    this.fault = fault;
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterState cluster = ClusterState.load(directory.absolute());
    List<ClusterNode> nodes =
        selection.in(cluster).stream().filter(node -> node.process().isAlive()).toList();
    if (nodes.isEmpty()) {
      throw CommandFailure.failed(
          selection.name() + " is not running",
          "start it: millrace cluster restart --dir "
              + cluster.directory()
              + " --"
              + selection.name());
    }
    nodes.forEach(node -> node.process().signal(fault.signal));
    for (ClusterNode node : nodes) {
      awaitEffect(node);
    }
    if (json.wanted()) {
      List<Integer> ids = nodes.stream().map(ClusterNode::id).toList();
      console.json(Json.object(fault.done, selection.region == null ? ids.getFirst() : ids));
    } else {
      for (ClusterNode node : nodes) {
        console.line(
            "node " + node.id() + " " + fault.done + " (pid " + node.process().pid() + ")");
      }
    }
    return 0;
  }

  private void awaitEffect(ClusterNode node) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EFFECT_TIMEOUT_MS);
    while (node.process().state() != fault.effect) {
      if (System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            "node " + node.id() + " did not react to SIG" + fault.signal,
            "see: ps " + node.process().pid());
      }
      TimeUnit.MILLISECONDS.sleep(2);
    }
  }
}
