package io.millrace.acceptance.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Endpoint;
import io.millrace.acceptance.harness.LoopDisk;
import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import io.millrace.acceptance.harness.Machine;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.PreloadLibrary;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.SmallDisk;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A [TestCluster] whose nodes each have a [Machine] with one disk.
final class MachineCluster implements Endpoint, AutoCloseable {
  private static final int DISK_MEBIBYTES = 8 << 10;

  /// None of these settings affects durability.
  private static final String SETTINGS =
      """
      auto.create.topics.enable=false
      offsets.topic.num.partitions=2
      transaction.state.log.num.partitions=2
      share.coordinator.state.topic.num.partitions=1
      transaction.abort.timed.out.transaction.cleanup.interval.ms=500
      group.consumer.min.heartbeat.interval.ms=200
      group.consumer.heartbeat.interval.ms=200
      group.consumer.min.session.timeout.ms=6000
      group.consumer.session.timeout.ms=6000
      group.share.min.heartbeat.interval.ms=200
      group.share.heartbeat.interval.ms=200
      group.share.min.session.timeout.ms=6000
      group.share.session.timeout.ms=6000
      log.cleaner.backoff.ms=200
      log.retention.check.interval.ms=200
      """;

  private final SmallDisk namespace = SmallDisk.privilegedNamespace();
  private final TestCluster cluster;
  private final Map<NodeProcess, Machine> machines = new HashMap<>();
  private final List<LoopDisk> disks = new ArrayList<>();

  /// One node for each file system. They do not run yet.
  MachineCluster(FileSystem... fileSystems) {
    int size = fileSystems.length;
    cluster = TestCluster.combined(size, "PLAINTEXT", "CONTROLLER").staticQuorum("CONTROLLER");
    cluster.with(SETTINGS).connect("PLAINTEXT", Map.of("request.timeout.ms", 10_000));
    for (String topic : List.of("transaction.state.log", "share.coordinator.state.topic")) {
      with(topic + ".replication.factor", size).with(topic + ".min.isr", Math.min(size, 2));
    }
    with("offsets.topic.replication.factor", size).with("default.replication.factor", size);
    with("min.insync.replicas", Math.min(size, 2));
    try {
      cluster.nodes().forEach(node -> install(node, fileSystems[node.id() - 1]));
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  private void install(NodeProcess node, FileSystem type) {
    var machine = new Machine(namespace, cluster.directory());
    Path mountPoint = node.directory().resolve("disk");
    disks.add(machine.mount(mountPoint, type, DISK_MEBIBYTES));
    machines.put(node, machine);
    node.with("log.dirs", mountPoint.resolve("data")).wrappedBy(machine::inside);
  }

  MachineCluster with(String key, Object value) {
    cluster.with(key, value);
    return this;
  }

  /// Delays a system call in the nodes that start later.
  ///
  /// @param call such as `sync` or `rename`
  MachineCluster withSlow(String call, Duration delay) throws IOException {
    String library = PreloadLibrary.compile(PreloadLibrary.FAULTY_DISK, directory());
    String fault = call + " " + delay.toNanos() / 1000 + " " + directory();
    Path file = Files.writeString(directory().resolve("fault"), fault);
    machines.forEach((node, machine) ->
        node.wrappedBy(
            it -> machine.inside(it).with("LD_PRELOAD", library).with("FAULTY_DISK", "" + file)));
    return this;
  }

  NodeProcess node(int id) {
    return cluster.node(id);
  }

  /// A directory that no power cut affects.
  Path directory() {
    return cluster.directory();
  }

  /// The files and folders in the nodes' log directories.
  Stream<Path> files() {
    return cluster.logDirs().stream().map(namespace::fromOutside).flatMap(Suite::walk);
  }

  /// Starts the nodes that do not run, and does not wait.
  MachineCluster start() {
    cluster.nodes().stream().filter(it -> !it.isAlive()).forEach(NodeProcess::start);
    return this;
  }

  /// Waits until the nodes are ready, and all replicas are in sync.
  void awaitHealthy() {
    cluster.awaitReady();
    Program.Ended health = run(List.of("health", "--strict", "--wait", "90"));
    assertThat(health.exitCode())
        .as(() -> health.out() + cluster.nodes().stream().map(NodeProcess::output).toList())
        .isZero();
  }

  void writeBack() {
    disks.forEach(LoopDisk::writeBack);
  }

  /// Cuts the power of all nodes. They stay down.
  void cutPower() {
    cutPower(cluster.nodes());
  }

  void cutPower(List<NodeProcess> nodes) {
    nodes.forEach(NodeProcess::assertNotCrashed);
    Machine.cutPower(
        nodes.stream().map(machines::get).toList(), () -> nodes.forEach(NodeProcess::kill));
  }

  @Override
  public Clients clients() {
    return cluster.clients();
  }

  @Override
  public void close() {
    try (namespace) {
      cluster.close();
    }
  }
}
