package io.millrace.simulation.queue;

import static io.millrace.simulation.client.ShareRequests.GROUP;
import static io.millrace.simulation.client.ShareRequests.JOBS;
import static io.millrace.simulation.client.ShareRequests.LETTERS;
import static io.millrace.simulation.client.ShareRequests.PARTITIONS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.reader.LogTail;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.model.JobsFinishOnce;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.model.ReadsAgree;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The consumers of the workload `queue`: a share group with `read_committed`. With an even seed it
/// has `share.order=key`, and with every fifth it has no dead letters.
public final class QueueWork implements SimulatedClient {

  static final int LOCK_MS = 1_000;
  private static final int WORKERS = 4;
  private static final int STATE_PARTITIONS = 2;

  final JobsFinishOnce rules;
  final @Nullable OrderWatch order;
  private final LongSupplier nanos;
  private final ReadsAgree reads;

  private final World machine;
  private final SimulatedCluster cluster;
  private final int replicas;
  private final ClusterClient client;
  private final CoordinatorLink coordinator;

  private final boolean hasLetters;

  private int workers;
  private boolean healed;
  private List<Long> lags = List.of();

  public QueueWork(World machine, SimulatedCluster cluster, Model model, long seed) {
    this.rules = model.jobs;
    this.order = seed % 2 == 0 ? new OrderWatch(model) : null;
    this.nanos = model.nanos;
    this.reads = model.reads(Topology.ORIGIN);
    this.machine = machine;
    this.cluster = cluster;
    this.replicas = model.program.scenario().replicas();
    this.hasLetters = seed % 5 != 4;
    this.client = client("queue-auditor");
    this.coordinator = new CoordinatorLink(client, GROUP);
  }

  /// Broker settings with short timeouts, and frequent snapshots and pruning.
  public static Map<String, String> settings(Scenario scenario) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("group.share.min.heartbeat.interval.ms", "500");
    settings.put("group.share.heartbeat.interval.ms", "500");
    settings.put("group.share.min.session.timeout.ms", "3000");
    settings.put("group.share.session.timeout.ms", "3000");
    settings.put("group.share.assignment.interval.ms", "0");
    settings.put("group.share.min.record.lock.duration.ms", Integer.toString(LOCK_MS));
    settings.put("group.share.partition.max.record.locks", "100");
    settings.put(
        "share.coordinator.state.topic.num.partitions", Integer.toString(STATE_PARTITIONS));
    settings.put("share.coordinator.snapshot.update.records.per.snapshot", "10");
    // A flipped bit below the log start is never repaired, which the run would wait for.
    settings.put(
        "share.coordinator.state.topic.prune.interval.ms",
        scenario.possibleFaults().contains(FaultKind.BIT_FLIP) ? "3600000" : "2000");
    return settings;
  }

  private ClusterClient client(String name) {
    return new ClusterClient(machine, machine.loops().getFirst(), name, cluster.bootstrap());
  }

  /// Creates the topic of the dead letters, and configures the group.
  ///
  /// @param eventually runs the simulation until a condition holds, or returns false
  public void begin(Predicate<BooleanSupplier> eventually) {
    var letters = new TopicSetUp(machine, cluster.bootstrap(), LETTERS, 1, replicas);
    letters.start();
    await(eventually, "topic " + LETTERS, letters::isDone);
    configure(
        eventually,
        ShareRequests.configure(
            ConfigResource.Type.TOPIC, LETTERS, "errors.deadletterqueue.group.enable=true"));
    List<String> settings =
        new ArrayList<>(
            List.of(
                "share.auto.offset.reset=earliest",
                "share.isolation.level=read_committed",
                "share.record.lock.duration.ms=" + LOCK_MS,
                "share.retry.backoff.ms=" + 100 * client.random().nextInt(2),
                "errors.deadletterqueue.topic.name=" + (hasLetters ? LETTERS : ""),
                "errors.deadletterqueue.copy.record.enable=true"));
    if (order != null) {
      settings.addAll(List.of("share.order=key", "share.retry.schedule=0ms,50ms"));
    }
    configure(
        eventually,
        ShareRequests.configure(ConfigResource.Type.GROUP, GROUP, settings.toArray(String[]::new)));
    // A broker without these settings would start at the latest offset.
    var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
    await(
        eventually,
        "the group's settings",
        () ->
            cluster.nodes().stream()
                .allMatch(node ->
                    node.assembly() instanceof NodeAssembly running
                        && running.image() instanceof MetadataImage image
                        && !image.configs().configMapForResource(group).isEmpty()));
  }

  private void configure(Predicate<BooleanSupplier> eventually, ApiMessage request) {
    AtomicBoolean done = new AtomicBoolean();
    client.loop().execute(() -> alter(request, done));
    await(eventually, request.toString(), done::get);
  }

  private void alter(ApiMessage request, AtomicBoolean done) {
    client.toAny(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        request,
        response -> {
          done.set(Requests.error(response) == Errors.NONE);
          if (!done.get()) {
            client.later(() -> alter(request, done));
          }
        });
  }

  @Override
  public void start() {

    IntStream.range(0, WORKERS).forEach(_ -> addWorker());
    ShareStateAdvances state = new ShareStateAdvances();
    IntStream.range(0, STATE_PARTITIONS)
        .forEach(i -> tail(Topic.SHARE_GROUP_STATE_TOPIC_NAME, i, state::onBatch));
  }

  private LogTail tail(String topic, int partition, Consumer<RecordBatch> sink) {
    return new LogTail(client, new TopicPartition(topic, partition), sink);
  }

  void addWorker() {
    new QueueWorker(this, machine, cluster.bootstrap(), "worker-" + workers++).start();
  }

  /// Responses do not name the leader epoch, so it is read from the broker before and after a
  /// request. The result takes the partition, when the response has arrived.
  IntFunction<JobsFinishOnce.Served> onRequest(int broker) {
    long tick = rules.tick();
    NodeAssembly process = assembly(broker);
    int[] before = IntStream.range(0, PARTITIONS).map(i -> epoch(process, i, -1)).toArray();
    return i ->
        assembly(broker) == process
            ? new JobsFinishOnce.Served(tick, before[i], epoch(process, i, Integer.MAX_VALUE))
            : new JobsFinishOnce.Served(tick, -1, Integer.MAX_VALUE);
  }

  OrderWatch.Sent sent() {
    return new OrderWatch.Sent(
        nanos.getAsLong(), IntStream.range(0, PARTITIONS).mapToObj(this::newestEpoch).toList());
  }

  private int newestEpoch(int partition) {
    return cluster.nodes().stream()
        .mapToInt(node -> epoch(assembly(node.id()), partition, -1))
        .max()
        .orElse(-1);
  }

  private @Nullable NodeAssembly assembly(int broker) {
    return cluster.nodes().stream()
        .filter(node -> node.id() == broker && node.isReady())
        .findFirst()
        .map(SimulatedNode::assembly)
        .orElse(null);
  }

  private static int epoch(@Nullable NodeAssembly node, int index, int unknown) {
    Partition partition =
        node == null ? null : node.hosted().partition(new TopicPartition(JOBS, index));
    return partition == null ? unknown : partition.leaderEpoch();
  }

  boolean isHealed() {
    return healed;
  }

  @Override
  public void stop() {
    healed = true;
  }

  @Override
  public boolean isIdle() {
    return healed;
  }

  /// Waits for a lag of 0, and reads the dead letters and the failed records.
  public void drain(Predicate<BooleanSupplier> eventually) {
    client.loop().execute(this::readLag);
    await(eventually, "a lag of 0", this::isDrained);
    LogTail letters = tail(LETTERS, 0, batch -> batch.forEach(this::onDeadLetter));
    await(eventually, "the end of the dead letters", letters::isAtEnd);
    if (!hasLetters) {
      var last = new ShareStateAdvances();
      for (int i = 0; i < STATE_PARTITIONS; i++) {
        LogTail states = tail(Topic.SHARE_GROUP_STATE_TOPIC_NAME, i, last::onBatch);
        await(eventually, "the end of the share state", states::isAtEnd);
      }
      IntStream.range(0, PARTITIONS)
          .forEach(i -> last.failed(i).forEach(offset -> rules.onFailed(i, offset)));
    }
  }

  private void onDeadLetter(Record letter) {
    var headers = new RecordHeaders(letter.headers());
    onRead(
        Integer.parseInt(Utils.utf8(headers.lastHeader("__dlq.errors.partition").value())),
        Long.parseLong(Utils.utf8(headers.lastHeader("__dlq.errors.offset").value())),
        ShareRequests.value(letter));
    rules.onDeadLetter(ShareRequests.value(letter));
  }

  void onRead(int partition, long offset, String value) {
    reads.onRead(new TopicPartition(JOBS, partition), offset, value);
  }

  private boolean isDrained() {
    return lags.equals(Collections.nCopies(PARTITIONS, 0L));
  }

  private void readLag() {
    coordinator.send(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        ShareRequests.describeOffsets(),
        SECONDS.toNanos(3),
        response -> {
          if (response instanceof DescribeShareGroupOffsetsResponseData data
              && !coordinator.isGone(Errors.forCode(data.groups().getFirst().errorCode()))) {
            lags = ShareRequests.lags(data);
          }
          if (!isDrained()) {
            client.later(this::readLag);
          }
        });
  }

  private void await(
      Predicate<BooleanSupplier> eventually, String expected, BooleanSupplier condition) {
    if (!eventually.test(condition)) {
      throw Progress.missed("the queue did not reach " + expected + "; " + coordinator);
    }
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    figures.put("jobs", rules.confirmed());
    figures.put("dead letters", rules.letters());
    figures.put("failed records", rules.failed());
  }
}
