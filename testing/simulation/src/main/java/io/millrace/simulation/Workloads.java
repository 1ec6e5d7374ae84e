package io.millrace.simulation;

import static io.millrace.simulation.generator.Presets.ORDERS;
import static io.millrace.simulation.program.Step.MS;
import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.ClientMachine;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.admin.AdminClient;
import io.millrace.simulation.client.admin.QuotaClient;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.application.Application;
import io.millrace.simulation.client.hostile.HostileClient;
import io.millrace.simulation.client.reader.MisinformedClient;
import io.millrace.simulation.client.reader.PartitionReader;
import io.millrace.simulation.client.reader.ReadRules;
import io.millrace.simulation.client.rights.MemberSetUp;
import io.millrace.simulation.client.rights.RightsClients;
import io.millrace.simulation.client.storm.Storms;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.model.ClusterView;
import io.millrace.simulation.model.GroupsKeepCommits;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.model.ReplacedLeadersLoseNothing;
import io.millrace.simulation.operator.ClusterAccess;
import io.millrace.simulation.operator.ClusterReader;
import io.millrace.simulation.operator.Operator;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Workload;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Runs the [Presets] of one cluster's workloads under a [Model] of their own, and the clients that
/// probe the protocol on their topics. The model of the shared topics would be weaker: there, any
/// link or cluster-wide command excuses a refused request.
final class Workloads {
  private static final long PAUSE_NANOS = 160 * MS;

  /// A frozen producer may begin a transaction after the faults, which then has to time out.
  private static final long OPEN_TRANSACTION_NANOS = 30 * SECOND;

  final Model model;
  final ReplacedLeadersLoseNothing acksOne;
  private final Program program;
  private final ClientMachine machine;
  private final SimulatedCluster cluster;
  private final VirtualWorld world;
  private final ClusterAccess site;
  private final Progress progress;
  private final Operator operator;
  private final List<Application> applications = new ArrayList<>();
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final List<TopicSetUp> topics = new ArrayList<>();
  private final List<MemberSetUp> members = new ArrayList<>();
  private long healedNanos;

  Workloads(
      Model model,
      ClientMachine machine,
      SimulatedCluster cluster,
      VirtualWorld world,
      Timeline timeline,
      ClusterAccess site,
      ReadRules rules) {
    this.model = model;
    this.acksOne = new ReplacedLeadersLoseNothing(model);
    this.program = model.program;
    this.machine = machine;
    this.cluster = cluster;
    this.world = world;
    this.site = site;
    this.progress = new Progress(world, timeline);
    this.operator = new Operator(program, Map.of(Topology.ORIGIN, site), model);
    List<String> bootstrap =
        program.scenario().hasRights() ? cluster.signInListeners() : cluster.bootstrap();
    var context = new Application.Context(machine, Topology.ORIGIN, bootstrap, model, PAUSE_NANOS);
    program.topics().forEach(topic -> addTopic(topic.name(), topic.partitions()));
    program.clients().forEach(client -> applications.addAll(Application.of(client, context)));
    program.scenario().workloads().forEach(workload -> addProbes(workload, bootstrap, rules));
  }

  private void addTopic(String name, int partitions) {
    topics.add(
        new TopicSetUp(
            machine, cluster.bootstrap(), name, partitions, program.scenario().replicas()));
  }

  /// @param bootstrap the listeners of ordinary clients; those of the cluster are open to everybody
  private void addProbes(Workload workload, List<String> bootstrap, ReadRules rules) {
    List<String> open = cluster.bootstrap();
    switch (workload) {
      case READER -> {
        clients.add(new PartitionReader(machine, bootstrap, "reader", ORDERS, rules));
        clients.add(new MisinformedClient(machine, bootstrap, ORDERS, rules));
      }
      case ADMIN ->
          clients.add(
              new AdminClient(
                  machine, bootstrap, ORDERS, program.scenario().replicas(), model.changes));
      case HOSTILE -> {
        addTopic(HostileClient.TOPIC, 4);
        clients.add(new HostileClient(machine, open));
      }
      case STORMS -> addTopic(Storms.PARTITION.topic(), 1);
      case STRANGER -> {
        members.add(new MemberSetUp(machine, open, cluster.rightsOf(SignIn.MEMBER)));
        addTopic(RightsClients.LENT, 1);
        clients.add(
            new RightsClients(
                machine,
                open,
                cluster.signInListeners(),
                ORDERS,
                cluster.rightsOf(RightsClients.VISITOR)));
      }
      case QUOTAS -> {
        String writer = new Program.Client(ClientKind.IDEMPOTENT, ORDERS, Variant.LIMITED).name();
        var limiter =
            new QuotaClient(machine, open, List.of(writer, "limited-reader"), machine.quotas());
        clients.add(new PartitionReader(machine, bootstrap, "limited-reader", ORDERS, rules));
        clients.add(limiter);
      }
      default -> {}
    }
  }

  void join(List<SimulatedClient> more) {
    clients.addAll(more);
  }

  void setUp() {
    topics.forEach(TopicSetUp::start);
    members.forEach(MemberSetUp::start);
  }

  boolean isSetUp() {
    return topics.stream().allMatch(TopicSetUp::isDone)
        && members.stream().allMatch(MemberSetUp::isDone);
  }

  void start() {
    operator.start();
    program.steps().forEach(step -> world.after(step.atNanos(), () -> operator.execute(step)));
    applications.forEach(it -> it.setRunning(true));
    applications.forEach(Application::disturb);
    clients.forEach(SimulatedClient::start);
  }

  void heal() {
    healedNanos = world.nanos();
    applications.forEach(Application::heal);
  }

  /// Whether every transactional producer has committed since the faults ended.
  boolean haveCommitted() {
    return program.clients().stream()
        .filter(it -> it.kind().isProducer() && it.kind().isTransactional())
        .allMatch(it -> model.clients.hasWritten(it, Topology.ORIGIN, healedNanos));
  }

  /// Groups continue.
  void stop() {
    applications.stream().filter(it -> it.kind().isProducer()).forEach(Application::stop);
    clients.forEach(SimulatedClient::stop);
  }

  boolean areIdle() {
    return operator.isIdle()
        && applications.stream().allMatch(Application::isIdle)
        && clients.stream().allMatch(SimulatedClient::isIdle);
  }

  /// @param clocksApartNanos by how much coordinators may be mistaken in the time
  void awaitStableLogs(long clocksApartNanos) {
    if (program.clients().stream().anyMatch(it -> it.kind().isTransactional())) {
      progress.eventually(
          SECOND / 4,
          OPEN_TRANSACTION_NANOS + clocksApartNanos,
          this::read,
          view -> view.logs().forEach(Workloads::requireStable));
    }
  }

  private static void requireStable(TopicPartition partition, ClusterView.Contents log) {
    if (!log.stable()) {
      throw Progress.missed("a transaction in " + partition + " outlives its timeout");
    }
  }

  void audit(long limitNanos) {
    if (!program.clients().isEmpty()) {
      progress.eventually(SECOND / 4, limitNanos, this::read, model::checkRecords);
    }
  }

  private ClusterView read() {
    ClusterView view = new ClusterReader(program, site, 0).readRecords();
    model.checkSafety(view);
    acksOne.check(view, cluster.faultLog().injections());
    return view;
  }

  void addFigures(Map<String, Long> figures) {
    List<GroupsKeepCommits> groups =
        program.clients().stream()
            .filter(it -> it.variant().hasMembers())
            .map(it -> model.commits(Topology.ORIGIN, it))
            .toList();
    Stream.of("changes", "settings", "quotas").forEach(name -> figures.put(name, 0L));
    figures.put("throttles", machine.quotas().waits());
    figures.put("deletions", (long) model.operator.acceptedActions().size());
    figures.put("commits", groups.stream().mapToLong(GroupsKeepCommits::commits).sum());
    figures.put("generations", groups.stream().mapToLong(GroupsKeepCommits::generations).sum());
    figures.put("transactions", model.clients.committedTransactions());
    figures.put("deserted", applications.stream().mapToLong(Application::abandonedIds).sum());
    clients.forEach(client -> client.addFigures(figures));
  }

  @Override
  public String toString() {
    return clients + " " + applications.stream().filter(it -> !it.isIdle()).toList();
  }
}
