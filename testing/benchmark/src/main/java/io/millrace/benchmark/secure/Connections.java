package io.millrace.benchmark.secure;

import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// The costs of encrypted and authenticated connections.
public final class Connections {
  public static final int IDLE = 10_000;
  private static final int OTHER_FILES = 512;

  /// Enough that the broker never waits for clients.
  private static final int THREADS = 4;

  @FunctionalInterface
  private interface Client {
    void connect(long number) throws IOException;
  }

  private Connections() {}

  static SecuredNode start(Trial trial, String settings) throws IOException {
    SecuredNode node = SecuredNode.of(trial.product(), trial.newName(), settings);
    trial.start(_ -> node.cluster());
    return node;
  }

  /// Another row's load over TLS.
  public static Row encrypted(Row load) {
    return trial ->
        load.prepare(
            trial.use(
                JavaClient.of(start(trial, "").tls())
                    .with("security.protocol", "SSL")
                    .with("ssl.engine.factory.class", BoringSslEngines.class)));
  }

  public static Runner handshakes(Trial trial) throws IOException {
    SecuredNode node = start(trial, "");
    var engines = new BoringSslEngines();
    return rate(_ -> {
      try (var client = new ControlConnection(new TlsChannel(node.tls(), engines.newEngine()))) {
        client.versions();
      }
    });
  }

  public static Runner authentications(Trial trial) throws IOException {
    SecuredNode node = start(trial, "");
    var user = new ScramUser("bench", trial.admin(), node.users());
    return rate(_ -> user.connectOnce());
  }

  private static Runner rate(Client client) {
    return run -> {
      repeat(Limit.seconds(run.scale().warmSeconds()), client);
      Meter meter = run.meter();
      long count = repeat(Limit.seconds(run.scale().seconds()), client);
      return Figures.of(
              Metric.REQUESTS_PER_SECOND, Metric.PER_CPU_SECOND, Metric.CLIENT_CPU_PERCENT)
          .measure(meter.stop(), count, 0)
          .noting("%,d clients got a response".formatted(count));
    };
  }

  /// The memory of a new node for silent TLS connections. Millrace gives clients half of its file
  /// descriptors; if those are too few, the memory is extrapolated.
  public static Measurement idle(Trial run) throws IOException {
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    long count = Math.min(IDLE, (system.getMaxFileDescriptorCount() - OTHER_FILES) / 2);
    SecuredNode node = start(run, "");
    Waits.sleepSeconds(run.scale().calmSeconds());
    double beforeMb = run.meter().stop().rssMegabytes();
    var engines = new BoringSslEngines();
    var silent = new ConcurrentLinkedQueue<SocketChannel>();
    var sampled = new ConcurrentLinkedQueue<TlsChannel>();
    try {
      repeat(
          Limit.requests(count),
          number -> {
            var channel = new TlsChannel(node.tls(), engines.newEngine());
            if (number % 100 == 0) {
              sampled.add(channel);
            } else {
              silent.add(channel.releaseEngine());
            }
          });
    } finally {
      silent.forEach(run::own);
      sampled.forEach(run::own);
    }
    Usage usage = run.idleUsage();
    for (TlsChannel channel : sampled) {
      new ControlConnection(channel).versions();
    }
    ByteBuffer tickets = ByteBuffer.allocate(16 * 1024);
    for (SocketChannel socket : silent) {
      socket.configureBlocking(false);
      socket.read(tickets.clear());
      LoadException.require(socket.read(tickets) >= 0, "the broker closed an idle connection");
    }
    return Figures.IDLE
        .measure(usage)
        .with(Metric.ADDED_MB, (usage.rssMegabytes() - beforeMb) * IDLE / count)
        .noting("%,d connections stayed open, and %d were used".formatted(count, sampled.size()));
  }

  /// Returns the number of calls.
  private static long repeat(Limit limit, Client client) {
    long endNanos = System.nanoTime() + limit.time().toNanos();
    var calls = new AtomicLong();
    Background.Task task =
        _ -> {
          long number;
          while (System.nanoTime() < endNanos
              && (number = calls.getAndIncrement()) < limit.requests()) {
            client.connect(number);
          }
        };
    Stream.generate(() -> new Background("client", task))
        .limit(THREADS)
        .toList()
        .forEach(Background::close);
    return Math.min(calls.get(), limit.requests());
  }
}
