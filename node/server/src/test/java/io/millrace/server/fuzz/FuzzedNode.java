package io.millrace.server.fuzz;

import com.sun.management.ThreadMXBean;
import io.millrace.config.NodeConfig;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.LoopContext;
import io.millrace.runtime.real.RealWorld;
import io.millrace.server.FormatOptions;
import io.millrace.server.NodeAssembly;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;

/// A whole node of the real world in this process, and what it may be asked about itself.
public final class FuzzedNode implements AutoCloseable {

  private static final long PATIENCE_S = 60;

  /// One for all, so that a broker finds its controller.
  private static final FormatOptions FORMAT =
      new FormatOptions(new Uuid(17, 1).toString(), null, false, Map.of(), null);

  /// A long run leaves ten thousand partitions and more behind, each synced at the end.
  private static final long STOP_PATIENCE_S = 600;

  /// What no request may bring about: a step of a loop that throws.
  final List<String> faults = new CopyOnWriteArrayList<>();

  final NodeAssembly assembly;
  private final RealWorld world;
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final CompletableFuture<Long> loopThread = new CompletableFuture<>();

  FuzzedNode(Path dir, int nodeId) throws Exception {
    this(dir, nodeId, Map.of());
  }

  /// @param settings of its configuration, beside what every such node has
  public FuzzedNode(Path dir, int nodeId, Map<String, String> settings) throws Exception {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", Integer.toString(nodeId),
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "log.dirs", dir.toString(),
                "offsets.topic.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0",
                "socket.request.max.bytes", "4000000"));
    all.putAll(settings);
    NodeConfig config = NodeConfig.parse(all);
    world =
        RealWorld.builder()
            .loops(1)
            .faultHandler((where, fault) -> faults.add(where + ": " + fault))
            .build();
    assembly =
        new NodeAssembly(
            world, config, FORMAT, "localhost", (what, cause) -> faults.add(what + ": " + cause));
    CountDownLatch ready = new CountDownLatch(1);
    assembly.open(ready::countDown);
    assembly.begin();
    world.loops().getFirst().execute(() -> loopThread.complete(carrierId()));
    if (!ready.await(PATIENCE_S, TimeUnit.SECONDS)) {
      throw new AssertionError("the node does not start: " + faults);
    }
  }

  public int port() {
    return Objects.requireNonNull(assembly.ports().get(new ListenerName("PLAINTEXT")));
  }

  public int controllerPort() {
    return Objects.requireNonNull(assembly.ports().get(new ListenerName("CONTROLLER")));
  }

  /// The JVM counts no allocations for a virtual thread. A loop's carrier has the loop's name.
  private static long carrierId() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(Thread.currentThread().getName()))
        .mapToLong(Thread::threadId)
        .max()
        .orElseThrow();
  }

  /// Heap bytes that the loop has allocated so far.
  long allocatedBytes() {
    return threads.getThreadAllocatedBytes(loopThread.join());
  }

  /// Without the connection through which the node measures the lag of its groups.
  int openClientConnections() {
    LoopContext context = assembly.requestPath().contexts().getFirst();
    return CompletableFuture.supplyAsync(
            () -> {
              boolean own =
                  context.applications().usages().stream()
                      .map(usage -> usage.snapshot(context.nanos()))
                      .anyMatch(usage -> usage.node() && usage.connections() > 0);
              return assembly.requestPath().gate(ListenerRole.BROKER).open() - (own ? 1 : 0);
            },
            context.loop())
        .join();
  }

  long handlerFaults() {
    return assembly.requestPath().counters().handlerFaults();
  }

  @Override
  public void close() throws Exception {
    CountDownLatch stopped = new CountDownLatch(1);
    assembly.stop(_ -> stopped.countDown());
    if (!stopped.await(STOP_PATIENCE_S, TimeUnit.SECONDS)) {
      throw new AssertionError("the node does not stop");
    }
    world.close();
  }
}
