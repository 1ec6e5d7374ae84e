package io.millrace.simulation.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.raft.MetadataLog;
import io.millrace.metadata.recovery.QuorumRecovery;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.server.NodeAssembly;
import io.millrace.server.NodeStartException;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.rewrite.Deterministic;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// A cluster whose disks a test copies, restores and replaces. Each node has its metadata and its
/// partitions on separate disks.
final class Machines {
  static final long SECOND = 1_000_000_000L;
  static final Path ALL = Path.of("/node");
  static final Path METADATA = ALL.resolve("metadata");
  static final Path DATA = ALL.resolve("data");
  static final Path METADATA_LOG = METADATA.resolve(MetadataLog.FOLDER);
  private static final String CLUSTER_ID = "reused-id";

  final VirtualWorld world = VirtualWorld.builder(1).loops(2).build();
  final List<Machine> nodes = new ArrayList<>();
  private final int voters;
  private final boolean staticVoters;

  /// The first `voters` nodes are brokers and controllers, the others only brokers.
  Machines(int voters, int size, boolean staticVoters) {
    this.voters = voters;
    this.staticVoters = staticVoters;
    Deterministic.begin(
        world.seed(),
        world.clock(),
        () -> world.running().dedicatedLoop("controller-events"),
        world::letGo);
    IntStream.rangeClosed(1, size).forEach(id -> nodes.add(new Machine(id, "n" + id)));
    start(nodes);
  }

  Machine node(int id) {
    return nodes.get(id - 1);
  }

  void start(List<Machine> machines) {
    machines.forEach(Machine::start);
    await(() -> machines.stream().allMatch(it -> it.ready || it.failure != null));
    world.runFor(SECOND);
    machines.forEach(it -> assertThat(it.failure).as(it.host).isNull());
  }

  void await(BooleanSupplier condition) {
    world.runUntil(condition, 60 * SECOND);
  }

  void createTopic(String name, int replicas) {
    var topic = new TopicSetUp(world.node("client"), List.of("n1:9092"), name, 1, replicas);
    topic.start();
    await(topic::isDone);
    world.runFor(SECOND);
  }

  private String voterList(IntFunction<String> entry) {
    return IntStream.rangeClosed(1, voters).mapToObj(entry).collect(Collectors.joining(","));
  }

  final class Machine {
    final int id;
    final String host;
    boolean ready;
    boolean joinOnly;
    int controllerPort = 9093;
    @Nullable String failure;
    private NodeAssembly assembly;

    Machine(int id, String host) {
      this.id = id;
      this.host = host;
    }

    void start() {
      failure = null;
      VirtualNode machine = world.node(host);
      String initial =
          staticVoters || joinOnly || id > voters
              ? null
              : voterList(n -> n + "@n" + n + ":9093:" + new Uuid(7, n));
      machine
          .loops()
          .getFirst()
          .execute(() -> {
            try {
              assembly =
                  new NodeAssembly(
                      machine,
                      NodeConfig.parse(properties()),
                      new FormatOptions(CLUSTER_ID, initial, joinOnly, Map.of(), null),
                      host,
                      (_, cause) -> fail(cause));
              assembly.open(() -> ready = true);
              assembly.begin();
            } catch (NodeStartException | InvalidConfiguration e) {
              fail(e);
            }
          });
    }

    private Map<String, String> properties() {
      Map<String, String> properties = new TreeMap<>();
      properties.put("node.id", "" + id);
      properties.put("process.roles", id <= voters ? "broker,controller" : "broker");
      properties.put(
          "listeners",
          "PLAINTEXT://"
              + host
              + ":9092"
              + (id <= voters ? ",CONTROLLER://" + host + ":" + controllerPort : ""));
      properties.put("controller.listener.names", "CONTROLLER");
      properties.put("auto.leader.rebalance.enable", "false");
      properties.put("log.dirs", DATA.toString());
      properties.put("metadata.log.dir", METADATA.toString());
      if (staticVoters) {
        properties.put("controller.quorum.voters", voterList(n -> n + "@n" + n + ":9093"));
      } else {
        properties.put("controller.quorum.bootstrap.servers", voterList(n -> "n" + n + ":9093"));
      }
      return properties;
    }

    private void fail(Throwable cause) {
      failure = Utils.stackTrace(cause);
      kill();
    }

    void kill() {
      ready = false;
      world.node(host).kill();
    }

    /// Starts the node, and returns the error with which it stops.
    String refusal() {
      start();
      await(() -> failure != null || ready);
      return failure;
    }

    void recoverQuorum(List<Path> copies) {
      DiskChange change =
          _ -> {
            try {
              var node = Node.formatRequest(NodeConfig.parse(properties()), FormatOptions.NONE);
              var recovery = QuorumRecovery.inspect(world.node(host), node, copies);
              recovery.apply(recovery.presumedLostBrokers());
            } catch (InvalidConfiguration e) {
              throw new AssertionError(e);
            }
          };
      change.applyTo(world.node(host));
    }

    MetadataImage image() {
      return assembly.image();
    }

    Map<Path, byte[]> backUp(Path directory) {
      VirtualDisk disk = world.node(host).disk();
      Map<Path, byte[]> files = new TreeMap<>();
      disk.filesBelow(directory).forEach(file -> files.put(file, disk.peek(file)));
      return files;
    }

    void restore(Path directory, Map<Path, byte[]> files) {
      DiskChange change =
          disk -> {
            disk.deleteTree(directory);
            for (var file : files.entrySet()) {
              disk.createDirectories(file.getKey().getParent());
              disk.replace(file.getKey(), file.getValue());
            }
          };
      change.applyTo(world.node(host));
    }

    void erase(Path directory) {
      restore(directory, Map.of());
    }

    boolean hasStrayLogs() {
      return backUp(DATA).keySet().stream().anyMatch(file -> file.toString().contains("-stray"));
    }

    long newProducerId() {
      for (int attempt = 0; attempt < 100; attempt++) {
        var response =
            (InitProducerIdResponseData)
                send(new InitProducerIdRequestData().setTransactionalId(null));
        if (response.errorCode() == 0) {
          world.runFor(SECOND);
          return response.producerId();
        }
      }
      throw new AssertionError("no producer id from " + host);
    }

    ApiMessage send(ApiMessage request) {
      VirtualNode machine = world.node("client");
      var client =
          new ClusterClient(machine, machine.loops().getFirst(), "test", List.of(host + ":9092"));
      return client.any().call(request, (_, done) -> await(done));
    }
  }
}
