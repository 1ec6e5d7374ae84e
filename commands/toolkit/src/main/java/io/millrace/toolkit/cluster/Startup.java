package io.millrace.toolkit.cluster;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.process.BackgroundProcess;
import io.millrace.toolkit.process.Launcher;
import io.millrace.toolkit.process.OsProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Starts nodes and waits for these alone: until each answers with a controller and all of them.
/// Where no majority of the cluster's nodes runs, that cannot be; then until each listens.
///
/// A node that runs is left running, whatever it waits for.
public final class Startup {
  private static final int PROBE_TIMEOUT_MS = 1_000;
  private static final int PROBE_INTERVAL_MS = 4;

  /// The quorum may be smaller than the cluster: so long a node looks for it where most are down.
  private static final long GRACE_MS = 5_000;

  private final Console console;
  private final long timeoutMs;
  private final UnaryOperator<Launcher> customize;

  /// What the progress line says; any thread.
  private volatile String waitsFor = "the processes";

  /// When the first node was started and when the first complete answer came, `System.nanoTime`.
  private long startedNs;

  private long answeredNs;

  /// For nodes that outlive this command.
  public Startup(Console console, int timeoutSeconds) {
    this(console, timeoutSeconds, Launcher::detached);
  }

  /// For nodes that end with this command.
  Startup(Console console, int timeoutSeconds, List<String> jvmOptions) {
    this(console, timeoutSeconds, launcher -> launcher.withJvmOptions(jvmOptions));
  }

  private Startup(Console console, int timeoutSeconds, UnaryOperator<Launcher> customize) {
    this.customize = customize;
    this.console = console;
    this.timeoutMs = TimeUnit.SECONDS.toMillis(timeoutSeconds);
  }

  /// Starts all nodes of a new cluster. If one fails, all are ended again: there is nothing in
  /// them.
  public ClusterState runNew(ClusterState cluster) {
    try {
      return run(cluster, cluster.nodes());
    } catch (CommandFailure e) {
      ClusterState.load(cluster.directory()).nodes().stream()
          .map(ClusterNode::process)
          .forEach(process -> process.signal("KILL"));
      RegionProxy.stop(ClusterState.load(cluster.directory()));
      throw e;
    }
  }

  /// Starts these nodes, remembers their processes, and waits for them.
  public ClusterState run(ClusterState cluster, List<ClusterNode> nodes) {
    List<ClusterNode> started = new ArrayList<>();
    ClusterState current = cluster;
    startedNs = System.nanoTime();
    String who = nodes.size() == 1 ? "node " + nodes.getFirst().id() : nodes.size() + " nodes";
    try (var _ = Progress.show(console, () -> who + ": waiting for " + waitsFor)) {
      for (ClusterNode node : nodes) {
        ClusterNode running = node.withProcess(launch(cluster, node));
        started.add(running);
        current = ClusterState.update(cluster.directory(), state -> state.withNode(running));
      }
      RegionProxy.ensureRunning(current);
      for (ClusterNode node : started) {
        await(current, node, started.stream().map(ClusterNode::id).toList());
      }
      return current;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted", "the nodes continue to start", e);
    }
  }

  private OsProcess launch(ClusterState cluster, ClusterNode node) {
    List<String> arguments =
        new ArrayList<>(List.of("start", "-c", cluster.propertiesFile(node).toString()));
    arguments.addAll(node.formatOptions());
    List<String> options = new ArrayList<>();
    if (cluster.regions().exist()) {
      options.add(cluster.regions().routesFrom(node.id()).toJvmOption());
    }
    return customize
        .apply(
            new Launcher(
                "node " + node.id(), Launcher.millrace(arguments), cluster.outputFile(node)))
        .in(cluster.directory())
        .withJvmOptions(options)
        .withVariable("MILLRACE_JMX_PORT_OFFSET", Integer.toString(node.id() - 1))
        .start()
        .process();
  }

  private void await(ClusterState cluster, ClusterNode node, List<Integer> started)
      throws InterruptedException {
    while (true) {
      MetadataProbe.Answer answer =
          MetadataProbe.ask(ClusterNode.HOST, node.ports().client(), PROBE_TIMEOUT_MS);
      if (answer != null && answer.serves(started)) {
        answeredNs = answeredNs == 0 ? System.nanoTime() : answeredNs;
        return;
      }
      if (!node.process().isAlive()) {
        throw failed(cluster, node, "exited during startup");
      }
      long passedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs);
      List<Integer> down = cluster.down();
      if (2 * down.size() < cluster.nodes().size()) {
        waitsFor = missing(answer, started);
        if (passedMs > GRACE_MS
            && cluster.regions().hasCutLink(node.id())
            && Ports.accepts(node.ports().controller())) {
          console.note("node " + node.id() + " is running, but a link of its region is cut");
          return;
        }
      } else {
        waitsFor = "a majority of the nodes; down are " + down;
        if (passedMs > GRACE_MS && Ports.accepts(node.ports().controller())) {
          console.note("node " + node.id() + " runs, and waits for " + waitsFor);
          return;
        }
      }
      if (passedMs > timeoutMs) {
        throw failed(
            cluster,
            node,
            "is running, but not ready after " + timeoutMs / 1000 + " s; it waits for " + waitsFor);
      }
      TimeUnit.MILLISECONDS.sleep(PROBE_INTERVAL_MS);
    }
  }

  /// What a node that runs lacks, in words.
  private static String missing(MetadataProbe.@Nullable Answer answer, List<Integer> started) {
    if (answer == null) {
      return "its first answer";
    }
    if (answer.controller() < 0) {
      return "an active controller";
    }
    return "the registration of "
        + started.stream().filter(id -> !answer.brokers().contains(id)).toList();
  }

  private static CommandFailure failed(ClusterState cluster, ClusterNode node, String problem) {
    return new BackgroundProcess("node " + node.id(), node.process(), cluster.outputFile(node))
        .failure(problem);
  }

  /// From the first exec to the first complete metadata answer.
  public double seconds() {
    return answeredNs == 0 ? 0 : Math.round((answeredNs - startedNs) / 1e6) / 1e3;
  }
}
