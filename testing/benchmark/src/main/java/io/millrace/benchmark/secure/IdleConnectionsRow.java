package io.millrace.benchmark.secure;

import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.ProcessSnapshot;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.ControlConnection;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.TlsLink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Connections with TLS that say nothing: what a node that has just started needs for them. Each is
/// an open file here and there, and Millrace keeps half of its open files for others than clients:
/// where too few are allowed (`ulimit -n`), fewer are opened, and the memory is that of 10,000 in
/// proportion.
///
/// This side keeps only their sockets, and of some also what it takes to ask at the end.
public final class IdleConnectionsRow extends SecuredRow {
  public static final int CONNECTIONS = 10_000;
  private static final int ASKED = 100;
  private static final int OTHER_FILES = 512;
  private static final Path LIMITS = Path.of("/proc/self/limits");

  @Override
  protected Link.Entrance entrance(SecuredNode node) {
    return () -> TlsLink.open(node.tls());
  }

  @Override
  protected Measurement run(Trial trial, SecuredNode node) throws IOException {
    int count = Math.min(CONNECTIONS, (openFiles() - OTHER_FILES) / 2);
    node.broker().stop();
    node.broker().start();
    Waits.sleepSeconds(trial.scale().calmSeconds());
    long before = ProcessSnapshot.of(node.broker().pid()).rssKb();
    ConcurrentLinkedQueue<SocketChannel> silent = new ConcurrentLinkedQueue<>();
    List<Link> asked = new CopyOnWriteArrayList<>();
    try {
      open(node, count, silent, asked);
      Waits.sleepSeconds(trial.scale().calmSeconds());
      Meter meter = trial.meter();
      Waits.sleepSeconds(trial.scale().calmSeconds());
      Usage usage = trial.stop(meter);
      for (Link link : asked) {
        ComingRow.greet(new ControlConnection(link));
      }
      mustBeOpen(silent);
      Map<Metric, Double> values = new EnumMap<>(Metric.class);
      values.put(
          Metric.ADDED_MB, Trial.megabytesOfKb(usage.rssKb() - before) * CONNECTIONS / count);
      values.put(Metric.RSS_MB, Trial.megabytesOfKb(usage.rssKb()));
      values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
      return new Measurement(
          values,
          usage.foreign(),
          "%,d connections were open at the end, %d of them asked".formatted(count, asked.size()));
    } finally {
      for (SocketChannel each : silent) {
        each.close();
      }
      for (Link each : asked) {
        each.close();
      }
    }
  }

  private static void open(
      SecuredNode node, int count, Queue<SocketChannel> silent, List<Link> asked) {
    AtomicInteger opened = new AtomicInteger();
    Callers.times(
        count,
        () -> {
          TlsLink link = TlsLink.open(node.tls());
          if (opened.incrementAndGet() % (CONNECTIONS / ASKED) == 0) {
            asked.add(link);
          } else {
            silent.add(link.abandon());
          }
        });
  }

  /// The hard limit: a JVM raises its own to that.
  private static int openFiles() throws IOException {
    String[] words =
        Files.readAllLines(LIMITS).stream()
            .filter(line -> line.startsWith("Max open files"))
            .findFirst()
            .orElseThrow(() -> new IOException(LIMITS + " does not tell the open files"))
            .split("\\s+");
    String hard = words[words.length - 2];
    return hard.equals("unlimited") ? Integer.MAX_VALUE : Integer.parseInt(hard);
  }

  private static void mustBeOpen(Iterable<SocketChannel> silent) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(16 * 1024);
    for (SocketChannel each : silent) {
      each.configureBlocking(false);
      if (each.read(in.clear()) < 0) { // What comes are session tickets.
        throw new LoadException("the broker closed an idle connection");
      }
    }
  }
}
