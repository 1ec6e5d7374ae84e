package io.millrace.simulation;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.AnsweredSoon;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.audit.quota.NobodyStarves;
import io.millrace.simulation.client.ClientMachine;
import io.millrace.simulation.client.admin.ElectionOperator;
import io.millrace.simulation.client.admin.QuorumOperator;
import io.millrace.simulation.client.reader.ReadRules;
import io.millrace.simulation.client.storm.Storms;
import io.millrace.simulation.cluster.CoordinatorTimes;
import io.millrace.simulation.cluster.DurableEndHolds;
import io.millrace.simulation.cluster.ImagesAgree;
import io.millrace.simulation.cluster.LeaderStory;
import io.millrace.simulation.cluster.LeaderWasInSync;
import io.millrace.simulation.cluster.LogMatching;
import io.millrace.simulation.cluster.MetadataStalls;
import io.millrace.simulation.cluster.NoHandlerFails;
import io.millrace.simulation.cluster.NothingLeaks;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.cluster.SlowIsNotDead;
import io.millrace.simulation.cluster.StartingBrokersRefuse;
import io.millrace.simulation.cluster.SyncedSurvives;
import io.millrace.simulation.cluster.WallClocks;
import io.millrace.simulation.fault.FaultInjector;
import io.millrace.simulation.fault.OnlyReplicas;
import io.millrace.simulation.generator.Presets;
import io.millrace.simulation.model.Excuse;
import io.millrace.simulation.model.Explanations;
import io.millrace.simulation.model.FaultHistory;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.operator.ClusterAccess;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.queue.QueueWork;
import io.millrace.simulation.replica.CommittedInRegions;
import io.millrace.simulation.replica.OneFailureIsSurvivable;
import io.millrace.simulation.replica.ReplicaProbe;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Workload;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.image.MetadataImage;

/// One cluster of a [ProgramRun]: its nodes, its faults, and the observers of its replicas and
/// disks. The first cluster also has the workloads with their own topics.
///
/// Safety is checked all the time, liveness only after the faults.
final class ClusterRun {

  private static final long SECOND = 1_000_000_000L;

  private static final long PROBE_NANOS = 50_000_000L;
  private static final long FORMING_NANOS = 60 * SECOND;

  /// All of it in the worst case: fetch timeouts, elections, back-offs, a replica that catches up.
  private static final long HEALING_NANOS = 90 * SECOND;

  /// Longer than any request may wait.
  private static final long QUIET_NANOS = 3 * SECOND;

  private final VirtualWorld world;
  private final Scenario scenario;
  private final Timeline timeline;
  private final Function<TopicPartition, Explanations> explanations;

  /// For the excuses that concern no topic.
  private final Explanations excuses;

  private final List<String> sharedTopics;

  final SimulatedCluster cluster;
  final QuorumOperator quorum;
  private final ElectionOperator elections;
  final FaultInjector injector;
  private final ReplicaProbe probe;
  private final CommittedInRegions regions;
  private final MetadataStalls stalls = new MetadataStalls();
  final WallClocks clocks;
  private final NobodyStarves quotas;
  private final ImagesAgree images = new ImagesAgree();
  private final SlowIsNotDead slow = new SlowIsNotDead();
  private final SyncedSurvives synced;
  private final OneFailureIsSurvivable redundancy;
  private final NoHandlerFails handlers = new NoHandlerFails();
  private final DurableEndHolds durable = new DurableEndHolds();
  private final LeaderStory leaders;

  private final VirtualNode clientMachine;
  final EveryRequestAnswered answers;
  final Workloads clients;
  private final Optional<QueueWork> queue;
  private final MinimumContent content;

  /// The checks of response times need frequent looks, but apply only to workloads.
  private final long lookNanos;

  private int scheduledFaults;
  private boolean chaos;

  private boolean repaired;

  ClusterRun(
      Program program, String name, List<Model> models, VirtualWorld world, Timeline timeline) {
    Topology topology = program.topology();
    boolean first = name.equals(Topology.ORIGIN);
    boolean shared = !program.topics().isEmpty();
    this.explanations =
        id ->
            new Explanations(
                models.get(topology.origins().indexOf(topology.originOf(id.topic()))), name);
    this.excuses = new Explanations(models.getFirst(), name);
    this.sharedTopics =
        models.stream()
            .flatMap(it -> it.program.topicNames().stream())
            .map(it -> topology.localName(name, it))
            .toList();
    this.world = world;
    this.scenario =
        first || program.scenario().hasDefaultTimers()
            ? program.scenario()
            : program.scenario().withWorkloads(Set.of());
    this.lookNanos =
        shared
                && Set.of(Workload.STORMS).containsAll(scenario.workloads())
                && !scenario.spansRegions()
            ? 4 * PROBE_NANOS
            : PROBE_NANOS;
    this.probe =
        new ReplicaProbe(
            (id, ledNanos) -> explanations.apply(id).mayFollowTruncation(id, ledNanos),
            this::mayLackRecords,
            this::onLeader,
            this::onTruncation);
    this.content = new MinimumContent(scenario);
    this.timeline = timeline;
    this.leaders = new LeaderStory(timeline);
    Map<String, String> settings = shared ? SharedWork.settings(program, name) : settings(scenario);
    boolean storms = scenario.workloads().contains(Workload.STORMS);
    if (storms) {
      settings.put(Budgets.MAX_BYTES, Long.toString(Storms.BUDGET_BYTES));
    }
    this.cluster =
        new SimulatedCluster(
            world, scenario, timeline, this::mayFail, settings, shared ? name : "");
    if (first && program.topics().stream().anyMatch(Program.SharedTopic::isTieredLater)) {
      // The replicas are then compacted differently when tiering begins.
      cluster.nodes().stream()
          .filter(node -> node.id() == 2)
          .forEach(node -> node.configure(Map.of("log.cleaner.backoff.ms", "25000")));
    }
    this.regions = new CommittedInRegions(scenario, cluster.writeCaching());
    this.clientMachine = world.node(SimulatedCluster.CLIENTS);
    this.clocks = new WallClocks(clientMachine.clock());
    this.answers = new EveryRequestAnswered(world::nanos, new Reach());
    this.quotas = new NobodyStarves(world::nanos);
    var observed =
        new ClientMachine(clientMachine, first ? answers : EveryRequestAnswered.unjudged(), quotas);
    World audited = first ? observed : clientMachine;
    this.quorum =
        new QuorumOperator(
            audited,
            cluster.bootstrap(),
            scenario.voters(),
            SimulatedCluster.CONTROLLER_PORT,
            id -> cluster.nodes().get(id - 1).directoryId());
    this.elections = new ElectionOperator(audited, cluster.bootstrap());
    // The start of a shared topic may be deleted, after which a flipped bit there is never
    // repaired.
    Scenario bounds = shared ? scenario.withWorkloads(Set.of(Workload.DELETE_RECORDS)) : scenario;
    this.injector = new FaultInjector(world, cluster, quorum, audited, bounds, timeline);
    this.synced =
        new SyncedSurvives((node, file) ->
            excuses.grant(Excuse.CORRUPT_BATCH, file, injector.hasFlippedBit(node, file)));
    this.redundancy = new OneFailureIsSurvivable(injector::couldKeepUp, !scenario.spansRegions());
    var model = new Model(Presets.of(world.seed(), scenario), world::nanos);
    model.faults.addReplicaRestores(Topology.ORIGIN, cluster.faultLog());
    var soon = new AnsweredSoon(world::nanos, probe::committedSinceNanos, this::isQuick);
    var rules =
        new ReadRules(
            new Explanations(model, Topology.ORIGIN), soon, probe::newestEpoch, this::mayBeCorrupt);
    var site =
        new ClusterAccess(
            Topology.ORIGIN, audited, cluster.bootstrap(), timeline, world::nanos, this::await);
    this.clients = new Workloads(model, observed, cluster, world, timeline, site, rules);
    this.queue =
        scenario.workloads().contains(Workload.QUEUE)
            ? Optional.of(new QueueWork(clientMachine, cluster, model, world.seed()))
            : Optional.empty();
    queue.ifPresent(work -> clients.join(List.of(work)));
    if (storms) {
      clients.join(
          List.of(
              new Storms(clientMachine, cluster, program, timeline, world::nanos, this::isQuick)));
    }
  }

  private static Map<String, String> settings(Scenario scenario) {
    return new LinkedHashMap<>(
        scenario.workloads().contains(Workload.QUEUE) ? QueueWork.settings(scenario) : Map.of());
  }

  TieredWork.Circumstances tierCircumstances() {
    return new TieredWork.Circumstances(
        this::isQuick,
        this::mayBeCorrupt,
        (id, offset) -> explanations.apply(id).mayBeTrimmed(id, offset),
        id -> excuses.grant(Excuse.UNKNOWN_HISTORY, id, true),
        (id, restored) -> excuses.grant(Excuse.UNLISTED_OBJECTS, id, restored));
  }

  private boolean mayLackRecords(TopicPartition id, int leaders) {
    return explanations
        .apply(id)
        .mayLackRecords(id, leaders, cluster.faultLog().uncleanElections(id));
  }

  private void onLeader(SimulatedNode node, Partition led) {
    TopicPartition local = led.topicPartition();
    clients.acksOne.onLeader(local, node.id(), led.leaderEpoch(), led.status().inSync());
    if (sharedTopics.contains(local.topic())) {
      var shared = new TopicPartition(Topology.sharedName(local.topic()), local.partition());
      cluster
          .faultLog()
          .onLeader(new FaultLog.Leader(shared, node.id() - 1, led.leaderEpoch(), world.nanos()));
    }
  }

  private void onTruncation(Partition log) {
    TopicPartition id = log.topicPartition();
    Explanations local = explanations.apply(id);
    if (local.mayFollowTruncation(id, Long.MAX_VALUE)) {
      local
          .model()
          .lateCommits
          .onTruncation(local.cluster(), id, log.logEndOffset(), world.nanos());
    }
  }

  /// Whether readers may be sent corrupt batches, and have to notice.
  private boolean mayBeCorrupt() {
    return excuses.grant(
        Excuse.CORRUPT_BATCH, "reads", !repaired && injector.hasCorruptedBatches());
  }

  private boolean mayFail(SimulatedNode node) {
    return excuses.grant(Excuse.NODE_FAILURE, node.name(), injector.mayFail(node));
  }

  private boolean excuseIsolation(String subject, boolean applies) {
    return excuses.grant(Excuse.ISOLATED_NODE, subject, applies);
  }

  private boolean isAffectedByFault(long nanos) {
    return FaultHistory.anyAffects(cluster.faultLog(), nanos);
  }

  /// What is known of the nodes when an answer is late or missing.
  private final class Reach implements EveryRequestAnswered.Reach {
    @Override
    public boolean isSound(String host, long sinceNanos) {
      return ClusterRun.this.isSound(host, sinceNanos);
    }

    @Override
    public long clockLagNanos(String host) {
      return cluster.nodes().stream()
          .filter(node -> node.name().equals(host))
          .mapToLong(node -> world.nanos() - node.machine().clock().nanos())
          .sum();
    }

    @Override
    public boolean mayBeIsolated(String host, long sinceNanos) {
      return excuseIsolation(host, stalls.hasStalledSince(host, sinceNanos));
    }

    @Override
    public boolean mayLackLease(long nanos) {
      return excuseIsolation("lease", isAffectedByFault(nanos));
    }

    @Override
    public boolean isCalm() {
      return chaos
          && cluster.hasQuickDisks()
          && !scenario.spansRegions()
          && scenario.possibleFaults().isEmpty();
    }
  }

  private boolean isQuick(int broker, long sinceNanos) {
    return injector.isQuick(cluster.host(broker), sinceNanos);
  }

  private boolean isSound(String host, long sinceNanos) {
    return injector.isSound(host, sinceNanos);
  }

  /// What was reached, for the sums of an exploration.
  Map<String, Long> figures() {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("produce", answers.requests(ApiKeys.PRODUCE));
    figures.put("fetch", answers.requests(ApiKeys.FETCH));
    figures.put("elections", probe.elections());
    clients.addFigures(figures);
    return figures;
  }

  void boot() {
    cluster.startAll();
    look();
  }

  void setUp() {
    within(FORMING_NANOS, cluster::allReady, "the cluster forms");
    clients.setUp();
    within(FORMING_NANOS, clients::isSetUp, "the topic is created");
    queue.ifPresent(work -> work.begin(this::eventually));
  }

  /// @param steps of this cluster
  void start(List<Step> steps, long from, long to) {
    clients.start();
    List<Fault> faults =
        steps.stream()
            .filter(Step::isFault)
            .sorted(Comparator.comparingInt(Step::id))
            .map(step -> step.toFault(from))
            .toList();
    scheduledFaults = faults.size();
    injector.protect(new OnlyReplicas(cluster, sharedTopics, steps, from));
    injector.schedule(faults, to);
    chaos = true;
  }

  void heal() {
    chaos = false;
    injector.heal();
    clients.heal();
  }

  void recover() {
    within(
        HEALING_NANOS,
        () -> injector.isSettled() && cluster.isWhole(),
        "every partition has a leader and a full ISR, and nobody joins or leaves");
    answers.healed();
    within(HEALING_NANOS, () -> injector.corrupt() == null, "corrupt batches are repaired");
    within(HEALING_NANOS + clocks.apartNanos(), clients::haveCommitted, "transactions commit");
    clients.stop();
    within(
        HEALING_NANOS + quotas.remainingWaitNanos(),
        clients::areIdle,
        "everything sent is acknowledged");
  }

  void checkContent() {
    content.check(
        answers.requests(ApiKeys.PRODUCE),
        answers.requests(ApiKeys.FETCH),
        scheduledFaults,
        injector.done().values().stream().mapToInt(Integer::intValue).sum());
  }

  void audit() {
    timeline.tell("run", "everything is read back");
    repaired = true;
    clients.awaitStableLogs(clocks.apartNanos());
    queue.ifPresent(work -> work.drain(this::eventually));
    clients.audit(HEALING_NANOS + clocks.apartNanos());
    within(HEALING_NANOS, cluster::isWhole, "the cluster stays whole");
    // Groups are members still: one may have committed just now, and a follower is a fetch behind.
    until(QUIET_NANOS, () -> LogMatching.endsAreEqual(cluster.nodes(), sharedTopics));
    LogMatching.check(cluster.nodes(), sharedTopics);
    checkElections();
    CoordinatorTimes.check(cluster.nodes());
    quorum.look();
    within(HEALING_NANOS, quorum::isAsWanted, "every node votes");
  }

  /// All clients go, and what they leave behind is looked at.
  void rest() {
    clientMachine.kill();
    world.runFor(QUIET_NANOS);
    NothingLeaks leaks = NothingLeaks.since(cluster.nodes());
    world.runFor(QUIET_NANOS);
    // Segments may still expire, and their deletions then wait for `file.delete.delay.ms`.
    until(120 * SECOND, leaks::timersHold);
    // An upload or a compaction may have begun just now, with a file of its own. A leak lasts.
    until(SECOND, leaks::holds);
    leaks.check();
  }

  /// An event changes only the node that it belongs to.
  void afterEvent() {
    VirtualNode ran = world.lastRan();
    for (SimulatedNode node : cluster.nodes()) {
      if (node.machine().equals(ran)) {
        glance(node);
      }
    }
  }

  private void glance(SimulatedNode node) {
    if (node.assembly() instanceof NodeAssembly assembly) {
      probe.glance(node, assembly.hosted());
      durable.check(node, assembly.hosted());
      if (assembly.image() instanceof MetadataImage image) {
        probe.onImage(image);
        redundancy.check(node, image);
        stalls.observe(node.name(), image, world.nanos());
        cluster.writeCaching().observe(node, image, world.nanos());
      }
    }
  }

  /// Looks into the nodes, again and again.
  private void look() {
    cluster.nodes().forEach(this::glance);
    MetadataImage image = cluster.image();
    if (image != null) {
      if (scenario.spansRegions()) {
        regions.check(cluster.nodes(), image);
      }
      probe.look(cluster.nodes(), image, world.nanos());
      if ((!chaos || injector.awaitsElection()) && cluster.allReady() && !cluster.isLed()) {
        elections.look(image, cluster.nodes().getFirst().rollbacks() > 0);
      }
    }
    clocks.look(cluster.nodes());
    images.look(cluster.nodes());
    synced.look(cluster.nodes());
    cluster.writeCaching().look(cluster.nodes(), injector::hasRecovered, world.nanos());
    StartingBrokersRefuse.look(cluster.nodes());
    leaders.look(cluster.nodes());
    handlers.look(
        cluster.nodes(),
        node -> excuses.grant(Excuse.NODE_FAILURE, node.name(), injector.hasBadDisk(node)));
    if (chaos) {
      content.look(cluster.nodes().stream().anyMatch(SimulatedNode::isUp), cluster.isLed());
      if (FaultKind.areMostlySlow(scenario.possibleFaults())) {
        slow.look(cluster.nodes(), world.nanos());
      }
    }

    world.after(scenario.hasDefaultTimers() && chaos ? 5 * SECOND : lookNanos, this::look);
  }

  private void checkElections() {
    LeaderWasInSync.check(
        cluster.nodes(),
        id ->
            elections.hasAskedFor(id.topicId(), id.partition())
                || mayLackRecords(id.topicPartition(), 1));
  }

  private void within(long nanos, BooleanSupplier condition, String what) {
    await(nanos, condition, what);
    timeline.tell("run", what);
  }

  private void await(String what, BooleanSupplier condition) {
    await(HEALING_NANOS, condition, what);
  }

  private void await(long nanos, BooleanSupplier condition, String what) {
    if (!until(nanos, condition)) {
      checkElections(); // A leader from outside the ISR may be the cause.
      throw Progress.missed(
          String.format(
                  "not within %d virtual seconds: %s; %s; %s; %s; corrupt: %s",
                  nanos / SECOND, what, cluster, cluster.offender(), clients, injector.corrupt())
              + "; "
              + quorum);
    }
  }

  private boolean eventually(BooleanSupplier condition) {
    return until(HEALING_NANOS + clocks.apartNanos(), condition);
  }

  /// Whether it came true in that time.
  private boolean until(long nanos, BooleanSupplier condition) {
    long end = world.nanos() + nanos;
    while (!condition.getAsBoolean()) {
      if (world.nanos() >= end) {
        return false;
      }
      world.runFor(SECOND / 20);
    }
    return true;
  }
}
