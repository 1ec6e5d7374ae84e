package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.config.MetricsAddress;
import io.millrace.config.MetricsSecurity;
import io.millrace.config.NodeConfig;
import io.millrace.management.Exposures;
import io.millrace.management.MessageSizeCheck;
import io.millrace.management.metrics.NodeMetrics;
import io.millrace.metadata.broker.RegionStartCheck;
import io.millrace.metadata.format.DirectoryChecks;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.metadata.identity.IdentityException;
import io.millrace.network.http.HttpServer;
import io.millrace.network.http.Limits;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.real.LocalFiles;
import io.millrace.runtime.real.RealWorld;
import io.millrace.server.http.NodeRoutes;
import io.millrace.server.http.NodeState;
import io.millrace.spi.FeatureInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node in this process: a [NodeAssembly] in the real world, and somebody to wait for it.
///
/// Thread-safe. A fault that the node must stop for (a broken invariant, the metadata's disk) ends
/// it without a clean close: [#awaitEnd] returns it, and the process should end, too.
public final class Node implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private final RealWorld world;
  private final NodeAssembly assembly;
  private final NodeConfig config;
  private final CountDownLatch readyOrEnded = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable HttpServer metrics;
  private @Nullable NodeRoutes routes;
  private final List<FeatureInstance> extensions;
  private volatile boolean ready;
  private volatile boolean stopping;

  /// Steps fail while the threads of an aborted node end one by one. That is no fault.
  private volatile boolean aborted;

  private volatile @Nullable Throwable fault;

  private Node(NodeConfig config, FormatOptions format, List<FeatureInstance> extensions) {
    this.config = config;
    this.extensions = List.copyOf(extensions);
    world = RealWorld.builder().faultHandler(this::onStepFault).build();
    assembly = new NodeAssembly(world, config, format, hostName(config), this::onFault);
  }

  /// Starts a node and returns when it has begun to; [#awaitReady] waits until it serves.
  ///
  /// @throws NodeStartException when it cannot start; nothing is left open then
  public static Node start(NodeConfig config, FormatOptions format) throws NodeStartException {
    return start(config, format, List.of());
  }

  /// The same with additional features that run outside the deterministic core.
  public static Node start(
      NodeConfig config, FormatOptions format, List<FeatureInstance> extensions)
      throws NodeStartException {
    for (String warning : config.warnings()) {
      LOG.warn(warning);
    }
    if (!config.roles().broker()) {
      // Only brokers report their settings to the health check.
      Exposures.of(new ConfigView(config), MetadataImage.EMPTY)
          .forEach(it -> LOG.warn("{}; {}", it.text(), it.remedy()));
    }
    Node node = new Node(config, format, extensions);
    if (config.roles().broker()) {
      MessageSizeCheck.of(new ConfigView(config), MetadataImage.EMPTY, node.world.memory())
          .forEach(it -> LOG.warn("{}; {}", it.text(), it.remedy()));
    }
    try {
      extensions.forEach(node.assembly::add);
      node.assembly.open(node::onReady);
      node.serveMetrics(config);
      node.assembly.begin();

      return node;
    } catch (NodeStartException | RuntimeException e) {
      extensions.forEach(FeatureInstance::close);
      node.closeMetrics();
      node.world.close();
      throw e;
    }
  }

  /// Why a start would reject the directories or the format options; empty if it would not.
  public static List<String> checkDirectories(NodeConfig config, FormatOptions format) {

    return DirectoryChecks.dryRun(
        LocalFiles.disk(),
        formatRequest(config, format),
        !format.equals(FormatOptions.NONE),
        Uuid::randomUuid);
  }

  /// The directories and controller endpoints that a start would use.
  public static FormatRequest formatRequest(NodeConfig config, FormatOptions format) {
    return format.request(
        config, config.listeners().advertisedController(Map.of(), hostName(config)));
  }

  private void serveMetrics(NodeConfig config) throws NodeStartException {
    List<MetricSource> sources = new ArrayList<>(assembly.metrics());
    sources.add(new ProcessFigures(world.clock(), world.loops().size()));
    sources.add(new JvmFigures());
    sources.add(new StallMetrics(world));
    NodeRoutes all =
        new NodeRoutes(
            this::state,
            () -> assembly.readiness().syncState(state()),
            new NodeMetrics(world, assembly.requestPath(), sources),
            new MetricsSecurity(config.properties()));
    routes = all;
    Optional<MetricsAddress> address = config.metrics();
    // The console serves them, too, where it has the same address.
    if (address.isPresent() && !address.equals(config.console().listener())) {
      try {
        metrics =
            HttpServer.open(
                "http",
                address.get().host(),
                address.get().port(),
                metricsTls(),
                () -> all.table(true),
                Limits.USUAL);
      } catch (IOException e) {
        assembly.abandon();
        throw new NodeStartException("The node cannot serve metrics: " + e.getMessage(), e);
      }
    }
  }

  private @Nullable Supplier<TlsSettings> metricsTls() throws NodeStartException {
    String listener = config.properties().getOrDefault(MetricsSecurity.TLS_LISTENER, "").strip();
    return listener.isEmpty() ? null : assembly.certificates(ListenerName.normalised(listener));
  }

  private void closeMetrics() {
    if (metrics != null) {
      metrics.close();
    }
  }

  private NodeState state() {
    if (fault != null) {
      return NodeState.FAILED;
    }
    if (stopping) {
      return NodeState.STOPPING;
    }
    return ready ? assembly.readiness().state() : NodeState.STARTING;
  }

  /// Asked for only where it is advertised: a name service may be slow to answer.
  static String hostName(NodeConfig config) {
    if (!config.listeners().advertiseHostName()) {
      return "localhost";
    }
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }

  private void onReady() {
    ready = true;
    readyOrEnded.countDown();
  }

  /// A broken invariant stops the node; only the step pays for everything else that it threw.
  private void onStepFault(String where, Throwable cause) {
    if (aborted) {
      return;
    }
    if (Faults.endsNode(cause)) {
      onFault("a step of " + where + " failed", cause);
    } else {
      logStepFault(where, cause);
    }
  }

  private static void logStepFault(String where, Throwable cause) {
    try {
      LOG.error("A task on {} failed", where, cause);
    } catch (VirtualMachineError _) {
      // No memory or stack is left to say so; the loop must go on to its next step.
    }
  }

  private void onFault(String what, Throwable cause) {
    if (aborted) {
      return;
    }
    @Nullable DiskFullException full = causeOfType(cause, DiskFullException.class);
    if (full != null) {
      LOG.error(
          "the node must stop: {}. Free some megabytes there, and start it again",
          full.getMessage());
    } else if (causeOfType(cause, IdentityException.class) instanceof Exception refused) {
      LOG.error("the node must stop: {}", refused.getMessage());
    } else if (causeOfType(cause, RegionStartCheck.Failure.class) instanceof Exception refused) {
      LOG.error("the node cannot start: {}", refused.getMessage());
    } else if (cause instanceof NodeStartException) {
      LOG.error("the node cannot start: {}", cause.getMessage());
    } else {
      LOG.error("the node must stop: {}", what, cause);
    }
    if (fault == null) {
      fault = cause;
    }
    ended.countDown();
    readyOrEnded.countDown();
  }

  private static <T> @Nullable T causeOfType(Throwable thrown, Class<T> type) {
    @Nullable Throwable cause = thrown;
    while (cause != null && !type.isInstance(cause)) {
      cause = cause.getCause();
    }
    return type.cast(cause);
  }

  /// Waits until clients are served, or the node has ended.
  ///
  /// @return whether it serves
  public boolean awaitReady() throws InterruptedException {
    readyOrEnded.await();
    return ready && fault == null;
  }

  /// Waits until the node has ended.
  ///
  /// @return what it ended by, null when it was closed
  public @Nullable Throwable awaitEnd() throws InterruptedException {
    ended.await();
    return fault;
  }

  /// Where metrics are served, -1 where they are not.
  public int metricsPort() {
    HttpServer listener = metrics;
    return listener == null ? -1 : listener.port();
  }

  /// What this node shows to other parts of the process.
  public NodeView view() {
    return new NodeView(assembly, config, Invariant.present(routes, "routes of a started node"));
  }

  /// The port of each listener.
  public Map<ListenerName, Integer> ports() {
    return assembly.ports();
  }

  /// Hands leadership over, closes everything cleanly and waits for it. Idempotent.
  @Override
  public void close() {
    if (ended.getCount() > 0) {
      stopping = true;
      CountDownLatch stopped = new CountDownLatch(1);
      assembly.stop(failure -> onStopped(failure, stopped));
      try {
        stopped.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      ended.countDown();
      readyOrEnded.countDown();
      world.close();
    }
    closeMetrics();
    extensions.forEach(FeatureInstance::close);
  }

  /// Ends as a killed process does: no leadership is handed over, and the next start recovers the
  /// logs. Their files stay open until this process ends. Idempotent.
  public void abort() {
    closeMetrics();
    if (ended.getCount() > 0) {
      aborted = true;
      ended.countDown();
      readyOrEnded.countDown();
      world.close();
      assembly.abandon();
    }
    extensions.forEach(FeatureInstance::close);
  }

  private static void onStopped(@Nullable IOException failure, CountDownLatch stopped) {
    if (failure != null) {
      LOG.error("the shutdown was not clean: the next start will run recovery", failure);
    }
    stopped.countDown();
  }
}
