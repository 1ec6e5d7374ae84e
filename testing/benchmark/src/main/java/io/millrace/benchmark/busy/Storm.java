package io.millrace.benchmark.busy;

import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.OffsetsGroup;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Frames;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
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
public final class Storm implements Neighbours {
  public static final int CLIENTS = 500;

  /// Offers each broker the same load, as long as it keeps up.
  private static final long ROUND_NANOS = 100_000_000;

  private static final int TIMEOUT_MS = 60_000;

  /// Fewer than Kafka's listen backlog, whose overflow would pause the storm for a second.
  private static final int CONNECTS_AT_ONCE = 25;

  private final NeighbourThread thread = new NeighbourThread("storm clients");
  private final List<Socket> sockets = new ArrayList<>();
  private final AtomicLong responses = new AtomicLong();
  private final byte[] discarded = new byte[1 << 16];
  private final InetSocketAddress address;
  private final Supplier<ApiMessage> requests;
  private final Closeable cleanUp;

  private Storm(Topic topic, boolean reconnects, Supplier<ApiMessage> requests, Closeable cleanUp) {
    this.address = topic.address();
    this.requests = requests;
    this.cleanUp = cleanUp;
    thread.start(() -> run(reconnects));
  }

  public static Storm ofMetadata(Trial trial, Topic topic) throws IOException {
    Topic wide = Topic.create(trial, topic.name() + "-wide", trial.scale().partitions());
    return new Storm(wide, false, () -> new MetadataRequestData().setTopics(null), wide::delete);
  }

  public static Storm ofConnections(Topic topic) {
    return new Storm(topic, true, MetadataRequestData::new, () -> {});
  }

  public static Storm ofGroups(Topic topic) throws IOException {
    new OffsetsGroup(topic.address(), topic.name()).awaitCoordinator();
    var offsets =
        List.of(
            new OffsetCommitRequestTopic()
                .setTopicId(topic.id())
                .setPartitions(List.of(new OffsetCommitRequestPartition())));
    return new Storm(
        topic,
        false,
        () -> new OffsetCommitRequestData().setGroupId("g" + Uuid.randomUuid()).setTopics(offsets),
        () -> {});
  }

  private void run(boolean reconnects) {
    try (Closeable _ = this::disconnect) {
      while (thread.goOn()) {
        long endNanos = System.nanoTime() + ROUND_NANOS;
        if (reconnects || sockets.isEmpty()) {
          reconnect();
        } else {
          exchange(sockets);
        }
        LockSupport.parkNanos(endNanos - System.nanoTime());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
      responses.incrementAndGet();
    }
  }

  private void disconnect() throws IOException {
    while (!sockets.isEmpty()) {
      sockets.removeLast().close();
    }
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {
    values.put(Metric.REQUESTS_PER_SECOND, responses.get() / seconds);
  }

  @Override
  public String story() {
    return "the storm got %,d responses".formatted(responses.get());
  }

  @Override
  public void close() {
    try (cleanUp) {
      thread.stop();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
