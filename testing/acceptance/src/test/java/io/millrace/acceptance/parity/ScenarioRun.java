package io.millrace.acceptance.parity;

import static java.util.stream.Collectors.joining;

import io.millrace.acceptance.chaos.ProxiedCluster;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.parity.Observation.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One run of a scenario on one broker implementation. An event begins when the cluster and the
/// clients have recovered from the last one, so a slower cluster has a longer run.
final class ScenarioRun {
  private static final int CALM_SECONDS = 5;

  /// Longer than a slow batch, and than the heartbeat interval of the classic protocol.
  private static final int RESTART_MARGIN_SECONDS = 4;

  private final Scenario scenario;
  private final ProxiedCluster cluster;
  private final ClientProcesses clients;
  private final Operator operator;
  private final Consumer<String> timeline;
  private final List<Long> eventStartsMs = new ArrayList<>();
  private final long startMs = System.currentTimeMillis();

  private ScenarioRun(
      Scenario scenario,
      ProxiedCluster cluster,
      ClientProcesses clients,
      Operator operator,
      Consumer<String> timeline) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.clients = clients;
    this.operator = operator;
    this.timeline = timeline;
  }

  /// @param settings lines of a properties file for all nodes
  /// @param directory gets the nodes' output and the clients' observations
  /// @param timeline gets a line for each step, and for each client's first error in an event
  static History run(
      Scenario scenario,
      Software software,
      String settings,
      Path directory,
      Consumer<String> timeline) {
    int brokers = scenario.topology().brokers().size();
    try (var cluster = new ProxiedCluster(scenario.topology(), software);
        var clients = new ClientProcesses(scenario, cluster);
        var operator = new Operator(cluster.directBootstrap(), brokers)) {
      cluster.with(settings);
      var run = new ScenarioRun(scenario, cluster, clients, operator, timeline);
      try {
        return run.run();
      } finally {
        run.save(Files.createDirectories(directory));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private History run() {
    var injector = new FaultInjector(scenario.topology(), cluster, operator);
    injector.start(scenario.topology().nodes());
    operator.createTopics(scenario);
    clients.start();
    log("the clients start");
    awaitWarmUp();
    boolean healthy = true;
    for (int i = 0; healthy && i < scenario.events().size(); i++) {
      Scenario.Event event = scenario.events().get(i);
      eventStartsMs.add(System.currentTimeMillis());
      var restarts = restartMembers(2 * i + 1, (scenario.seed() + i) % 2 == 0);
      log("event " + (i + 1) + ": " + event.fault());
      var calls = after(1, () -> event.calls().forEach(operator::call));
      injector.inject(event.fault());
      log("the fault is over");
      calls.join();
      restarts.join();
      healthy = operator.awaitInSync();
      FaultInjector.pass(CALM_SECONDS);
      clients.enterPhase(2 * i + 2);
      healthy = healthy && awaitRecovery();
    }
    return finish(healthy);
  }

  /// A LeaveGroup request that reaches a former coordinator costs its group a session timeout. At
  /// the start of a fault, the broker that stops sooner would always lose that race.
  private CompletableFuture<?> restartMembers(int phase, boolean beforeFault) {
    if (!beforeFault) {
      return after(RESTART_MARGIN_SECONDS, () -> clients.enterPhase(phase));
    }
    clients.enterPhase(phase);
    FaultInjector.pass(RESTART_MARGIN_SECONDS);
    return CompletableFuture.completedFuture(null);
  }

  /// The delay keeps the step from racing with the start of the fault.
  private static CompletableFuture<?> after(int seconds, Runnable step) {
    return CompletableFuture.runAsync(
        step,
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, Thread::startVirtualThread));
  }

  private void awaitWarmUp() {
    long sinceMs = System.currentTimeMillis();
    Await.until(
        "all clients make progress",
        Duration.ofMinutes(5),
        Duration.ofMillis(500),
        () -> waitingClients(sinceMs),
        List::isEmpty);
  }

  private boolean awaitRecovery() {
    long sinceMs = System.currentTimeMillis();
    Deadline.await(() -> waitingClients(sinceMs).isEmpty());
    scenario.topology().nodes().forEach(cluster::requireAlive);
    List<String> waiting = waitingClients(sinceMs);
    if (!waiting.isEmpty()) {
      operator.error("these clients did not recover: " + waiting);
    }
    return waiting.isEmpty();
  }

  private List<String> waitingClients(long sinceMs) {
    return progress().waitingClients(sinceMs);
  }

  private Progress progress() {
    clients.requireAlive();
    return new Progress(scenario, clients.observations());
  }

  private History finish(boolean healthy) {
    log(healthy ? "the producers finish" : "no recovery: the remaining events are left out");
    clients.enterPhase(Workload.LAST_PHASE);
    // A record that is acknowledged after the final read would count as lost.
    Deadline.await(() -> progress().producersAreDone());
    long endMs = System.currentTimeMillis();
    var stored = operator.readAll(scenario.topics().stream().map(Scenario.Topic::name).toList());
    if (healthy) {
      Deadline.await(() -> progress().groupsHaveRead(stored));
      operator.requireChanges();
    }
    clients.requireAlive();
    scenario.topology().nodes().forEach(cluster::requireAlive);
    log(stored.size() + " records are stored");
    var history = new History(eventStartsMs, endMs, observations(), stored);
    logFirstErrors(history);
    return history;
  }

  private List<Observation> observations() {
    return Stream.concat(clients.observations().stream(), operator.errors().stream()).toList();
  }

  private void logFirstErrors(History history) {
    Set<String> logged = new HashSet<>();
    history.observations().stream()
        .filter(it -> it.kind() == Kind.ERROR)
        .filter(it -> logged.add(it.client() + history.eventAt(it.timeMs())))
        .forEach(it -> log(it.timeMs(), it.client() + ": " + it.detail()));
  }

  private void log(String step) {
    log(System.currentTimeMillis(), step);
  }

  private void log(long timeMs, String step) {
    timeline.accept("%4d s  %s".formatted((timeMs - startMs) / 1000, step));
  }

  private void save(Path directory) throws IOException {
    for (int node : scenario.topology().nodes()) {
      Files.writeString(directory.resolve("node-" + node + ".log"), cluster.output(node));
    }
    String lines = observations().stream().map(it -> it + "\n").collect(joining());
    Files.writeString(directory.resolve("clients.log"), lines);
  }
}
