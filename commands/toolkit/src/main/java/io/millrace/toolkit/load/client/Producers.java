package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.client.Leaders.Leader;
import io.millrace.toolkit.load.wire.LoadRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The producers of one loop. They take turns to send the due batches, and retry a batch until it
/// is acknowledged. In a closed loop, a producer's next batch is due at each acknowledgement.
///
/// As in Kafka's producer, a retry waits for its back-off only while the partition has the leader
/// and the epoch of the failed attempt.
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

  /// Those that wait for a back-off or a leader.
  private final Queue<Pending> unrouted =
      new PriorityQueue<>(Comparator.comparingLong(record -> record.retryNanos));

  /// By partition, the offset behind the last acknowledged record.
  private final long[] endOffsets;

  private Schedule schedule = new Schedule(0, 1, 0, 0, 1);
  private int nextProducer;
  private int pending;
  private boolean hasStarted;
  private boolean isClosedLoop;

  /// The first record of a batch that is due and not acknowledged.
  static final class Pending extends LoadRecord {
    private int localProducer;
    private int attempts;
    private long retryNanos;

    /// That of the last attempt.
    private @Nullable Leader leader;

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
    while (nextRetryNanos() <= nowNanos) {
      route(unrouted.remove());
    }
    if (isClosedLoop) {
      return nextRetryNanos();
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
    return Math.min(nextRetryNanos(), schedule.nextDueNanos());
  }

  private long nextRetryNanos() {
    return unrouted.peek() instanceof Pending next ? next.retryNanos : Long.MAX_VALUE;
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
    record.attempts = 0;
    record.leader = null;
    Pending previous = producer.lastPending[partition];
    producer.lastPending[partition] = record;
    if (previous == null || !isIdempotent()) {
      route(record);
    } else {
      previous.next = record;
    }
  }

  void route(Pending record) {
    Leader leader = loop.leaders.of(record.partition);
    if (!(leader.broker() instanceof Broker broker)) {
      record.leader = null;
      record.retryNanos = Long.MAX_VALUE;
      unrouted.add(record);
    } else if (leader.equals(record.leader) && LoadLoop.nowNanos() < record.retryNanos) {
      unrouted.add(record);
    } else {
      connection(producers.get(record.localProducer), broker).send(record);
    }
  }

  void retry(Pending record) {
    record.retryNanos = LoadLoop.nowNanos() + loop.backoffs.retryNanos(record.attempts - 1);
    route(record);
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
  void onLeadersChanged() {
    List<Broker> leaders = loop.leaders.brokers().stream().filter(Broker::isLeader).toList();
    for (Producer producer : producers) {
      for (Broker leader : leaders) {
        if (mode != ProducerMode.PINNED
            || leader == loop.leaders.of(producer.nextPartition).broker()) {
          connection(producer, leader);
        }
      }
      for (ProduceConnection connection : producer.connections) {
        if (connection != null) {
          connection.reroute();
        }
      }
    }
    List<Pending> records = List.copyOf(unrouted);
    unrouted.clear();
    records.forEach(this::route);
  }

  /// The first attempt assigns the sequence number. Returns false if the record is dropped instead.
  boolean prepareAttempt(Pending record) {
    record.leader = loop.leaders.of(record.partition);
    if (record.attempts++ > 0) {
      loop.tally.retries++;
      return true;
    }
    if (LoadLoop.nowNanos() > schedule.dropNanos()) {
      countUnsent(record.dueNanos, 1, shape.readers(record.partition));
      finish(record);
      return false;
    }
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
