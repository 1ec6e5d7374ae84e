package io.millrace.simulation.fault;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.log.format.LogFiles;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.bucket.VirtualObjectStore;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsResponseData;

/// Restores metadata from before a change to a topic, and then follows docs/operate/recovery.md.
/// The operator recovers only the logs that the brokers report. Other faults may only delay it.
final class OutdatedMetadata extends ClusterRestore {
  private static final Map<String, String> TIERED =
      Map.of("remote.storage.enable", "true", "local.retention.ms", "500");

  /// The change that the backup lacks.
  private enum Change {
    NONE,
    RETENTION,
    ISR,
    ASSIGNMENT,
    TOPIC,
    TIERING,
    TIERED_TOPIC
  }

  private final Change change;
  private final Procedure steps;
  private final SimulatedNode other;
  private final Bucket bucket = new Bucket(_ -> {});

  /// By broker, the reported folders of this topic.
  private final Map<Integer, Path> unlisted = new TreeMap<>();

  private OutdatedMetadata(Context context, Fault fault, Change change) {
    super(context, fault);
    this.change = change;
    this.steps = new Procedure(this, topic);
    this.other = pick(others());
  }

  /// The seed selects a change for the first restore of a replicated cluster without links.
  static Incident of(Context context, Fault fault) {
    Change change =
        Change.values()[Math.floorMod(context.world().seed() - 1, Change.values().length)];
    return change == Change.NONE
            || context.scenario().nodes() == 1
            || context.scenario().clusters() > 1
            // Those changes bring their own object store.
            || (context.cluster().hasSharedTopics() && change.compareTo(Change.TIERING) >= 0)
            || context.cluster().nodes().getFirst().rollbacks() > 0
        ? new ClusterRestore(context, fault)
        : new OutdatedMetadata(context, fault, change);
  }

  @Override
  void begin() {
    log("the backup will lack a change: " + change);
    switch (change) {
      case NONE -> throw new IllegalStateException("no change");
      case RETENTION -> extendRetention();
      case ISR -> changeIsr();
      case ASSIGNMENT -> movePartition();
      case TOPIC -> createTopic();
      case TIERING -> enableTiering();
      case TIERED_TOPIC -> createTieredTopic();
    }
    awaitCalm(steps::proceed);
  }

  private void extendRetention() {
    steps.create(topic, 1);
    steps.configure(topic, Map.of("retention.ms", "1000"));
    steps.run(this::takeBackups);
    steps.configure(topic, Map.of("retention.ms", "-1"));
    produceAndRestore();
    // Retention first runs 30 s after a start.
    steps.pause(25, 45);
    steps.configure(topic, Map.of("retention.ms", "-1"));
    confirmAndAudit();
  }

  private void changeIsr() {
    createOn(steps, List.of(target.id(), other.id()));
    steps.stop(List.of(other));
    steps.run(this::takeBackups);
    steps.startAll();
    steps.stop(List.of(target));
    produceAndRestore();
    confirmAndAudit();
  }

  private void movePartition() {
    createOn(steps, List.of(target.id()));
    steps.run(this::takeBackups);
    steps.reassign(topic, 0, List.of(other.id()));
    produceAndRestore();
    steps.run(() -> {
      // The manual's remedy applies only to a partition that is offline.
      if (!cluster.isLed() && unlisted.get(other.id()) instanceof Path stray) {
        target.beforeNextStart(copy(other, stray, "", logBeside(stray)));
      }
    });
    restartAll();
    confirmAndAudit();
  }

  private void createTopic() {
    steps.run(this::takeBackups);
    steps.create(topic, 1);
    produceAndRestore();
    steps.create(topic, 1);
    steps.pause(1, 3);
    steps.run(() -> unlisted.keySet().stream().findFirst().ifPresent(this::replaceEmptyLogs));
    restartAll();
    confirmAndAudit();
  }

  private void replaceEmptyLogs(int source) {
    Path stray = Requests.present(unlisted.get(source));
    for (SimulatedNode node : cluster.nodes()) {
      for (Path file : node.machine().disk().filesBelow(ROOT)) {
        if (file.endsWith(topic + "-0/partition.metadata")) {
          Path folder = Requests.present(file.getParent());
          node.beforeNextStart(DiskChange.delete(folder));
          node.beforeNextStart(copy(node, folder, "partition.metadata", folder));
          node.beforeNextStart(copy(node(source), stray, "0", folder));
        }
      }
    }
  }

  private void enableTiering() {
    addObjectStore();
    steps.create(topic, 1);
    steps.run(this::takeBackups);
    steps.configure(topic, TIERED);
    produceAndRestore();
    steps.configure(topic, TIERED);
    steps.run(() ->
        unlisted.forEach(
            (id, stray) -> node(id).beforeNextStart(DiskChange.move(stray, logBeside(stray)))));
    restartAll();
    confirmAndAudit();
  }

  /// Checks only that the segments for `tier restore` remain.
  private void createTieredTopic() {
    List<String> segments = new ArrayList<>();
    addObjectStore();
    steps.run(this::takeBackups);
    steps.create(topic, 1);
    steps.configure(topic, TIERED);
    produce(steps);
    steps.await("an upload", () -> segments.addAll(remoteSegments()));
    steps.pause(1, 2);
    restoreMetadata();
    steps.confirmRestore();
    steps.pause(30, 50);
    steps.run(() -> {
      segments.removeAll(remoteSegments());
      if (!segments.isEmpty()) {
        throw new InvariantBroken(OutdatedMetadata.class, "the restore deleted " + segments);
      }
      end();
    });
  }

  private List<String> remoteSegments() {
    return bucket.below("").keySet().stream().filter(key -> key.endsWith(LogFiles.LOG)).toList();
  }

  private void addObjectStore() {
    var weather = new StoreWeather(world, random, context.timeline(), false);
    world.objectStores(process -> new VirtualObjectStore(world, process, bucket, weather));
    Map<String, String> settings = new TreeMap<>(TieredWork.SETTINGS);
    settings.put("log.initial.task.delay.ms", "0");
    steps.run(() -> cluster.nodes().forEach(node -> node.configure(settings)));
    restartAll();
    // The first tiered topic creates the catalog, which the backup then lists.
    steps.create("tiered", 1);
    steps.configure("tiered", TIERED);
    steps.pause(2, 3);
  }

  private void produceAndRestore() {
    produce(steps);
    restoreMetadata();
    steps.request(
        () -> KafkaTransport.read(MetadataStatus.OPERATION, new Operation.NoParameters()),
        response -> noteUnlistedLogs((DescribeConfigsResponseData) response));
  }

  private void restoreMetadata() {
    steps.run(this::restoreBackups);
    steps.await("all brokers", cluster::allReady);
    steps.pause(1, 5);
  }

  /// @return whether all brokers have responded
  private boolean noteUnlistedLogs(DescribeConfigsResponseData response) {
    var brokers = KafkaTransport.response(MetadataStatus.OPERATION, response).brokers();
    brokers.forEach((id, status) ->
        status.unlistedLogs().stream()
            .filter(log -> log.partition().topic().equals(topic))
            .forEach(log -> unlisted.put(id, Path.of(log.folder()))));
    return brokers.size() == cluster.nodes().size();
  }

  private void restartAll() {
    steps.stop(cluster.nodes());
    steps.startAll();
  }

  private void confirmAndAudit() {
    steps.confirmRestore();
    steps.run(this::produceAgain);
  }

  private SimulatedNode node(int id) {
    return cluster.nodes().get(id - 1);
  }

  private Path logBeside(Path stray) {
    return stray.resolveSibling(topic + "-0");
  }

  /// Reads the files with this prefix now, and returns the change that writes them.
  private static DiskChange copy(SimulatedNode source, Path from, String prefix, Path to) {
    VirtualDisk origin = source.machine().disk();
    Map<Path, byte[]> files = new TreeMap<>();
    origin.filesBelow(from).stream()
        .filter(file -> file.getFileName().toString().startsWith(prefix))
        .forEach(file -> files.put(to.resolve(file.getFileName()), origin.peek(file)));
    return disk -> {
      disk.createDirectories(to);
      for (var file : files.entrySet()) {
        disk.replace(file.getKey(), file.getValue());
      }
      disk.syncDirectory(Requests.present(to.getParent()));
    };
  }

  @Override
  boolean excludes(FaultKind kind) {
    return !kind.onlyDelays();
  }
}
