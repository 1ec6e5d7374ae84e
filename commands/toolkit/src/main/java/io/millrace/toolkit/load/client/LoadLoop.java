package io.millrace.toolkit.load.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.Batches;
import io.millrace.toolkit.load.wire.Requests;
import io.millrace.toolkit.load.wire.Responses;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// One thread with a selector, and its share of the clients. Other threads reach them through
/// [#call].
final class LoadLoop {
  /// Over all loops. Further due records are dropped.
  static final int MAX_PENDING_RECORDS = 1_000_000;

  private static final long ORIGIN_NANOS = System.nanoTime();
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SUPERVISION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// A selector waits for whole milliseconds. Before a nearer due time the loop sleeps instead, in
  /// slices that bound how late it sees a response.
  private static final long MAX_SLEEP_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

  private static final int MAX_RESPONSE_BYTES = 8 << 20;
  private static final int REQUEST_OVERHEAD = 64 * 1024;
  private static final int FETCH_BYTES_PER_PARTITION = 40;

  final Selector selector;
  final Channels channels;
  final Leaders leaders;
  final Handshakes handshakes = new Handshakes();
  final Batches batches;
  final Requests requests;
  final Responses responses = new Responses();
  final ByteBuffer in = ByteBuffer.allocateDirect(MAX_RESPONSE_BYTES);
  final ByteBuffer out;
  final Producers producers;
  final Consumers consumers;
  Tally tally = new Tally();

  private final List<Connection> connections = new ArrayList<>();
  private final Queue<Connection> awake = new ArrayDeque<>();
  private final Queue<Connection> paused =
      new PriorityQueue<>(Comparator.comparingLong(connection -> connection.pausedUntilNanos));
  private final Consumer<SelectionKey> dispatcher =
      key -> ((Connection) key.attachment()).onSelected(key);
  private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Thread thread;
  private @Nullable Broker[] leaderByPartition = {};
  private long superviseNanos;
  private volatile String lastProblem = "";
  private volatile boolean isClosed;

  LoadLoop(
      Map<String, Object> config,
      LoadShape shape,
      TopicDescription topic,
      Leaders leaders,
      int index,
      int loops)
      throws IOException {
    this.leaders = leaders;
    channels = new Channels(config);
    selector = Selector.open();
    batches = new Batches(shape.recordBytes());
    String clientId = String.valueOf(config.getOrDefault("client.id", "millrace-load"));
    Uuid topicId = Objects.requireNonNullElse(topic.topicId(), Uuid.ZERO_UUID);
    requests = new Requests(clientId, topic.name(), topicId, batches);
    out =
        ByteBuffer.allocateDirect(
            ProduceConnection.MAX_IN_FLIGHT * (batches.batchBytes() + REQUEST_OVERHEAD)
                + FETCH_BYTES_PER_PARTITION * shape.partitions());
    producers = new Producers(this, shape, index, loops);
    consumers = new Consumers(this, shape, index, loops);
    thread = Thread.ofPlatform().name("load-" + index).daemon().start(this::run);
  }

  /// The generator's clock, which is never negative.
  static long nowNanos() {
    return System.nanoTime() - ORIGIN_NANOS;
  }

  private void run() {
    try {
      while (!isClosed) {
        turn();
      }
      ended.completeExceptionally(CommandFailure.failed("the load was stopped", ""));
    } catch (IOException | RuntimeException | Error e) {
      ended.completeExceptionally(e);
    } finally {
      connections.forEach(Connection::close);
      Utils.closeQuietly(selector, "selector");
      channels.close();
    }
  }

  private void turn() throws IOException {
    if (leaders.byPartition() != leaderByPartition) {
      onLeadersChanged();
    }
    while (calls.poll() instanceof Runnable call) {
      call.run();
    }
    long nowNanos = nowNanos();
    if (nowNanos >= superviseNanos) {
      supervise(nowNanos);
    }
    while (paused.peek() instanceof Connection next && next.pausedUntilNanos <= nowNanos) {
      paused.remove().pausedUntilNanos = 0;
      wake(next);
    }
    long nextNanos = Math.min(superviseNanos, producers.send(nowNanos));
    while (awake.poll() instanceof Connection connection) {
      connection.isAwake = false;
      connection.advance();
    }
    handshakes.start();
    if (paused.peek() instanceof Connection next) {
      nextNanos = Math.min(nextNanos, next.pausedUntilNanos);
    }
    long waitNanos = nextNanos - nowNanos();
    if (waitNanos >= MILLISECOND) {
      selector.select(dispatcher, waitNanos / MILLISECOND);
    } else if (selector.selectNow(dispatcher) == 0 && waitNanos > 0) {
      LockSupport.parkNanos(Math.min(waitNanos, MAX_SLEEP_NANOS));
    }
  }

  private void supervise(long nowNanos) {
    superviseNanos = nowNanos + SUPERVISION_NANOS;
    connections.forEach(connection -> connection.supervise(nowNanos));
    if (Arrays.asList(leaderByPartition).contains(null)) {
      leaders.requestRefresh();
    }
  }

  private void onLeadersChanged() {
    leaderByPartition = leaders.byPartition();
    Set<Broker> brokers = new HashSet<>();
    Stream.of(leaderByPartition).filter(Objects::nonNull).forEach(brokers::add);
    producers.onLeadersChanged(brokers);
    consumers.onLeadersChanged();
    superviseNanos = 0;
  }

  @Nullable Broker leader(int partition) {
    return leaderByPartition[partition];
  }

  void add(Connection connection) {
    connections.add(connection);
  }

  /// Has the connection send before the loop waits again.
  void wake(Connection connection) {
    if (!connection.isAwake) {
      connection.isAwake = true;
      awake.add(connection);
    }
  }

  /// Keeps the connection from sending or reconnecting for at least this long.
  void pause(Connection connection, long nanos) {
    if (connection.pausedUntilNanos != 0) {
      paused.remove(connection);
    }
    connection.pausedUntilNanos = Math.max(connection.pausedUntilNanos, nowNanos() + nanos);
    paused.add(connection);
  }

  /// Notes an error that a retry may overcome.
  void onProblem(Broker broker, Object problem) {
    lastProblem = broker + ": " + problem;
    leaders.requestRefresh();
  }

  /// Empty if there was none. Any thread.
  String lastProblem() {
    return lastProblem;
  }

  /// The connections that are needed and not ready, and the partitions without a leader.
  long unready() {
    return connections.stream().filter(each -> each.isNeeded() && !each.isReady()).count()
        + Stream.of(leaderByPartition).filter(Objects::isNull).count();
  }

  /// Any thread.
  long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
  }

  /// Runs `task` on the loop and waits for it.
  ///
  /// @throws CommandFailure if the loop has ended
  <T> T call(Supplier<T> task) {
    var result = new CompletableFuture<T>();
    calls.add(() -> result.complete(task.get()));
    selector.wakeup();
    try {
      CompletableFuture.anyOf(result, ended).join();
      return result.join();
    } catch (CompletionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw cause instanceof CommandFailure || cause instanceof KafkaException
          ? Failures.of("a client of the load", cause)
          : e;
    }
  }

  /// Afterwards, the calling thread may read the clients' state.
  void close() {
    isClosed = true;
    selector.wakeup();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
