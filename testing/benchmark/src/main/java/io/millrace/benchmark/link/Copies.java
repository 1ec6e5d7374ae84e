package io.millrace.benchmark.link;

import io.millrace.admin.client.Futures;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Trial;
import io.millrace.runtime.real.proxy.DelayProxy;
import io.millrace.toolkit.process.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.NewTopic;

/// Copies a backlog to another cluster.
public final class Copies {
  static final Duration DISTANT = Duration.ofMillis(120);
  private static final int PARTITIONS = 6;

  /// The long session lets it survive being frozen while the backlog is written.
  private static final String MIRROR_MAKER =
      """
      clusters=source,mirror
      source.bootstrap.servers=%s
      mirror.bootstrap.servers=%s
      source->mirror.enabled=true
      mirror->source.emit.heartbeats.enabled=false
      replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      mirror.session.timeout.ms=120000
      replication.factor=1
      checkpoints.topic.replication.factor=1
      heartbeats.topic.replication.factor=1
      offset-syncs.topic.replication.factor=1
      offset.storage.replication.factor=1
      status.storage.replication.factor=1
      config.storage.replication.factor=1
      plugin.discovery=service_load
      """;

  private Copies() {}

  /// The CPU time of all processes, after one copy as a warm-up.
  public static Measurement cpu(Trial run) throws IOException {
    var pair = new ClusterPair(run, Duration.ZERO);
    long bytes = run.scale().bulkBytes() / 2;
    if (run.isKafka()) {
      return withMirrorMaker(pair, bytes);
    }
    pair.copy(PARTITIONS, bytes);
    return pair.copy(PARTITIONS, bytes);
  }

  private static Measurement withMirrorMaker(ClusterPair pair, long bytes) throws IOException {
    Filled warm = Filled.with(pair.source.topic(PARTITIONS), bytes);
    Topic topic = pair.source.topic(PARTITIONS);
    for (Topic each : List.of(warm.topic(), topic)) {
      pair.mirror.admin().create(new NewTopic(each.name(), PARTITIONS, (short) 1)).endOffsets();
    }
    Path properties =
        Files.writeString(
            pair.mirror.node().logDirectory().resolveSibling("mm2.properties"),
            MIRROR_MAKER.formatted(
                pair.source.cluster().bootstrap(), pair.mirror.cluster().bootstrap()));
    BrokerUnderTest tool = pair.mirror.own(pair.mirror.node().startMirrorMaker(properties));
    pair.mirror.onClose(tool::kill);
    try {
      pair.awaitRecords(warm.topic(), warm.records());
      tool.freeze();
      long records = Filled.with(topic, bytes).records();
      Meter meter = pair.meter(tool.pid());
      tool.thaw();
      pair.awaitRecords(topic, records);
      return Figures.of()
          .perByte()
          .measure(meter.stop(), 0, bytes)
          .noting("end offsets cover %,d records".formatted(records));
    } catch (LoadException e) {
      throw new LoadException("MirrorMaker's output ends:\n" + tool.tail(), e);
    }
  }

  /// One partition over a long round trip, beside a plain stream through the same proxy.
  public static Measurement distant(Trial run) throws IOException {
    long bytes = run.scale().bulkBytes() / 2;
    double plain = bytes / 1e6 / streamSeconds(bytes);
    return new ClusterPair(run, DISTANT)
        .copy(1, bytes)
        .with(Metric.STREAM_MEGABYTES_PER_SECOND, plain);
  }

  private static double streamSeconds(long bytes) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    List<Integer> ports = FreePorts.choose(2);
    try (var server = new ServerSocket(ports.get(0), 1, loopback);
        var proxy = new DelayProxy(ports.get(1), ports.get(0), DISTANT.dividedBy(2))) {
      proxy.listen();
      long startNs = System.nanoTime();
      var sender = new FutureTask<>(() -> send(server, bytes));
      Thread.ofPlatform().daemon().start(sender);
      try (var client = new Socket(loopback, ports.get(1))) {
        if (client.getInputStream().transferTo(OutputStream.nullOutputStream())
            != Futures.get(sender)) {
          throw new LoadException("the plain stream is incomplete");
        }
      }
      return (System.nanoTime() - startNs) / 1e9;
    }
  }

  private static long send(ServerSocket server, long bytes) throws IOException {
    byte[] chunk = new byte[64 << 10];
    long sent = 0;
    try (Socket socket = server.accept()) {
      for (; sent < bytes; sent += chunk.length) {
        socket.getOutputStream().write(chunk);
      }
    }
    return sent;
  }
}
