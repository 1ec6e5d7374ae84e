package io.millrace.toolkit.load.client;

import io.millrace.runtime.CacheLines;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.BatchCodec;
import io.millrace.toolkit.load.wire.Requests;
import io.millrace.toolkit.load.wire.Responses;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.utils.Utils;

/// One thread with a selector, and its share of the clients. Other threads reach them through
/// [#call], except for a thread in [#pace], which shares this object's lock with the loop.
final class LoadLoop {
  /// Over all loops. Further due batches are dropped.
  static final int MAX_PENDING_BATCHES = 1_000_000;

  private static final long ORIGIN_NANOS = System.nanoTime();
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SUPERVISION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// A selector waits for whole milliseconds. Before a nearer due time the loop sleeps instead, in
  /// slices that bound how late it sees a response.
  private static final long MAX_SLEEP_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

  private static final int READ_BYTES = 512 * 1024;
  private static final int ASSIGNMENT_BYTES_PER_MEMBER = 320;
  private static final int REQUEST_OVERHEAD = 64 * 1024;
  private static final int FETCH_BYTES_PER_PARTITION = 40;

  final Selector selector;
  final Channels channels;
  final Backoffs backoffs;
  final Leaders leaders;
  final Handshakes handshakes = new Handshakes();
  final BatchCodec batches;
  final int maxProduceBytes;
  final Requests requests;
  final Responses responses = new Responses();
  final ByteBuffer in = CacheLines.allocate(READ_BYTES);
  final ByteBuffer out;
  final Producers producers;
  final Consumers consumers;
  Tally tally = new Tally();

  /// When the current response was read.
  long receivedNanos;

  private final List<Connection> connections = new ArrayList<>();
  private final List<MetadataConnection> metadataConnections = new ArrayList<>();
  private final Queue<Connection> awake = new ArrayDeque<>();
  private final Queue<Connection> paused =
      new PriorityQueue<>(Comparator.comparingLong(connection -> connection.pausedUntilNanos));
  private final Consumer<SelectionKey> dispatcher = this::onSelected;
  private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Thread thread;
  private long leaderChanges;
  private long superviseNanos;
  private boolean isPaced;
  private Runnable afterTurn = () -> {};
  private volatile String lastProblem = "";
  private volatile boolean isClosed;

  LoadLoop(
      Map<String, Object> config,
      LoadShape shape,
      ProducerMode mode,
      BatchCodec batches,
      TopicDescription topic,
      int index,
      int loops)
      throws IOException {
    leaders = new Leaders(topic);
    var properties = new AdminClientConfig(config);
    backoffs = new Backoffs(properties);
    channels = new Channels(properties);
    selector = Selector.open();
    this.batches = batches;
    maxProduceBytes = batches.maxBytes() + REQUEST_OVERHEAD;
    String clientId = String.valueOf(config.getOrDefault("client.id", "millrace-load"));
    int fetchWaitMs =
        (int)
            ConfigDef.parseType(
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                config.getOrDefault(
                    ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                    ConsumerConfig.DEFAULT_FETCH_MAX_WAIT_MS),
                ConfigDef.Type.INT);
    requests =
        new Requests(clientId, leaders.topic, leaders.topicId, batches.fetchBytes(), fetchWaitMs);
    int members = shape.groups() == 0 ? 0 : shape.members(0);
    out =
        ByteBuffer.allocateDirect(
            ProduceConnection.MAX_IN_FLIGHT * maxProduceBytes
                + (ASSIGNMENT_BYTES_PER_MEMBER + clientId.length()) * members
                + FETCH_BYTES_PER_PARTITION * shape.partitions());
    producers = new Producers(this, shape, mode, index, loops);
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
    long waitNanos = work() - nowNanos();
    if (waitNanos >= MILLISECOND) {
      selector.select(dispatcher, waitNanos / MILLISECOND);
    } else if (selector.selectNow(dispatcher) == 0 && waitNanos > 0) {
      LockSupport.parkNanos(Math.min(waitNanos, MAX_SLEEP_NANOS));
    }
  }

  /// Returns when to call again.
  private synchronized long work() {
    if (leaders.changes() != leaderChanges) {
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
    long nextNanos = Math.min(superviseNanos, isPaced ? Long.MAX_VALUE : producers.send(nowNanos));
    advanceConnections();
    handshakes.start(!producers.hasStarted());
    if (paused.peek() instanceof Connection next) {
      nextNanos = Math.min(nextNanos, next.pausedUntilNanos);
    }
    afterTurn.run();
    return nextNanos;
  }

  private void advanceConnections() {
    while (awake.poll() instanceof Connection connection) {
      connection.isAwake = false;
      connection.advance();
    }
  }

  private synchronized void onSelected(SelectionKey key) {
    if (key.isValid()) {
      ((Connection) key.attachment()).onSelected(key);
    }
  }

  /// Sends the batches of a schedule from the calling thread. The loop then never sleeps, and sees
  /// each response at once, for the price of more wake-ups.
  ///
  /// @param lingerNanos lets batches that are due in quick succession share a write
  void pace(Schedule schedule, long lingerNanos) {
    synchronized (this) {
      producers.start(schedule);
    }
    for (long next = sendDue(); next != Long.MAX_VALUE && !ended.isDone(); next = sendDue()) {
      LockSupport.parkNanos(next + lingerNanos - nowNanos());
    }
  }

  private synchronized long sendDue() {
    long nextNanos = producers.send(nowNanos());
    advanceConnections();
    isPaced = nextNanos != Long.MAX_VALUE;
    return nextNanos;
  }

  /// Waits until `condition`, which the loop tests in each turn, holds. False after the time-out.
  boolean await(BooleanSupplier condition, Duration timeout) {
    var result = new CompletableFuture<Boolean>();
    execute(() ->
        afterTurn =
            () -> {
              if (!result.isDone() && condition.getAsBoolean()) {
                result.complete(true);
              }
            });
    return join(result.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS));
  }

  private void supervise(long nowNanos) {
    superviseNanos = nowNanos + SUPERVISION_NANOS;
    connections.forEach(connection -> connection.supervise(nowNanos));
    if (leaders.leaderless() > 0) {
      requestRefresh();
    }
  }

  private void onLeadersChanged() {
    leaderChanges = leaders.changes();
    for (Broker broker : leaders.brokers()) {
      if (broker.index == metadataConnections.size()) {
        metadataConnections.add(new MetadataConnection(this, broker));
      }
    }
    producers.onLeadersChanged();
    consumers.onLeadersChanged();
    superviseNanos = 0;
  }

  void requestRefresh() {
    metadataConnections.forEach(MetadataConnection::requestRefresh);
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

  /// Ends a pause.
  void resume(Connection connection) {
    paused.remove(connection);
    connection.pausedUntilNanos = 0;
    wake(connection);
  }

  /// Notes an error that a retry may overcome.
  void onProblem(Broker broker, Object problem) {
    lastProblem = broker + ": " + problem;
    requestRefresh();
  }

  /// Empty if there was none. Any thread.
  String lastProblem() {
    return lastProblem;
  }

  /// The connections that are needed and not ready, and the partitions without a leader.
  long unready() {
    return connections.stream().filter(each -> each.isNeeded() && !each.isReady()).count()
        + leaders.leaderless();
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
    return join(result);
  }

  /// As [#call], without a result.
  void execute(Runnable task) {
    call(() -> {
      task.run();
      return true;
    });
  }

  /// Returns the counts since the last call, and continues in `empty`.
  Tally swapTally(Tally empty) {
    return call(() -> {
      Tally filled = tally;
      tally = empty;
      return filled;
    });
  }

  private <T> T join(CompletableFuture<T> result) {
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
