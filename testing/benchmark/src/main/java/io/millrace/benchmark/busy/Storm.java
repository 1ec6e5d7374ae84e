package io.millrace.benchmark.busy;

import io.millrace.benchmark.broker.Command;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Frames;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// A broken application on one thread. In each round, all its clients send a request at once.
public final class Storm {
  public static final int CLIENTS = 500;

  /// Offers each broker the same load, as long as it keeps up.
  private static final long ROUND_NANOS = 100_000_000;

  private static final int TIMEOUT_MS = 60_000;

  /// Fewer than Kafka's listen backlog, whose overflow would pause the storm for a second.
  private static final int CONNECTS_AT_ONCE = 25;

  private final List<Socket> sockets = new ArrayList<>();

  private final byte[] discarded = new byte[1 << 16];
  private final InetSocketAddress address;
  private final Supplier<ApiMessage> requests;

  private Storm(InetSocketAddress address, Supplier<ApiMessage> requests) {
    this.address = address;
    this.requests = requests;
  }

  public static Neighbour ofMetadata(Trial run) {
    run.topic(run.scale().partitions());
    return start(run, false, () -> new MetadataRequestData().setTopics(null));
  }

  public static Neighbour ofConnections(Trial run) {
    return start(run, true, MetadataRequestData::new);
  }

  public static Neighbour ofGroups(Trial run) {
    run.admin().committed(run.row());
    var offsets =
        List.of(
            new OffsetCommitRequestTopic()
                .setTopicId(run.topic(1).id())
                .setPartitions(List.of(new OffsetCommitRequestPartition())));
    return start(
        run,
        false,
        () -> new OffsetCommitRequestData().setGroupId("g" + Uuid.randomUuid()).setTopics(offsets));
  }

  private static Neighbour start(Trial run, boolean reconnects, Supplier<ApiMessage> requests) {
    var storm = new Storm(run.node().address(), requests);
    run.onClose(storm::disconnect);
    return new Neighbour(run, Metric.REQUESTS_PER_SECOND, () -> storm.round(reconnects));
  }

  private int round(boolean reconnects) throws IOException {
    if (sockets.isEmpty()) {
      // As if on another machine, this thread must not delay the measured clients.
      String thread = Path.of("/proc/thread-self").toRealPath().getFileName().toString();
      Command.run(
          List.of("renice", "-n", "10", "-p", thread),
          Path.of(System.getProperty("java.io.tmpdir")));
    }
    long endNanos = System.nanoTime() + ROUND_NANOS;
    if (reconnects || sockets.isEmpty()) {
      reconnect();
    } else {
      exchange(sockets);
    }
    LockSupport.parkNanos(endNanos - System.nanoTime());
    return CLIENTS;
  }

  private void reconnect() throws IOException {
    disconnect();
    for (int count = 1; count <= CLIENTS; count++) {
      var socket = new Socket(address.getAddress(), address.getPort());
      sockets.add(socket);
      socket.setSoTimeout(TIMEOUT_MS);
      socket.setSoLinger(true, 0); // TIME_WAIT would use up the local ports.
      if (count % CONNECTS_AT_ONCE == 0) {
        exchange(sockets.subList(count - CONNECTS_AT_ONCE, count));
      }
    }
  }

  private void exchange(List<Socket> clients) throws IOException {
    for (Socket socket : clients) {
      ApiMessage body = requests.get();
      socket.getOutputStream().write(Frames.bytes("storm", ApiKeys.forId(body.apiKey()), body));
    }
    for (Socket socket : clients) {
      var in = new DataInputStream(socket.getInputStream());
      for (int left = in.readInt(); left > 0; left -= discarded.length) {
        in.readFully(discarded, 0, Math.min(left, discarded.length));
      }
    }
  }

  private void disconnect() throws IOException {
    while (!sockets.isEmpty()) {
      sockets.removeLast().close();
    }
  }
}
