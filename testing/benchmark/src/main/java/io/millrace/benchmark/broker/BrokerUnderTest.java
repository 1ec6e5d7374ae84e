package io.millrace.benchmark.broker;

import io.millrace.benchmark.proc.ProcStat;
import io.millrace.benchmark.proc.ProcessSnapshot;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.NodeFigures;
import io.millrace.toolkit.process.BackgroundProcess;
import io.millrace.toolkit.process.Launcher;
import io.millrace.toolkit.process.OsProcess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// One broker of the comparison: a process on a data directory, started and ended as often as the
/// rows need it. Used by one thread.
public final class BrokerUnderTest implements AutoCloseable {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(300);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
  private static final int SETTLE_POLL_MS = 50;
  private static final OsProcess STOPPED = new OsProcess(0, "");

  private final String name;
  private final Product product;
  private final ClusterNode node;
  private final List<String> command;
  private final boolean servesMetrics;
  private final Map<String, String> addedEnvironment = new HashMap<>();
  private volatile OsProcess process = STOPPED;

  BrokerUnderTest(
      String name, Product product, ClusterNode node, List<String> command, boolean servesMetrics) {
    this.name = name;
    this.product = product;
    this.node = node;
    this.command = command;
    this.servesMetrics = servesMetrics;
  }

  /// The same node with another command line.
  BrokerUnderTest startedBy(Product newProduct, List<String> newCommand) {
    return new BrokerUnderTest(name, newProduct, node, newCommand, servesMetrics);
  }

  /// What starting took.
  ///
  /// @param seconds from the exec of the JVM to the first complete Metadata answer
  /// @param cpuSeconds what the process had spent by then
  public record Start(double seconds, double cpuSeconds) {}

  public String name() {
    return name;
  }

  public String version() {
    return product.version();
  }

  /// The JVM options that set the heap size and the garbage collector.
  public List<String> heapAndCollector() {
    return command.stream().filter(word -> word.matches("-Xm[sx].*|-XX:\\+Use\\w+GC")).toList();
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(ClusterNode.HOST, node.ports().client());
  }

  public Path logDirectory() {
    return Product.logDirectory(node);
  }

  public boolean isRunning() {
    return process.isAlive();
  }

  /// Whether it ended without being told to.
  public boolean hasDied() {
    return !process.equals(STOPPED) && !process.isAlive();
  }

  /// The process id of the running broker.
  public long pid() {
    return running().pid();
  }

  /// Starts the process and waits until it answers Metadata completely.
  public Start start() throws IOException {
    long begin = System.nanoTime();
    OsProcess started = begin();
    if (!Readiness.await(address(), READY_TIMEOUT, started::isAlive)) {
      String reason = started.isAlive() ? "did not get ready" : "ended while starting";
      kill();
      throw new IOException(name + " " + reason + "; its output ends:\n" + tail());
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    return new Start(
        seconds, ProcessSnapshot.cpuTicks(started.pid()) / (double) ProcStat.TICKS_PER_SECOND);
  }

  /// Starts the process and does not wait for it.
  OsProcess begin() {
    if (isRunning()) {
      throw new IllegalStateException(name + " runs already");
    }
    Launcher launcher = new Launcher(name, command, output()).attached().in(node.dir());
    addedEnvironment.forEach(launcher::withVariable);
    process = launcher.start().process();
    return process;
  }

  private Path output() {
    return node.dir().resolve("output.log");
  }

  /// Starts MirrorMaker 2 with the JVM flags of this Kafka broker.
  public BrokerUnderTest startMirrorMaker(Path properties) throws IOException {
    KafkaLibrary library = KafkaLibrary.mirrorMaker();
    List<String> words = new ArrayList<>(command.subList(0, command.indexOf("-cp")));
    words.addAll(
        List.of(
            "-cp",
            library.classPath(),
            "org.apache.kafka.connect.mirror.MirrorMaker",
            properties.toString()));
    var tool = new BrokerUnderTest("MirrorMaker", product, node, words, false);
    tool.begin();
    return tool;
  }

  void addEnvironment(Map<String, String> variables) {
    addedEnvironment.putAll(variables);
  }

  /// Freezes it with SIGSTOP.
  public void freeze() throws IOException {
    running().signal("STOP");
  }

  /// Lets a frozen one go on.
  public void thaw() throws IOException {
    running().signal("CONT");
  }

  /// A new, formatted cluster of the same make below this broker's directory, not started yet.
  public BrokerCluster cluster(String directory, int nodes) throws IOException {
    return cluster(directory, nodes, ClusterSettings.NONE);
  }

  /// The same with more lines of `server.properties`.
  public BrokerCluster cluster(String directory, int nodes, String properties) throws IOException {
    return cluster(directory, nodes, new ClusterSettings(properties, List.of()));
  }

  /// The same with settings of its own.
  BrokerCluster cluster(String directory, int nodes, ClusterSettings settings) throws IOException {
    BrokerCluster cluster = product.cluster(node.dir().resolve(directory), nodes, settings);
    for (int id = 1; id <= nodes; id++) {
      cluster.node(id).addEnvironment(addedEnvironment);
    }
    return cluster;
  }

  /// Starts it unless it runs.
  public void ensureRunning() throws IOException {
    if (!isRunning()) {
      start();
    }
  }

  /// Ends it cleanly with SIGTERM.
  public void stop() throws IOException {
    stopAll(List.of(this));
  }

  static void stopAll(List<BrokerUnderTest> brokers) throws IOException {
    try {
      List<OsProcess> killed =
          OsProcess.stopAll(brokers.stream().map(it -> it.process).toList(), STOP_TIMEOUT);
      for (BrokerUnderTest broker : brokers) {
        if (killed.contains(broker.process)) {
          throw new IOException(
              broker.name + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s");
        }
        broker.process = STOPPED;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /// Ends it with SIGKILL.
  public void kill() {
    try {
      process.kill();
      process = STOPPED;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits until deleted partitions are gone from the disk and nothing waits to be written back, so
  /// that one run does not pay for another. A broker that does not run deletes nothing: have it
  /// settle before it is stopped.
  public void settle() throws IOException {
    awaitDeletions();
    Command.run(List.of("sync", "-f", "."), node.dir());
  }

  void awaitDeletions() throws IOException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (isRunning() && deletes() && System.nanoTime() < deadline) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SETTLE_POLL_MS));
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
    }
  }

  /// Has the kernel forget the segments of a topic, as far as they are written back.
  public void dropFromPageCache(String topic) throws IOException {
    String drop = "for f in \"$0\"-*/*.log; do dd if=\"$f\" iflag=nocache count=0 || exit; done";
    Command.run(List.of("/bin/sh", "-c", drop, topic), logDirectory());
  }

  /// Requests that met a bug in the broker since it started, by its own figures; 0 where it tells
  /// none.
  public long faults() throws IOException {
    if (!servesMetrics || !isRunning()) {
      return 0;
    }
    if (NodeFigures.of(node, Math.toIntExact(STOP_TIMEOUT.toMillis()))
        instanceof NodeFigures figures) {
      return figures.faults();
    }
    throw new IOException(name + " does not serve its metrics");
  }

  /// The last lines of the broker's output.
  public String tail() {
    return String.join("\n", new BackgroundProcess(name, process, output()).tail());
  }

  private boolean deletes() throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(logDirectory(), "*-delete")) {
      return entries.iterator().hasNext();
    }
  }

  private OsProcess running() {
    if (!isRunning()) {
      throw new IllegalStateException(name + " does not run; its output ends:\n" + tail());
    }
    return process;
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}
