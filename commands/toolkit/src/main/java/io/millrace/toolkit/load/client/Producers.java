package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.LoadRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The producers of one loop. They take turns to send the due batches, and retry a batch until it
/// is acknowledged. In a closed loop, a producer's next batch is due at each acknowledgement.
final class Producers {
  /// Lets the loop read responses while it catches up with its schedule.
  private static final int MAX_BATCHES_PER_TURN = 256;

  final ProducerMode mode;

  private final LoadLoop loop;
  private final int batchRecords;
  private final LoadShape shape;
  private final int maxPending;
  private final List<Producer> producers = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom();
  private final ArrayDeque<Pending> free = new ArrayDeque<>();
  private final ArrayDeque<Pending> unrouted = new ArrayDeque<>();

  /// By partition, the offset behind the last acknowledged record.
  private final long[] endOffsets;

  private Schedule schedule = new Schedule(0, 1, 0, 0, 1);
  private long routeNanos = Long.MAX_VALUE;
  private int nextProducer;
  private int pending;
  private boolean hasStarted;
  private boolean isClosedLoop;

  /// The first record of a batch that is due and not acknowledged.
  static final class Pending extends LoadRecord {
    private int localProducer;
    private boolean wasSent;

    /// The next of the same producer and partition, which waits for this one.
    private @Nullable Pending next;
  }

  static final class Producer {
    long id = -1;
    short epoch;
    private final int index;
    private int nextPartition;

    // By partition.
    private final int[] acknowledged;
    private final @Nullable Pending[] lastPending;

    /// By [Broker#index].
    private @Nullable ProduceConnection[] connections = {};

    private Producer(int index, int partitions) {
      this.index = index;
      nextPartition = index % partitions;
      acknowledged = new int[partitions];
      lastPending = new Pending[partitions];
    }

    boolean hasId() {
      return id >= 0;
    }
  }

  /// Has every `stride`th producer, beginning with `first`.
  Producers(LoadLoop loop, LoadShape shape, ProducerMode mode, int first, int stride) {
    this.mode = mode;
    batchRecords = loop.batches.records();
    this.loop = loop;
    this.shape = shape;
    maxPending = LoadLoop.MAX_PENDING_BATCHES / stride;
    endOffsets = new long[shape.partitions()];
    for (int index = first; index < shape.producers(); index += stride) {
      producers.add(new Producer(index, shape.partitions()));
    }
  }

  void start(Schedule next) {
    schedule = next;
    hasStarted = true;
    isClosedLoop = false;
  }

  /// Each producer keeps `depth` batches in flight until the schedule ends.
  void startClosedLoop(Schedule next, int depth) {
    start(next);
    isClosedLoop = true;
    for (int i = 0; i < depth * producers.size(); i++) {
      maybeCreate(i % producers.size(), LoadLoop.nowNanos());
    }
  }

  private void maybeCreate(int localProducer, long nowNanos) {
    if (isClosedLoop && schedule.tryTake(nowNanos)) {
      create(localProducer, nowNanos);
    }
  }

  boolean isIdempotent() {
    return mode == ProducerMode.IDEMPOTENT;
  }

  boolean hasStarted() {
    return hasStarted;
  }

  void cancel() {
    schedule.cancel(LoadLoop.nowNanos());
  }

  /// Whether every record of the schedule is acknowledged or dropped.
  boolean isDone() {
    return pending == 0 && schedule.remaining() == 0;
  }

  boolean isWaiting() {
    return pending > 0;
  }

  long[] endOffsets() {
    return endOffsets;
  }

  int acknowledged(int localProducer, int partition) {
    return producers.get(localProducer).acknowledged[partition];
  }

  /// Sends the records that are due, and returns when to call again.
  long send(long nowNanos) {
    if (nowNanos >= routeNanos) {
      routeNanos = Long.MAX_VALUE;
      for (int left = unrouted.size(); left > 0; left--) {
        route(unrouted.remove());
      }
    }
    if (isClosedLoop) {
      return routeNanos;
    }
    if (schedule.remaining() > 0 && nowNanos > schedule.dropNanos()) {
      long remaining = schedule.remaining();
      countUnsent(schedule.nextDueNanos(), remaining, shape.readers(shape.partitions() - 1));
      schedule.take(remaining);
    }
    for (int i = 0; i < MAX_BATCHES_PER_TURN && schedule.nextDueNanos() <= nowNanos; i++) {
      loop.tally.addSendDelay(nowNanos - schedule.nextDueNanos());
      create(nextProducer, schedule.nextDueNanos());
      nextProducer = (nextProducer + 1) % producers.size();
      schedule.take(1);
    }
    return Math.min(routeNanos, schedule.nextDueNanos());
  }

  private int nextPartition(Producer producer) {
    int partition = producer.nextPartition;
    if (mode == ProducerMode.ROUND_ROBIN) {
      producer.nextPartition = (partition + 1) % shape.partitions();
    }
    return isIdempotent() ? loop.batches.randomPartition(random, shape.partitions()) : partition;
  }

  private void create(int localProducer, long dueNanos) {
    Producer producer = producers.get(localProducer);
    int partition = nextPartition(producer);
    if (pending == maxPending) {
      countUnsent(dueNanos, 1, shape.readers(partition));
      return;
    }
    pending++;
    Pending record = free.isEmpty() ? new Pending() : free.pop();
    record.dueNanos = dueNanos;
    record.producer = producer.index;
    record.partition = partition;
    record.localProducer = localProducer;
    record.wasSent = false;
    Pending previous = producer.lastPending[partition];
    producer.lastPending[partition] = record;
    if (previous == null || !isIdempotent()) {
      route(record);
    } else {
      previous.next = record;
    }
  }

  private void route(Pending record) {
    if (loop.leader(record.partition) instanceof Broker leader) {
      connection(producers.get(record.localProducer), leader).send(record);
    } else {
      loop.leaders.requestRefresh();
      routeLater(record);
    }
  }

  void routeLater(Pending record) {
    unrouted.add(record);
    routeNanos = Math.min(routeNanos, LoadLoop.nowNanos() + Connection.RETRY_NANOS);
  }

  private ProduceConnection connection(Producer producer, Broker leader) {
    if (leader.index >= producer.connections.length) {
      producer.connections = Arrays.copyOf(producer.connections, leader.index + 1);
    }
    ProduceConnection connection = producer.connections[leader.index];
    if (connection == null) {
      connection = new ProduceConnection(loop, leader, this, producer);
      producer.connections[leader.index] = connection;
    }
    return connection;
  }

  /// Gives every producer a connection to every leader, and moves waiting records to their new
  /// leaders.
  void onLeadersChanged(Set<Broker> leaders) {
    for (Producer producer : producers) {
      for (Broker leader : leaders) {
        if (mode != ProducerMode.PINNED || leader == loop.leader(producer.nextPartition)) {
          connection(producer, leader);
        }
      }
      for (ProduceConnection connection : producer.connections) {
        if (connection != null) {
          connection.reroute();
        }
      }
    }
    routeNanos = 0;
  }

  /// The first attempt assigns the sequence number. Returns false if the record is dropped instead.
  boolean prepareAttempt(Pending record) {
    if (record.wasSent) {
      loop.tally.retries++;
      return true;
    }
    if (LoadLoop.nowNanos() > schedule.dropNanos()) {
      countUnsent(record.dueNanos, 1, shape.readers(record.partition));
      finish(record);
      return false;
    }
    record.wasSent = true;
    record.timestampMs = System.currentTimeMillis();
    record.sequence = acknowledged(record.localProducer, record.partition);
    return true;
  }

  /// Omitting their latency would make an overloaded cluster look fast.
  private void countUnsent(long dueNanos, long batches, int readers) {
    long records = batches * batchRecords;
    loop.tally.addRequestLatency(schedule.dropNanos() - dueNanos, batches);
    loop.tally.unsent += records;
    loop.tally.addLatency(schedule.dropNanos() - dueNanos, records * readers);
  }

  /// @param offset -1 if the broker only reports that it has the record
  void onAcknowledged(Pending record, long offset) {
    producers.get(record.localProducer).acknowledged[record.partition] += batchRecords;
    if (offset >= 0) {
      endOffsets[record.partition] = Math.max(endOffsets[record.partition], offset + batchRecords);
    }
    loop.tally.acknowledged += batchRecords;
    loop.tally.addRequestLatency(loop.receivedNanos - record.dueNanos, 1);
    finish(record);
  }

  private void finish(Pending record) {
    if (record.next == null) {
      producers.get(record.localProducer).lastPending[record.partition] = null;
    } else {
      route(record.next);
      record.next = null;
    }
    pending--;
    free.push(record);
    maybeCreate(record.localProducer, loop.receivedNanos);
  }
}
