package io.millrace.simulation;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.application.TopicLoad;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.generator.Features;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.rewrite.CoverageMark;
import io.millrace.simulation.rewrite.CoverageMarks;
import io.millrace.simulation.rewrite.NodeLogs;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// Executes a [Program]: the clusters form, clients work during its steps, the faults end, the
/// clusters recover in bounded virtual time, and all data is read back.
///
/// A run is a function of its program and the code. It needs the class loader to itself.
final class ProgramRun {
  private final String source;
  private final Program program;
  private final VirtualWorld world;
  private final Timeline timeline;

  /// One for each origin of shared topics. The first is that of the program's own topics.
  private final List<Model> models;

  private final Map<String, ClusterRun> clusters = new LinkedHashMap<>();
  private final List<SharedWork> shared;
  private final List<TieredWork> tiers = new ArrayList<>();
  private @Nullable RecordHistory followed;

  private ProgramRun(long seed, String source) {
    this.source = source;
    program = Programs.of(seed, source).withoutOmittedSteps();
    world = VirtualWorld.builder(program.seed()).loops(program.loops()).build();
    timeline = new Timeline(world::nanos);
    world.afterEvent(() -> {
      each(ClusterRun::afterEvent);
      tiers.forEach(TieredWork::afterEvent);
    });
    models = Model.byOrigin(program, world::nanos);
    Map<String, SimulatedCluster> nodes = new LinkedHashMap<>();
    for (String name : program.topology().clusters()) {
      var run = new ClusterRun(program, name, models, world, timeline);
      clusters.put(name, run);
      nodes.put(name, run.cluster);
    }
    if (program.topics().isEmpty()) {
      shared = List.of();
    } else {
      var linked = new LinkedClusters(world, timeline, nodes);
      shared = models.stream().map(model -> new SharedWork(linked, model)).toList();
      if (program.hasStore()) {
        program.topology().dataClusters().forEach(name -> addTieredWork(linked, name));
      }
    }
  }

  private void addTieredWork(LinkedClusters linked, String name) {
    SharedWork work = shared.getFirst();
    var run = Objects.requireNonNull(clusters.get(name)).tierCircumstances();
    tiers.add(
        new TieredWork(
            program, linked, linked.site(name), work.bucket(name), work.storeFaults, run, tiers));
  }

  /// Runs to the end, or to the first failure.
  ///
  /// @param source as [Programs#of] takes it
  /// @param record the value of a record whose history is to be reported
  /// @param logs the level from which the nodes' logs are added to the timeline
  static RunResult run(long seed, String source, @Nullable String record, @Nullable Level logs) {
    CoverageMarks.begin();
    NodeLogs.sendTo(null, _ -> {});
    var run = new ProgramRun(seed, source);
    if (record != null) {
      run.follow(record);
    }
    if (logs != null) {
      run.includeLogs(logs);
    }
    try {
      run.world.setLoopUtilization(seed % 5 == 4 ? 1 : 0);
      run.run();
      return run.report(null);
    } catch (AssertionError | RuntimeException e) {

      FailureStory.tell(e, run.nodes(), run.timeline);
      return run.report(e);
    }
  }

  private void follow(String value) {
    var history = new RecordHistory(value, world, this::allClients);
    world.observeDisks(history);
    shared.stream()
        .limit(1)
        .forEach(work ->
            clusters
                .keySet()
                .forEach(name ->
                    work.bucket(name)
                        .observe((key, object) -> history.onObjectChange(name, key, object))));
    followed = history;
  }

  private void includeLogs(Level level) {
    timeline.keepAllLines();
    NodeLogs.sendTo(
        level,
        line ->
            timeline.tell(
                world.runningProcess() instanceof VirtualNode node ? node.name() : "log", line));
  }

  private Stream<Model> allModels() {
    return Stream.concat(models.stream(), Stream.of(first().clients.model));
  }

  private Stream<ClientHistory> allClients() {
    return Stream.concat(
        allModels().map(it -> it.clients),
        clusters.values().stream()
            .flatMap(it -> it.injector.incidentLoads())
            .map(TopicLoad::clients));
  }

  private void run() {
    each(ClusterRun::boot);
    each(ClusterRun::setUp);
    shared.forEach(SharedWork::setUp);
    shared.forEach(SharedWork::start);
    shared.forEach(SharedWork::grow);
    tiers.forEach(TieredWork::start);
    shared.forEach(SharedWork::startOperator);
    long from = world.nanos();
    long to = from + program.scenario().seconds() * SECOND;
    clusters.forEach((name, cluster) ->
        cluster.start(
            program.steps().stream().filter(step -> step.cluster().equals(name)).toList(),
            from,
            to));
    for (Step step : program.steps()) {
      if (!shared.isEmpty()) {
        world.at(from + step.atNanos(), () -> shared.forEach(work -> work.execute(step)));
      }
    }
    world.runFor(to - from);
    each(ClusterRun::heal);
    shared.forEach(SharedWork::heal);
    each(ClusterRun::recover);
    shared.forEach(SharedWork::audit);
    each(ClusterRun::audit);
    tiers.forEach(TieredWork::audit);
    tiers.forEach(TieredWork::expireTrash);
    if (clusters.size() == 1) {
      // Links never become idle.
      first().rest();
      if (shared.isEmpty()
          && program.equals(Programs.of(program.seed(), program.scenario().toString()))) {
        first().checkContent();
      }
    }
  }

  private void each(Consumer<ClusterRun> phase) {
    clusters.values().forEach(phase);
  }

  private List<SimulatedNode> nodes() {
    return clusters.values().stream().flatMap(it -> it.cluster.nodes().stream()).toList();
  }

  private ClusterRun first() {
    return clusters.values().iterator().next();
  }

  private RunResult report(@Nullable Throwable failure) {
    Map<String, Integer> faults = new LinkedHashMap<>();
    each(cluster ->
        cluster
            .injector
            .done()
            .forEach((kind, count) -> faults.merge(kind.name(), count, Integer::sum)));
    shared.forEach(work -> faults.putAll(work.wanFaults));

    Model model = models.getFirst();
    ClientHistory history = model.clients;
    Map<String, Long> figures = first().figures();
    tiers.forEach(it -> it.addFigures(figures));
    List<String> effects = new ArrayList<>();
    if (!shared.isEmpty()) {
      figures.values().removeIf(count -> count == 0);
      figures.put("commands", (long) model.operator.acceptedActions().size());
      effects.addAll(
          Features.of(
              program,
              client -> clusters.keySet().stream().anyMatch(it -> history.hasWorked(client, it))));
      effects.addAll(model.operator.acceptedActions());
      each(it -> it.quorum.acceptedRequests().forEach(api -> effects.add(Words.of(api.name()))));
      faults.keySet().forEach(kind -> effects.add(Words.of(kind)));
    }
    Map<String, Long> account = new LinkedHashMap<>();
    allModels()
        .forEach(
            it -> it.account().forEach((fate, count) -> account.merge(fate, count, Long::sum)));
    if (!account.isEmpty()) {
      timeline.tell("run", new Account().add(account).toString());
    }
    List<String> story = new ArrayList<>(timeline.lines());

    story.addAll(FailureStory.stack(failure));
    if (followed != null) {
      story.addAll(followed.lines());
    }
    String reason = failure == null ? "" : FailureStory.reason(failure, nodes());
    return new RunResult(
        program.seed(),
        source,
        reason,
        summary(reason, faults, figures),
        world.trace().hash(),
        world.trace().entries(),
        world.nanos(),
        requests(),
        faults,
        program.steps().size(),
        figures,
        CoverageMarks.reached().stream().map(CoverageMark::toString).toList(),
        story,
        effects,
        account);
  }

  private long sum(ToLongFunction<ClientHistory> count) {
    return models.stream().map(it -> it.clients).mapToLong(count).sum();
  }

  private long requests() {
    return first().answers.requests(ApiKeys.values()) + sum(ClientHistory::writeCount);
  }

  private String summary(String reason, Map<String, Integer> faults, Map<String, Long> figures) {
    Model presets = first().clients.model;
    return String.format(
        Locale.ROOT,
        "seed %d: %s; %.1f virtual seconds, %d events, %d faults (%s), %d requests, "
            + "%d records sent, %d acknowledged, %d read, %s",
        program.seed(),
        reason.isEmpty() ? "passed" : "FAILED: " + reason,
        world.nanos() / 1e9,
        world.trace().entries(),
        faults.values().stream().mapToInt(Integer::intValue).sum(),
        faults.entrySet().stream()
            .map(entry -> Words.of(entry.getKey()) + " " + entry.getValue())
            .collect(Collectors.joining(", ")),
        requests(),
        presets.clients.sentRecords() + sum(ClientHistory::sentRecords),
        presets.clients.acknowledgedRecords() + sum(ClientHistory::acknowledgedRecords),
        presets.reads(Topology.ORIGIN).reads() + sum(ClientHistory::deliveredRecords),
        figures);
  }
}
