package io.millrace.simulation;

import io.millrace.runtime.virtual.VirtualNode;
import io.millrace.runtime.virtual.VirtualWorld;
import io.millrace.simulation.audit.AcknowledgedStays;
import io.millrace.simulation.audit.Acts;
import io.millrace.simulation.audit.AnsweredSoon;
import io.millrace.simulation.audit.DeletionStays;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.Ledger;
import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.StoredOnceInOrder;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.audit.quota.NobodyStarves;
import io.millrace.simulation.client.ClientMachine;
import io.millrace.simulation.client.admin.ElectionOperator;
import io.millrace.simulation.client.admin.QuorumOperator;
import io.millrace.simulation.client.reader.ReaderClient;
import io.millrace.simulation.cluster.Agenda;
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
import io.millrace.simulation.cluster.SyncedSurvives;
import io.millrace.simulation.cluster.WallClocks;
import io.millrace.simulation.fault.FaultInjector;
import io.millrace.simulation.queue.QueueWork;
import io.millrace.simulation.replica.CommittedInRegions;
import io.millrace.simulation.replica.ReplicaProbe;
import io.millrace.simulation.rewrite.CoverageMark;
import io.millrace.simulation.rewrite.CoverageMarks;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultSchedule;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import io.millrace.simulation.tier.TieredWork;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// One run: a cluster forms, clients work while faults happen, faults end, everything comes to an
/// end in bounded virtual time, and what is there is held against what was promised.
///
/// Safety is judged all the time, liveness only after the faults. A run is a function of its seed,
/// its scenario and the code; it must have the class loader to itself while it runs.
public final class ClusterRun {

  private static final long SECOND = 1_000_000_000L;

  /// One seed in so many is looked at after every event; that would slow all of them down.
  private static final int SEEDS_A_CLOSE_LOOK = 8;

  private static final long PROBE_NANOS = 50_000_000L;
  private static final long FORMING_NANOS = 60 * SECOND;

  /// All of it in the worst case: fetch timeouts, elections, back-offs, a replica that catches up.
  private static final long HEALING_NANOS = 90 * SECOND;

  /// Longer than any request may wait.
  private static final long QUIET_NANOS = 3 * SECOND;

  private final VirtualWorld world;
  private final Scenario scenario;
  private final Timeline timeline;
  private final Agenda agenda;
  private final SimulatedCluster cluster;
  private final QuorumOperator quorum;
  private final ElectionOperator elections;
  private final FaultInjector injector;
  private final ReplicaProbe probe = new ReplicaProbe();
  private final CommittedInRegions regions;
  private final MetadataStalls stalls = new MetadataStalls();
  private final WallClocks clocks;
  private final ImagesAgree images = new ImagesAgree();
  private final SlowIsNotDead slow = new SlowIsNotDead();
  private final SyncedSurvives synced = new SyncedSurvives();
  private final DurableEndHolds durable = new DurableEndHolds();
  private final LeaderStory leaders;
  private final Ledger ledger;
  private final VirtualNode clientMachine;
  private final EveryRequestAnswered answers;
  private final Clients clients;
  private final Optional<TieredWork> tiered;
  private final Optional<QueueWork> queue;
  private final MinimumContent content;
  private int scheduledFaults;
  private boolean chaos;

  /// Readers may be sent corrupt batches, and have to notice.
  private boolean mayBeCorrupt;

  private ClusterRun(long seed, Scenario scenario) {
    this.world =
        VirtualWorld.builder(seed)
            .loops(scenario.faults().stream().anyMatch(FaultKind::blocksLoop) ? 8 : 2)
            .build();
    this.scenario = scenario;
    this.regions = new CommittedInRegions(scenario);
    this.content = new MinimumContent(scenario);
    this.timeline = new Timeline(world::nanos);
    this.leaders = new LeaderStory(timeline);
    this.agenda = new Agenda(world, this::afterEvent);
    this.cluster =
        new SimulatedCluster(world, scenario, timeline, this::mayFail, settings(scenario));
    this.clientMachine = world.node(SimulatedCluster.CLIENTS);
    this.clocks = new WallClocks(clientMachine.clock());
    this.answers = new EveryRequestAnswered(world::nanos, new Reach());
    NobodyStarves quotas = new NobodyStarves(world::nanos);
    ClientMachine audited = new ClientMachine(clientMachine, answers, quotas);
    this.quorum =
        new QuorumOperator(
            audited,
            cluster.bootstrap(),
            scenario.voters(),
            SimulatedCluster.CONTROLLER_PORT,
            id -> cluster.nodes().get(id - 1).directoryId());
    this.elections = new ElectionOperator(audited, cluster.bootstrap());
    this.injector = new FaultInjector(world, cluster, quorum, audited, scenario, agenda, timeline);
    this.ledger =
        new Ledger(
            new DeletionStays(partition -> probe.newestEpoch(cluster.nodes(), partition)),
            new Acts(world::nanos),
            new AnsweredSoon(world::nanos, probe::committedSinceNanos, this::isQuick));
    this.clients = new Clients(audited, cluster, scenario, ledger, quotas, () -> mayBeCorrupt);
    var circumstances = new TieredWork.Circumstances(this::isQuick, () -> mayBeCorrupt, clocks);
    this.tiered =
        scenario.isTiered()
            ? Optional.of(
                new TieredWork(world, cluster, audited, scenario, timeline, circumstances))
            : Optional.empty();
    tiered.ifPresent(work -> clients.join(work.clients()));
    this.queue =
        scenario.workloads().contains(Workload.QUEUE)
            ? Optional.of(new QueueWork(clientMachine, cluster, scenario))
            : Optional.empty();
    queue.ifPresent(work -> clients.join(List.of(work)));
  }

  private static Map<String, String> settings(Scenario scenario) {
    Map<String, String> settings =
        new LinkedHashMap<>(scenario.isTiered() ? TieredWork.SETTINGS : Map.of());
    if (scenario.workloads().contains(Workload.QUEUE)) {
      settings.putAll(QueueWork.settings(scenario));
    }
    return settings;
  }

  private boolean mayFail(SimulatedNode node) {
    return injector.mayFail(node);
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
      return stalls.hasStalledSince(host, sinceNanos);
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

  /// Runs to the end, or to the first failure, which the report tells.
  public static RunReport run(long seed, Scenario scenario) {
    CoverageMarks.begin();
    ClusterRun run = new ClusterRun(seed, scenario);
    Throwable failure = null;
    try {
      run.run();
    } catch (AssertionError | RuntimeException e) {
      failure = e;
      FailureStory.tell(e, run.ledger.acts(), run.cluster.nodes(), run.timeline);
    }
    return run.report(seed, failure);
  }

  private RunReport report(long seed, @Nullable Throwable failure) {
    return new RunReport(
        seed,
        scenario.toString(),
        failure,
        world.trace().hash(),
        world.trace().entries(),
        world.nanos(),
        clients.requests(),
        ledger.sentRecords(),
        ledger.acknowledgedRecords(),
        ledger.readRecords(),
        injector.done(),
        scheduledFaults,
        figures(),
        CoverageMarks.reached().stream().map(CoverageMark::toString).toList(),
        timeline.lines());
  }

  /// What was reached, for the sums of an exploration.
  private Map<String, Long> figures() {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("produce", clients.produceRequests());
    figures.put("fetch", clients.fetchRequests());
    figures.put("elections", probe.elections());
    clients.figures().forEach(figures::put);
    tiered.ifPresent(work -> work.tell(figures));
    queue.ifPresent(work -> work.addFigures(figures));
    return figures;
  }

  private void run() {
    cluster.startAll();
    look();
    within(FORMING_NANOS, cluster::allReady, "the cluster forms");
    clients.setUp();
    within(FORMING_NANOS, clients::isSetUp, "the topic is created");
    tiered.ifPresent(work -> work.begin(this::eventually));
    queue.ifPresent(work -> work.begin(this::eventually));
    clients.start();
    long from = world.nanos();
    long to = from + scenario.seconds() * SECOND;
    List<Fault> faults =
        FaultSchedule.draw(world.seed(), from, to, scenario.nodes(), scenario.possibleFaults());
    scheduledFaults = faults.size();
    mayBeCorrupt =
        faults.stream()
            .anyMatch(fault ->
                fault.kind() == FaultKind.BIT_FLIP || fault.kind() == FaultKind.CORRUPT_JOURNAL);
    injector.schedule(faults, to);
    chaos = true;
    agenda.runUntil(to);
    chaos = false;
    injector.heal();
    tiered.ifPresent(TieredWork::heal);
    within(
        HEALING_NANOS,
        () -> injector.isSettled() && cluster.isWhole(),
        "every partition has a leader and a full ISR, and nobody joins or leaves");
    answers.healed();
    within(HEALING_NANOS, () -> injector.corrupt() == null, "corrupt batches are repaired");
    clients.onHealed(clocks.apartNanos());
    clients.stop();
    // Nobody but their coordinator ends the transactions of producers that have vanished.
    within(
        HEALING_NANOS + clocks.apartNanos(), clients::areIdle, "everything sent is acknowledged");
    audit();
    content.check(
        clients.produceRequests(),
        clients.fetchRequests(),
        scheduledFaults,
        injector.done().values().stream().mapToInt(Integer::intValue).sum());
  }

  private void audit() {
    timeline.tell("run", "everything is read back");
    mayBeCorrupt = false;
    ReaderClient auditor = clients.auditor();
    auditor.start();
    within(HEALING_NANOS, auditor::isAtEnd, "everything can be read");
    auditor.stop();
    AcknowledgedStays.check(ledger);
    StoredOnceInOrder.check(ledger);
    // What a producer has sent twice may be stored late, behind what a group took for the end.
    until(HEALING_NANOS, clients::groupsAreThrough);
    within(
        HEALING_NANOS + clocks.apartNanos(),
        clients::transactionsAreThrough,
        "every transaction has ended");
    clients.check();
    tiered.ifPresent(work -> work.audit(this::eventually));
    queue.ifPresent(work -> work.audit(this::eventually));
    within(HEALING_NANOS, cluster::isWhole, "the cluster stays whole");
    // Groups are members still: one may have committed just now, and a follower is a fetch behind.
    until(QUIET_NANOS, () -> LogMatching.endsAreEqual(cluster.nodes()));
    LogMatching.check(cluster.nodes());
    LeaderWasInSync.check(cluster.nodes(), elections::hasAskedFor);
    CoordinatorTimes.check(cluster.nodes());
    quorum.look();
    within(HEALING_NANOS, quorum::isAsWanted, "every node votes");
    rest();
  }

  /// All clients go, and what they leave behind is looked at.
  private void rest() {
    clientMachine.kill();
    agenda.runUntil(world.nanos() + QUIET_NANOS);
    NothingLeaks leaks = NothingLeaks.since(cluster.nodes());
    agenda.runUntil(world.nanos() + QUIET_NANOS);
    tiered.ifPresent(work -> {
      work.awaitRest(this::eventually);
      // An upload may have begun just now, with a file and a produce of its own. A leak lasts.
      until(SECOND, leaks::holds);
    });
    leaks.check();
  }

  private void afterEvent() {
    if (scenario.spansRegions()) {
      stalls.observe(cluster.nodes(), world.nanos());
    }
    if (scenario.durability() == Durability.FSYNC) {
      durable.check(cluster.nodes());
    }
    tiered.ifPresent(TieredWork::glance);
    if (world.seed() % SEEDS_A_CLOSE_LOOK == 0) {
      glance();
    }
  }

  /// What can be seen of leaders at little cost: after every event in some seeds.
  private void glance() {
    probe.glance(cluster.nodes());
  }

  /// Looks into the nodes, again and again.
  private void look() {
    glance();
    MetadataImage image = cluster.image();
    if (image != null) {
      if (scenario.spansRegions()) {
        regions.check(cluster.nodes(), image);
      }
      probe.look(cluster.nodes(), image, world.nanos());
      if (!chaos && cluster.allReady() && !cluster.isLed()) {
        elections.look(image);
      }
    }
    clocks.look(cluster.nodes());
    images.look(cluster.nodes());
    if (!mayBeCorrupt) {
      synced.look(cluster.nodes());
    }
    leaders.look(cluster.nodes());
    tiered.ifPresent(TieredWork::look);
    if (scenario.possibleFaults().isEmpty()) {
      NoHandlerFails.check(cluster.nodes());
    }
    if (chaos) {
      content.look(cluster.nodes().stream().anyMatch(SimulatedNode::isUp), cluster.isLed());
      if (FaultKind.areMostlySlow(scenario.possibleFaults())) {
        slow.look(cluster.nodes(), world.nanos());
      }
    }
    agenda.after(PROBE_NANOS, this::look);
  }

  private void within(long nanos, BooleanSupplier condition, String what) {
    if (!until(nanos, condition)) {
      throw Progress.missed(
          String.format(
                  "not within %d virtual seconds: %s; %s; %s; %s; corrupt: %s",
                  nanos / SECOND, what, cluster, cluster.offender(), clients, injector.corrupt())
              + "; "
              + quorum);
    }
    timeline.tell("run", what);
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
      agenda.runUntil(world.nanos() + SECOND / 20);
    }
    return true;
  }
}
