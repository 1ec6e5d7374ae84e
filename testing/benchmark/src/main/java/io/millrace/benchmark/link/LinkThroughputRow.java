package io.millrace.benchmark.link;

import io.millrace.admin.client.Futures;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.Trial;
import io.millrace.runtime.real.proxy.DelayProxy;
import io.millrace.toolkit.process.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;

/// One partition's backlog over a long round trip, beside a plain stream through the same proxy.
public final class LinkThroughputRow extends LinkRow {
  public LinkThroughputRow() {
    super(DISTANT);
  }

  @Override
  Measurement run(ClusterPair pair) throws IOException {
    long bytes = pair.trial.scale().bulkBytes() / 2;
    double streamSeconds = streamSeconds(bytes);
    Filled backlog = pair.backlog(pair.trial.row(), 1, bytes);
    ClusterMeter meter = pair.meter();
    pair.copy(backlog);
    Usage usage = meter.stop();
    return new Measurement(
        Map.of(
            Metric.MEGABYTES_PER_SECOND,
            Trial.megabytes(bytes) / usage.seconds(),
            Metric.STREAM_MEGABYTES_PER_SECOND,
            Trial.megabytes(bytes) / streamSeconds),
        usage.foreign(),
        pair.verify(backlog));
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
