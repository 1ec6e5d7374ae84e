package io.millrace.simulation.fault;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.admin.QuorumOperator;
import io.millrace.simulation.client.application.TopicLoad;
import io.millrace.simulation.cluster.ReplicaStates;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Does the faults of a schedule, and takes them back.
///
/// The bounds, which make every alarm real:
///
/// - While a topic has `write.caching`, a machine loses its power only if every partition is whole:
///   all replicas in sync and none still behind since the last loss. A second loss could take what
///   only two had. If all its replicas lose power, the kernels have just written that topic back;
///   only [CachedBlackout] loses its records.
/// - The volume of a lone node never fails.
/// - A disk fails or fills, or a log directory is lost, only where other replicas go on; one disk
///   at a time. The directory with the metadata log dies only with its whole disk.
/// - One new broker at a time joins or leaves; it leaves when it holds nothing, as the newest image
///   has it, and takes no replica any more.
/// - One disk a run is lost for good, while every partition is whole: until its node is a voter
///   again, the quorum needs all others. So no voter is taken out in such a run, and one at a time
///   in others.
///
/// - Bits flip where all other replicas have the batch ([BitRot]), while every partition is whole,
///   or was when their node went down.
///
/// - One [Incident] runs at a time, and begins while every partition is whole.
///
/// What is refused is tried again for three seconds. Programs with shared topics have few faults,
/// so theirs are tried until the faults end.
public final class FaultInjector {

  private static final int ATTEMPTS = 6;
  private static final long RETRY_NANOS = 500_000_000L;

  /// What a starved process runs at a time.
  private static final long SLICE_NANOS = 30_000_000L;

  /// From one slice to the next.
  private static final long STARVED_NANOS = 10 * SLICE_NANOS;

  /// The shortest silence that ends Kafka's session of 9 s, with a heartbeat every 2 s.
  private static final long SESSION_NANOS = 7_000_000_000L;

  /// By then the metadata shows what a restart has changed.
  private static final long STARTING_NANOS = 3_000_000_000L;

  /// A fault that can delay heartbeats.
  private record Delay(long fromNanos, long toNanos) {}

  private final List<Delay> delays = new ArrayList<>();
  private final VirtualWorld world;
  private final SimulatedCluster cluster;
  private final QuorumOperator quorum;
  private final World clients;
  private final Scenario scenario;
  private final Timeline timeline;
  private final Disturbances disturbances;
  private final Map<FaultKind, Integer> done = new EnumMap<>(FaultKind.class);
  private final BitRot corruption;
  private final NetworkFaults network;
  private final DiskTroubles disks;

  private final Incident.Context context;
  private final List<TopicLoad> incidentLoads = new ArrayList<>();
  private @Nullable OnlyReplicas onlyReplicas;
  private @Nullable Incident incident;
  private long lastFaultEndNanos;
  private @Nullable RollingUpgrade upgrade;

  private @Nullable GuestBroker guest;

  /// 0 while nobody is.
  private int voterOut;

  private long healNanos;
  private boolean healing;

  /// @param clients the machine that operators work at
  public FaultInjector(
      VirtualWorld world,
      SimulatedCluster cluster,
      QuorumOperator quorum,
      World clients,
      Scenario scenario,
      Timeline timeline) {
    this.world = world;
    this.cluster = cluster;
    this.quorum = quorum;
    this.clients = clients;
    this.scenario = scenario;
    this.timeline = timeline;
    this.disturbances = new Disturbances(world);
    this.network = new NetworkFaults(world, cluster, disturbances);
    this.context =
        new Incident.Context(
            world,
            cluster,
            scenario,
            clients,
            timeline,
            disturbances,
            this::isCalm,
            () -> healNanos);
    this.disks =
        new DiskTroubles(
            world, timeline, node -> ReplicaStates.canDoWithout(cluster.nodes(), node.id()));
    // The beginning of a log that somebody deletes is never read again, and stays as it is.
    boolean deletes = scenario.workloads().contains(Workload.DELETE_RECORDS);
    this.corruption =
        new BitRot(
            cluster.nodes(),
            scenario.replicas(),
            folder -> !deletes || folder.startsWith("__consumer_offsets"));
  }

  /// Whether a stored batch is not what it was; where, null when all are. An unfinished incident
  /// counts too.
  public @Nullable String corrupt() {
    return activeIncident().map(Incident::toString).orElseGet(corruption::outstanding);
  }

  /// How often each kind was done.
  public Map<FaultKind, Integer> done() {
    return done;
  }

  /// Whether an incident needs the operator's election, and no other fault is in effect.
  public boolean awaitsElection() {
    return activeIncident().filter(Incident::awaitsElection).isPresent()
        && world.nanos() > lastFaultEndNanos + RETRY_NANOS
        && cluster.fenced().isEmpty();
  }

  /// Whether a node may find its disk unusable now.
  public boolean mayFail(SimulatedNode node) {
    return disks.mayStop(node) || activeIncident().filter(it -> it.mayStop(node)).isPresent();
  }

  /// Whether a fault has made the node's disk fail, or has changed its files while it runs.
  public boolean hasBadDisk(SimulatedNode node) {
    return mayFail(node)
        || disks.isBad(node)
        || node.isDamaged()
        || !corruption.flippedFiles(node).isEmpty()
        || activeIncident()
            .filter(it -> it.fault.kind() == FaultKind.FULL_TRANSACTION_LOG)
            .isPresent();
  }

  public boolean hasFlippedBit(SimulatedNode node, Path file) {
    return corruption.flippedFiles(node).contains(file);
  }

  /// Whether a broker may serve batches with a wrong checksum.
  public boolean hasCorruptedBatches() {
    return done.keySet().stream().anyMatch(FaultKind::corruptsBatches);
  }

  /// Whether Kafka would keep the broker's replicas in sync now.
  public boolean couldKeepUp(int broker) {
    long now = world.nanos();
    return cluster.nodes().stream()
            .anyMatch(node ->
                node.id() == broker
                    && node.hasServedSince(now - STARTING_NANOS)
                    && !hasBadDisk(node)
                    && activeIncident()
                        .filter(it -> it.target == node && it.impedesTarget(now - SESSION_NANOS))
                        .isEmpty())
        && delays.stream()
            .noneMatch(
                it -> it.fromNanos <= now - SESSION_NANOS && it.toNanos >= now - 2 * SESSION_NANOS);
  }

  /// Whether the node has served since then, and nothing kept its answers from the clients.
  ///
  /// @param sinceNanos virtual time
  public boolean isSound(String host, long sinceNanos) {
    return disturbances.noneSince(host, sinceNanos)
        && cluster.nodes().stream()
            .anyMatch(node -> node.name().equals(host) && node.hasServedSince(sinceNanos));
  }

  /// Whether its links to the clients have been quick since then, too.
  public boolean isQuick(String host, long sinceNanos) {
    return isSound(host, sinceNanos)
        && disturbances.noDelaySince(host, sinceNanos)
        && network.nothingLateSince(host, sinceNanos);
  }

  public void protect(OnlyReplicas replicas) {
    onlyReplicas = replicas;
  }

  /// @param healNanos the virtual time at which [#heal] will be called
  public void schedule(List<Fault> faults, long healNanos) {
    this.healNanos = healNanos;
    for (Fault fault : faults) {
      if (!scenario.without().contains(fault.number())) {
        world.at(fault.atNanos(), () -> inject(fault, ATTEMPTS));
      }
    }
  }

  private void inject(Fault fault, int attempts) {
    if (healing) {
      timeline.tell("fault", fault + " was never injected: it was refused until the faults ended");
      return;
    }
    String refused = refusal(fault);
    if (refused != null) {
      if (attempts > 1 || cluster.hasSharedTopics()) {
        world.after(RETRY_NANOS, () -> inject(fault, attempts - 1));
      } else {
        timeline.tell("fault", fault + " is refused: " + refused);
      }
      return;
    }
    timeline.tell("fault", fault.toString());
    done.merge(fault.kind(), 1, Integer::sum);
    cluster.faultLog().onInjected(fault, world.nanos());
    SimulatedNode node = cluster.nodes().get(fault.node());
    if (fault.kind().isFeltByClients()) {
      disturbances.last(node.name(), fault.lastsNanos());
    }
    if (fault.kind().onlyDelays() && fault.kind() != FaultKind.SLOW_DISK) {
      delays.add(new Delay(world.nanos(), world.nanos() + fault.lastsNanos()));
    }
    if (!fault.kind().isIncident()) {
      lastFaultEndNanos = Math.max(lastFaultEndNanos, world.nanos() + fault.lastsNanos());
    }
    switch (fault.kind()) {
      case RESTORE_DIRECTORY, RESTORE_NODE -> begin(new NodeRestore(context, fault));
      case RESTORE_METADATA -> begin(OutdatedMetadata.of(context, fault));
      case LOST_QUORUM -> begin(new LostQuorum(context, fault));
      case RESTORE_CLUSTER -> begin(new ClusterRestore(context, fault));
      case MISSING_FILE, SHORT_FILE -> begin(new FileLoss(context, fault));
      case CLONE -> begin(new NodeClone(context, fault));
      case EMPTY_VOTERS, EMPTY_CLUSTER -> begin(new EmptyVoters(context, fault));
      case WRONG_CLOCK -> begin(new WrongClock(context, fault));
      case LOST_REPLICAS, RESTORE_FILES -> begin(new SurvivingReplica(context, fault));
      case LOST_BROKER -> begin(new LostBroker(context, fault));
      case LAST_COPY -> begin(new LastCopy(context, fault));
      case CACHED_BLACKOUT -> begin(new CachedBlackout(context, fault));
      case SECOND_FAILURE -> begin(new SecondFailure(context, fault));
      case COORDINATOR_CLOCK, SUSPEND, UNREADABLE_COMMIT -> begin(new IdleGroup(context, fault));
      case FULL_TRANSACTION_LOG -> begin(new FullTransactionLog(context, fault));
      case STALL -> begin(new LoopStall(context, fault));
      case HANGING_DISK -> begin(new HangingDisk(context, fault));
      case PERMANENT_CRASH,
          PERMANENT_CUT,
          PERMANENT_FULL_DISK,
          PERMANENT_SLOW_DISK,
          PERMANENT_HANGING_DISK ->
          begin(new PermanentFault(context, fault));
      case KILL -> {
        node.kill();
        world.after(fault.lastsNanos(), () -> start(node));
      }
      case POWER -> {
        writeBackIfAlone(node);
        node.powerOff();
        world.after(fault.lastsNanos(), () -> start(node));
      }
      case REMOUNT -> {
        writeBackIfAlone(node);
        node.kill();
        node.machine().disk().remount();
        world.after(fault.lastsNanos(), () -> start(node));
      }
      case BLACKOUT -> blackout(fault);
      case RESTART -> {
        node.stop();
        world.after(fault.lastsNanos(), () -> startAfterStop(node));
      }
      case PAUSE -> disturbances.freeze(node, fault.lastsNanos());
      case CUT -> network.cut(fault);
      case CUT_ONE_WAY -> network.cutOneWay(fault);
      case CUT_PAIR -> network.cutPair(fault);
      case LOSS -> network.lose(fault);
      case DELAY -> network.delay(fault);
      case BANDWIDTH -> network.throttle(fault);
      case RESET -> network.reset(fault);
      case SLOW_DISK ->
          disks.slow(node, fault, Math.min(world.nanos() + fault.lastsNanos(), healNanos));
      case DISK_ERROR -> disks.fail(node, fault);
      case READ_ERROR -> disks.failReads(node, fault);
      case DISK_FULL -> disks.fill(node, fault);
      case LOW_SPACE -> disks.nearlyFill(node, fault);
      case DEAD_DIRECTORY -> disks.loseDirectory(node, fault);
      case CLEANUP -> disks.cleanUp(node, fault, cluster.writeCaching().isUnused());
      case CORRUPT_JOURNAL -> disks.corruptJournal(node, fault);
      case ABSENT_DIRECTORY -> disks.startWithoutDirectory(node, fault);
      case SILENT_CLIENTS -> disturbances.freezeClients(fault.lastsNanos());
      case SLOW_LINK -> network.slowDown(fault);
      case SLOW_PROCESS -> {
        VirtualNode starved = node.machine();
        starved.starve(SLICE_NANOS, STARVED_NANOS);
        world.after(fault.lastsNanos(), () -> starved.starve(0, 0));
        // A step that was put off before the end still waits for its slice.
        disturbances.last(node.name(), fault.lastsNanos() + STARVED_NANOS);
      }
      case LOST_CATALOG -> CatalogLoss.inject(cluster, clients, fault);
      case ABANDONED_SESSIONS -> AbandonedSessions.inject(cluster, clients, fault);
      case CLOCK_JUMP -> node.machine().jumpClock(fault.clockJumpMs());
      case CLOCK_DRIFT -> {
        node.machine().driftClock(fault.clockDriftPpm());
        world.after(fault.lastsNanos(), () -> node.machine().driftClock(0));
      }
      case UPGRADE -> {
        RollingUpgrade begun =
            new RollingUpgrade(cluster, fault.detail(), world, timeline, () -> healing);
        upgrade = begun;
        begun.start();
      }
      case VOTER -> {
        voterOut = node.id();
        quorum.remove(node.id());
        world.after(fault.lastsNanos(), () -> addVoterAgain(node.id()));
      }
      case MEMBERSHIP -> {
        GuestBroker next =
            new GuestBroker(cluster, clients, fault, world, disturbances, timeline, () -> healing);
        guest = next;
        next.join();
      }
      case BIT_FLIP -> {
        if (fault.detail() % 3 == 0) {
          corruptionWhileDown(node, fault, () -> corruption.corruption(node, fault));
        } else {
          String flipped = corruption.flip(node, fault);
          timeline.tell("fault", flipped == null ? "another copy is not sound" : flipped);
        }
      }
      case INDEX_FLIP -> {
        if (fault.detail() % 3 == 0) {
          IndexRot.corruption(node.machine().disk(), fault)
              .forEach(flipped -> timeline.tell("fault", flipped));
        } else {
          corruptionWhileDown(node, fault, () -> IndexRot.corruption(node.machine().disk(), fault));
        }
      }
      case DISK_LOSS -> {
        node.loseDisk();
        world.after(fault.lastsNanos(), () -> start(node));
      }
    }
  }

  /// The producers of the incidents that have a topic of their own.
  public Stream<TopicLoad> incidentLoads() {
    return incidentLoads.stream();
  }

  private void begin(Incident next) {
    incident = next;
    if (next instanceof TopicIncident withTopic) {
      incidentLoads.add(withTopic.load);
    }
    next.begin();
  }

  private Optional<Incident> activeIncident() {
    return Optional.ofNullable(incident).filter(it -> !it.isOver());
  }

  /// Whether the cluster has recovered from all faults other than an incident.
  private boolean isCalm() {
    return world.nanos() > lastFaultEndNanos + RETRY_NANOS
        && cluster.isWhole()
        && isMembershipStable();
  }

  /// Whether the cluster has recovered from all faults so far.
  public boolean hasRecovered() {
    return isCalm() && activeIncident().isEmpty();
  }

  private boolean diskWasLost() {
    return cluster.nodes().stream().anyMatch(SimulatedNode::hasLostDisk);
  }

  private boolean isMembershipStable() {
    return (guest == null || guest.isSettled()) && (upgrade == null || upgrade.isOver());
  }

  private @Nullable String incidentRefusal() {
    if (diskWasLost() || !quorum.isUntouched() || !isMembershipStable()) {
      return "the membership has changed";
    }
    return othersHaveAll() ? null : "the cluster has not recovered from another fault";
  }

  private @Nullable String refusal(Fault fault) {
    if (activeIncident().filter(it -> it.excludes(fault.kind())).isPresent()) {
      return "an incident is in progress";
    }
    SimulatedNode node = cluster.nodes().get(fault.node());
    if (onlyReplicas != null
        && onlyReplicas.areEndangeredBy(fault.kind(), node.id(), world.nanos())) {
      return "it has the only replica of a partition, or is about to";
    }
    return switch (fault.kind()) {
      case RESTORE_DIRECTORY, RESTORE_NODE, RESTORE_METADATA, RESTORE_CLUSTER -> incidentRefusal();
      case MISSING_FILE, SHORT_FILE, CLONE, EMPTY_VOTERS, EMPTY_CLUSTER -> incidentRefusal();
      case WRONG_CLOCK, STALL, HANGING_DISK, PERMANENT_CRASH, PERMANENT_CUT -> incidentRefusal();
      case PERMANENT_FULL_DISK, PERMANENT_SLOW_DISK, PERMANENT_HANGING_DISK -> incidentRefusal();
      case LOST_BROKER, LAST_COPY -> incidentRefusal();
      case CACHED_BLACKOUT ->
          done.containsKey(FaultKind.CLOCK_JUMP) ? "timeouts may be late" : incidentRefusal();
      case COORDINATOR_CLOCK, SUSPEND, UNREADABLE_COMMIT, FULL_TRANSACTION_LOG -> incidentRefusal();
      case LOST_REPLICAS, RESTORE_FILES, LOST_QUORUM, SECOND_FAILURE ->
          cluster.nodes().size() > cluster.size() ? "brokers were added" : incidentRefusal();
      case KILL, PAUSE, SLOW_PROCESS -> node.isUp() ? null : "it is down";
      case RESTART -> node.isReady() ? null : "it is not ready";
      case POWER, REMOUNT -> {
        if (!node.isUp()) {
          yield "it is down";
        }
        yield mayLosePower() ? null : "another replica may be the only one";
      }
      case VOTER ->
          voterOut != 0 || diskWasLost()
              ? "another voter is out"
              : ReplicaStates.whole(cluster.nodes()) ? null : "the quorum may need all";
      case MEMBERSHIP -> guest == null || guest.isGone() ? null : "a new broker is here";
      case BIT_FLIP ->
          !othersAreWhole()
              ? "another replica may be the only one"
              : corruption.hasCandidates(node) ? null : "nothing is synced and committed yet";
      case INDEX_FLIP -> othersAreWhole() ? null : "another replica may be the only one";
      case UPGRADE -> upgrade == null || upgrade.isOver() ? null : "one is under way";
      case BLACKOUT, CUT_PAIR, LOSS, CLOCK_JUMP, CLOCK_DRIFT, SLOW_DISK -> null;
      case SLOW_LINK, SILENT_CLIENTS, LOST_CATALOG, LOW_SPACE, ABANDONED_SESSIONS -> null;
      case CLEANUP -> node.isReady() && disks.isQuiet() ? null : "it is down, or a disk is failing";
      case CORRUPT_JOURNAL -> othersHaveAll() ? null : "another replica may be the only one";
      case CUT, CUT_ONE_WAY, DELAY, BANDWIDTH, RESET ->
          cluster.machine(fault.node()).equals(cluster.machine(fault.other()))
              ? "one machine only"
              : null;
      case DISK_ERROR, READ_ERROR, DISK_FULL ->
          scenario.nodes() > 1 && othersAreWhole() ? null : "another replica may be the only one";
      case DEAD_DIRECTORY, ABSENT_DIRECTORY ->
          node.spareableDirectories().isEmpty()
              ? "it has one directory"
              : othersHaveAll() ? null : "another replica may be the only one";
      case DISK_LOSS ->
          diskWasLost() || !quorum.isUntouched()
              ? "another voter is out, or was"
              : scenario.nodes() > 1 && othersHaveAll()
                  ? null
                  : "another replica may be the only one";
    };
  }

  /// Whether a node may lose some of what it has. The metadata does not know yet of a disk that has
  /// just failed.
  private boolean othersAreWhole() {
    return ReplicaStates.whole(cluster.nodes()) && disks.isQuiet() && activeIncident().isEmpty();
  }

  /// Whether a node may lose its copies for good.
  private boolean othersHaveAll() {
    return othersAreWhole() && corruption.outstanding() == null;
  }

  /// A node ends, one way or another, and bits flip on its disk before it comes back.
  private void corruptionWhileDown(SimulatedNode node, Fault fault, Supplier<List<String>> flips) {
    switch (fault.detail() / 3 % 3) {
      case 0 -> node.kill();
      case 1 -> node.powerOff();
      default -> node.stop();
    }
    world.after(fault.lastsNanos(), () -> corruptionAndStart(node, flips));
  }

  private void corruptionAndStart(SimulatedNode node, Supplier<List<String>> flips) {
    if (node.isStopping()) {
      world.after(RETRY_NANOS, () -> corruptionAndStart(node, flips));
      return;
    }
    if (!node.isUp() && !healing) {
      flips.get().forEach(flipped -> timeline.tell("fault", flipped));
    }
    start(node);
  }

  private void addVoterAgain(int id) {
    if (voterOut == id) {
      voterOut = 0;
      quorum.addAgain(id);
    }
  }

  private boolean mayLosePower() {
    return cluster.writeCaching().isUnused() || othersAreWhole();
  }

  private void writeBackIfAlone(SimulatedNode node) {
    if (scenario.nodes() == 1) {
      cluster.writeCaching().writeBack(node, "");
    }
  }

  private void blackout(Fault fault) {
    boolean power = fault.detail() % 2 == 0 && mayLosePower();
    for (SimulatedNode node : cluster.nodes()) {
      if (!power) {
        node.kill();
      } else if (node.isUp()) {
        cluster.writeCaching().writeBack(node, "");
        node.powerOff();
      } else if (!node.machine().alive()) {
        // The page cache has outlived its process.
        node.machine().disk().remount();
      }
    }
    long wait = fault.lastsNanos();
    for (int i = 0; i < cluster.nodes().size(); i++) {
      SimulatedNode node = cluster.nodes().get((i + fault.detail()) % cluster.nodes().size());
      world.after(wait, () -> start(node));
      wait += fault.lastsNanos() / 3;
    }
  }

  private void start(SimulatedNode node) {
    node.start();
  }

  private void startAfterStop(SimulatedNode node) {
    if (node.isStopping()) {
      world.after(200_000_000L, () -> startAfterStop(node));
    } else {
      start(node);
    }
  }

  /// Whether nobody is frozen, nor about to join or to leave, and every node has its directories
  /// again.
  public boolean isSettled() {
    return !disturbances.isAnyFrozen()
        && (guest == null || guest.isSettled())
        && disks.directoriesAreBack()
        && activeIncident().isEmpty();
  }

  /// Ends every fault and starts what is down. A broker that is about to leave goes on with it.
  public void heal() {
    healing = true;
    timeline.tell("fault", "all faults end");
    world.network().calm();
    addVoterAgain(voterOut);
    for (SimulatedNode node : cluster.nodes()) {
      node.machine().disk().faults().calm();
      node.machine().driftClock(0);
      node.machine().starve(0, 0);
      startAfterStop(node);
    }
    // Runs after the injectors of other clusters have calmed the shared network too.
    activeIncident().ifPresent(it -> world.after(0, it::heal));
  }
}
