package io.millrace.simulation;

import static io.millrace.simulation.program.Step.MS;
import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.bucket.VirtualObjectStore;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.application.Application;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.fault.AbandonedSessions;
import io.millrace.simulation.fault.StoredLogs;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.model.BackgroundKeepsUp;
import io.millrace.simulation.model.ClusterView;
import io.millrace.simulation.model.MissingKeysReturn;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.operator.ClusterAccess;
import io.millrace.simulation.operator.ClusterReader;
import io.millrace.simulation.operator.HangingTransactionAbort;
import io.millrace.simulation.operator.LinkMonitor;
import io.millrace.simulation.operator.OffsetsReturn;
import io.millrace.simulation.operator.Operator;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.queue.QueueWork;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// The part of a run that uses the shared topics of one origin: clients in each cluster, the
/// operator, and the [Model].
final class SharedWork {
  private static final long CONVERGENCE_NANOS = 128 * SECOND;
  private static final Pattern REMOTE_SEGMENT =
      Pattern.compile("(?:.*/)?segments/([^/]+)/[^/]+/(\\d+)/.*\\.log");

  private final Program program;
  private final LinkedClusters clusters;
  private final VirtualWorld world;
  private final Model model;
  private final Map<String, ClusterAccess> access = new LinkedHashMap<>();
  private final Operator operator;
  private final List<Application> applications = new ArrayList<>();
  private final Map<String, Bucket> buckets = new TreeMap<>();
  final StoreWeather storeFaults;
  private final Map<String, ClusterView> views = new LinkedHashMap<>();

  /// The deleted topics that the audit restores under their own names.
  private final Set<String> undeleted = new TreeSet<>();

  final Map<String, Integer> wanFaults = new TreeMap<>();

  SharedWork(LinkedClusters clusters, Model model) {
    this.program = model.program;
    this.clusters = clusters;
    this.world = clusters.world;
    this.model = model;
    World machine = world.node(SimulatedCluster.CLIENTS);
    for (Site site : clusters.sites()) {
      model.faults.add(site.name, site.cluster.faultLog());
      var tracker = new CopyTracker(site.name, site.cluster, model);
      world.observeDisks(tracker);
      site.cluster.beforeForgetting(tracker::onLeaving);
      bucket(site.name).observe(tracker::onObjectChange);
      access.put(
          site.name,
          new ClusterAccess(
              site.name,
              machine,
              site.cluster.bootstrap(),
              clusters.timeline,
              world::nanos,
              clusters::await));
    }
    this.operator = new Operator(program, access, model);
    this.storeFaults =
        new StoreWeather(
            world,
            machine.entropy().stream("store"),
            clusters.timeline,
            program.has("lost-catalog"));
    if (isFirstOrigin()) {
      world.objectStores(node ->
          new VirtualObjectStore(
              world, node, bucket(node.name().replaceFirst("\\d.*", "")), storeFaults));
    }
    for (Site one : clusters.sites()) {
      clusters.sites().stream()
          .filter(other -> other != one)
          .forEach(other -> clusters.roundTrip(one, other, program.roundTripMs()));
    }
  }

  /// Only its topics can be tiered.
  private boolean isFirstOrigin() {
    return program.origin().equals(Topology.ORIGIN);
  }

  Bucket bucket(String cluster) {
    return buckets.computeIfAbsent(cluster, _ -> new Bucket(key -> onObjectLost(cluster, key)));
  }

  private void onObjectLost(String name, String key) {
    SimulatedCluster cluster = clusters.site(name).cluster;
    Matcher segment = REMOTE_SEGMENT.matcher(key);
    if (segment.matches() && bucket(name).below(key).isEmpty()) {
      var partition =
          new TopicPartition(
              Topology.sharedName(segment.group(1)), Integer.parseInt(segment.group(2)));
      cluster.faultLog().onRemoteDeletion(partition, world.nanos());
    }
  }

  static Map<String, String> settings(Program program, String cluster) {
    Scenario scenario = program.scenario();
    Map<String, String> settings =
        LinkedClusters.remotes(program.topology().clusters(), scenario.nodes());
    if (!scenario.hasDefaultTimers()) {
      settings.putAll(QueueWork.settings(scenario));
      settings.putAll(program.hasStore() ? TieredWork.SETTINGS : Map.of());
      settings.put("group.share.record.lock.duration.ms", "2000");
      settings.put("log.initial.task.delay.ms", "0");
      settings.put("log.retention.check.interval.ms", "500");
    }
    if (program.hasStore()) {
      settings.put("tier.store", "file:/" + cluster);
    }
    if (program.smallFetches()) {
      settings.put("fetch.max.bytes", "1024");
    }
    if (program.has("abandoned-sessions")) {
      settings.put(
          "max.incremental.fetch.session.cache.slots", Integer.toString(AbandonedSessions.SLOTS));
    }
    if (Operator.authenticates(program)) {
      settings.put(SignIn.TOKEN_SECRET, cluster);
    }
    if (Operator.managesAcls(program)) {
      settings.put("authorizer.class.name", StandardAuthorizer.class.getName());
      settings.put("super.users", "User:ANONYMOUS");
    }
    return settings;
  }

  void setUp() {
    new SharedSetUp(program, clusters).run();
  }

  void start() {
    if (program.topology() == Topology.TWO_WAY && isFirstOrigin()) {
      new SharedSetUp(program, clusters).startViews();
    }
    long pauseNanos = program.scenario().hasDefaultTimers() ? 2 * SECOND : 160 * MS;
    for (String name : program.topology().dataClusters()) {
      Site site = clusters.site(name);
      var context =
          new Application.Context(
              world.node(SimulatedCluster.CLIENTS),
              name,
              site.cluster.bootstrap(),
              model,
              pauseNanos);
      List<Application> local =
          program.clients().stream()
              .flatMap(client -> Application.of(client, context).stream())
              .toList();
      applications.addAll(local);
      local.forEach(Application::disturb);
      Runnable follow =
          () ->
              local.forEach(it ->
                  it.setRunning(
                      !it.kind().hasGroup()
                          || it.kind() == ClientKind.REGIONAL_CONSUMER
                          || model.operator.isPrimary(name)));
      follow.run();
      if (program.topology() != Topology.SINGLE) {
        new LinkMonitor(Objects.requireNonNull(access.get(name)), model, 2 * pauseNanos)
            .start(isFirstOrigin() && program.has("empty-cluster"), follow);
      }
    }
    if (program.hasStore() && !program.scenario().faults().isEmpty()) {
      storeFaults.change();
    }
  }

  /// After the clients of all origins have started.
  void grow() {
    new SharedSetUp(program, clusters).grow();
  }

  void startOperator() {
    operator.start();
  }

  /// A link's commands belong to its origin, and a client stops for all origins.
  private boolean isResponsibleFor(Step step) {
    return step.options().has("link")
        ? program.hasLink(step.options().text("link"))
        : isFirstOrigin() || step.action().equals(Step.STOP_CLIENT);
  }

  void execute(Step step) {
    if (!isResponsibleFor(step) || Step.ADDITIONS.contains(step.action())) {
      return;
    }
    if (step.isFault()) {
      if (step.action().equals("lost-catalog") && program.scenario().nodes() > 1) {
        // Otherwise, all nodes recover at the same speed, and always in the same order.
        storeFaults.slowDown(
            clusters.site(step.cluster()).cluster.host(step.options().integer("node")),
            step.options().nanos("for"));
      }
    } else if (WanFault.isOne(step)) {
      wanFaults.merge(Words.one(WanFault.class, step.action()).name(), 1, Integer::sum);
      WanFault.inject(clusters, step);
    } else if (step.action().equals(Step.STOP_CLIENT)) {
      clusters.timeline.tell("operator", step.toString());
      long nanos =
          Math.min(
              step.options().nanos("for"), program.scenario().seconds() * SECOND - step.atNanos());
      applications.stream()
          .filter(it -> it.is(step.options().text("group"), step.cluster()))
          .forEach(it -> it.suspend(nanos));
    } else {
      if (step.options().is("type", "unclean")) {
        reportReplicas(step);
      }

      operator.execute(step);
    }
  }

  private void reportReplicas(Step election) {
    SimulatedCluster cluster = clusters.site(election.cluster()).cluster;
    String name =
        program.topology().localName(election.cluster(), election.options().text("topic"));
    int index = election.options().integer("partition");
    if (cluster.image() instanceof MetadataImage image
        && image.topics().getTopic(name) instanceof TopicImage topic
        && topic.partitions().get(index) instanceof PartitionRegistration partition) {
      model.onElection(
          election,
          cluster.nodes().stream()
              .filter(node -> node.isUp() && Replicas.contains(partition.replicas, node.id()))
              .map(node -> StoredLogs.records(node, (name + "-" + index)::equals))
              .toList());
    }
  }

  void heal() {
    applications.forEach(Application::heal);
    if (program.hasStore()) {
      storeFaults.settle(null);
    }
  }

  /// After the clusters have recovered.
  void audit() {
    clusters.await("the operator's commands end", operator::isIdle);
    if (program.scenario().hasDefaultTimers()) {
      eventually(() -> read(0), SharedWork::requireNoRemedy);
      views
          .values()
          .forEach(view ->
              BackgroundKeepsUp.check(
                  model, view, world.clock().wallMs() - model.faults.clockErrorNanos() / MS));
    }

    long healedNanos = world.nanos();
    eventually(() -> healedNanos, this::requireWrites);
    applications.stream().filter(it -> it.kind().isProducer()).forEach(Application::stop);
    world.runFor(SECOND);
    // Any in-sync follower could be the next leader.
    IntStream.range(0, program.scenario().replicas())
        .forEach(replica -> {
          clusters.timeline.tell(
              "run", "the model reads " + (replica == 0 ? "the leaders" : "follower " + replica));
          eventually(
              () -> read(replica),
              treated -> {
                requireNoRemedy(treated);
                model.check(views);
              });
        });
    model.waivedChecks().forEach(it -> clusters.timeline.tell("run", "not checked: " + it));

    if (!model.keys.isEmpty()) {
      eventually(
          () -> readTrash(it -> it.cause().endsWith("conflict")),
          replicas -> replicas.forEach(model.keys::check));
      for (ClusterAccess site : access.values()) {
        eventually(
            () -> site.read(HealthReport.OPERATION, new NoParameters()),
            MissingKeysReturn::checkCleared);
      }
    }
    if (program.topology() == Topology.SINGLE) {
      prepareUndo();
    }
    if (!model.trash.isEmpty()) {
      eventually(() -> readTrash(_ -> true), model.trash::check);
    }
    model.checkRemovals(views);
  }

  /// Stops the clients, and undoes the oldest change of a group's offsets. In every other seed,
  /// deleted topics are to return under their own names. Links would copy both.
  private void prepareUndo() {
    applications.forEach(Application::kill);
    if (program.seed() % 2 == 0) {
      program.topicNames().stream()
          .filter(it -> !Requests.present(views.get(Topology.ORIGIN)).listedTopics().contains(it))
          .forEach(undeleted::add);
    }
    if (program.steps().stream().anyMatch(it -> it.options().has("group"))) {
      var groups = new OffsetsReturn(Requests.present(access.get(Topology.ORIGIN)));
      eventually(
          groups::entries,
          entries ->
              entries.reversed().stream()
                  .limit(1)
                  .forEach(entry -> groups.check(entry, groups.restore(entry))));
    }
  }

  /// Restores the wanted entries, and reads the restored topics from each of their replicas.
  private List<List<ClusterView.Contents>> readTrash(Predicate<TrashEntry> wanted) {
    access.forEach((name, site) ->
        new ClusterReader(program, site, 0)
            .restoreTrash(
                wanted,
                undeleted,
                (entry, error) -> model.trash.explainsFailure(name, entry, error)));
    return IntStream.range(0, program.scenario().replicas())
        .mapToObj(replica ->
            access.values().stream()
                .flatMap(site ->
                    new ClusterReader(program, site, replica).readRestored(undeleted).stream())
                .toList())
        .toList();
  }

  private void requireWrites(long sinceNanos) {
    for (String cluster : program.topology().dataClusters()) {
      for (Program.Client client : program.clients()) {
        if (client.kind().isProducer()
            && client.variant().isAcknowledged()
            && model.operator.isPrimary(cluster)
            && (program.topology() == Topology.SINGLE || model.operator.followedRunbook())
            && model.operator.leftUsable(client.topic())
            && !model.clients.hasWritten(client, cluster, sinceNanos)) {
          throw Progress.missed(client.name() + " cannot write to the primary " + cluster);
        }
      }
    }
  }

  /// Renews the views, up to the first cluster whose `health` names a remedy, and applies that.
  ///
  /// @return that cluster and its problems, or an empty string
  private String read(int replica) {
    for (var entry : access.entrySet()) {
      ClusterAccess site = entry.getValue();
      ClusterView view =
          new ClusterReader(program, site, replica)
              .read(partition -> model.operator.mayLackRemoteSegments(entry.getKey(), partition));
      views.put(view.name(), view);

      model.checkSafety(view);
      if (model.operator.isPrimary(view.name())) {
        new HangingTransactionAbort(site).applyTo(view);
      }
      List<HealthReport.Entry> treated = operator.applyRemedies(view.name(), view.health());
      if (!treated.isEmpty()) {
        return view.name() + ": " + treated;
      }
    }
    return "";
  }

  private static void requireNoRemedy(String treated) {
    if (!treated.isEmpty()) {
      throw Progress.missed("the remedy does not work in " + treated);
    }
  }

  private <T> void eventually(Supplier<T> read, Consumer<T> check) {
    world.runFor(SECOND / 2);
    try {
      new Progress(world, clusters.timeline).eventually(SECOND, CONVERGENCE_NANOS, read, check);
    } catch (InvariantBroken e) {
      logRecords(e);
      throw e;
    }
  }

  /// Adds the records of the partition in question, and of its side topic, to the timeline.
  private void logRecords(InvariantBroken failure) {
    if (failure.partition() instanceof TopicPartition about) {
      views.forEach((cluster, view) ->
          view.logs()
              .forEach((partition, log) -> {
                if (partition.topic().startsWith(about.topic())
                    && partition.partition() == about.partition()) {
                  clusters.timeline.tell(
                      "records", cluster + " " + partition + " " + log.offsets());
                }
              }));
    }
  }
}
