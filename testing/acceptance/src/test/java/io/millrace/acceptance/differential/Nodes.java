package io.millrace.acceptance.differential;

import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.rolling.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The processes of a [Cluster]: two brokers, of which the first is also the controller.
final class Nodes implements AutoCloseable {

  /// Retention, producer expiration and compaction are off, because the clusters would run them at
  /// different steps. [Compaction] turns the latter on. The other settings shorten waits.
  private static final String COMMON =
      """
      controller.listener.names=CONTROLLER
      log.retention.ms=-1
      producer.id.expiration.check.interval.ms=2000000000
      log.retention.check.interval.ms=2000000000
      log.initial.task.delay.ms=2000000000
      log.cleaner.min.cleanable.ratio=1
      log.cleaner.backoff.ms=50
      log.cleaner.dedupe.buffer.size=2000000
      controller.quorum.append.linger.ms=0
      replica.fetch.wait.max.ms=50
      replica.fetch.backoff.ms=20
      offsets.topic.num.partitions=2
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=2
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      """;

  /// On a busy machine, a fenced broker or a slow disk must not change leaders in one cluster only.
  private static final String PATIENT =
      """
      broker.session.timeout.ms=120000
      broker.heartbeat.interval.ms=500
      auto.leader.rebalance.enable=false
      """;

  private final Path directory = Suite.scratchDirectory("differential");
  private final List<Integer> ports = FreePorts.choose(3);
  private final List<Program.Running> processes = new ArrayList<>();

  /// Starts the processes, and does not wait for them.
  Nodes(Software software) throws IOException {
    for (int id : Cluster.BROKERS) {
      Path file = directory.resolve(id + ".properties");
      processes.add(
          software.node(Files.writeString(file, COMMON + PATIENT + identity(id))).start());
    }
  }

  List<String> addresses() {
    return Cluster.BROKERS.stream().map(this::address).toList();
  }

  private String identity(int id) {
    String controller = "127.0.0.1:" + ports.getFirst();
    return String.join(
        "\n",
        "node.id=" + id,
        "process.roles=broker" + (id == 1 ? ",controller" : ""),
        "listeners=PLAINTEXT://" + address(id) + (id == 1 ? ",CONTROLLER://" + controller : ""),
        "controller.quorum.voters=1@" + controller,
        "log.dirs=" + directory.resolve("data-" + id));
  }

  private String address(int id) {
    return "127.0.0.1:" + ports.get(id);
  }

  @Override
  public void close() {
    for (Program.Running process : processes) {
      process.close();
      process.handle().onExit().join();
    }
    Suite.delete(directory);
  }
}
