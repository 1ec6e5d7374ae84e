package io.millrace.server.api.data;

import io.millrace.network.request.connection.Answer;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Connection;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Mailbox;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A Produce request from its parsing until its response is encoded. Each append queues its
/// [ProducePartition] for the acknowledgement, and the last acknowledgement posts one message to
/// the connection's loop.
///
/// ```
///  reading  --no append waits, or all are acknowledged already-->   ready
///  reading  --all partitions have a result-->                       waiting
///  waiting  --the countdown reaches zero-->                         ready
///  waiting  --acks=all, and timeout.ms passes-->                    ready, with errors
///  ready    --encoded without errors-->                             back in the ProducePool
/// ```
///
/// After a timeout or a disconnect, acknowledgements may still be in flight, so the object is not
/// used again. It belongs to one loop, except for [#countDown].
final class PendingProduce extends Answer {

  /// One topic of the request, whose partitions end before the index `end`.
  static final class Topic {
    byte[] name = NO_NAME;
    Uuid id = Uuid.ZERO_UUID;
    int end;
  }

  private static final byte[] NO_NAME = {};

  private final Mailbox mailbox;
  private final Runnable onAcknowledged = this::onAcknowledged;
  private final AppendResult result = new AppendResult();
  private final ArrayList<Topic> topics = new ArrayList<>(1);
  private final ArrayList<ProducePartition> partitions = new ArrayList<>(1);

  /// [#finish] adds the number of queued acknowledgements, and each of them subtracts one. Those
  /// that come earlier make it negative, so it reaches zero once.
  private final AtomicInteger countdown = new AtomicInteger();

  private @Nullable ConnectionProduces owner;
  private int correlationId;
  private short version;
  private short acks;
  private int timeoutMs;
  private int topicCount;
  private int partitionCount;

  private int queued;
  private long records;
  private boolean plain;
  private boolean waiting;
  private boolean reusable;
  private long deadlineNanos;

  PendingProduce(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  void begin(
      ConnectionProduces of,
      int requestCorrelationId,
      short apiVersion,
      short required,
      int timeout) {
    owner = of;
    correlationId = requestCorrelationId;
    version = apiVersion;
    acks = required;
    timeoutMs = timeout;
    topicCount = 0;
    partitionCount = 0;
    records = 0;
    plain = false;
    reusable = true;
  }

  int correlationId() {
    return correlationId;
  }

  short version() {
    return version;
  }

  short acks() {
    return acks;
  }

  /// Whether a retry would store records again.
  boolean isPlain() {
    return plain;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  int topicCount() {
    return topicCount;
  }

  Topic topic(int index) {
    return topics.get(index);
  }

  Topic currentTopic() {
    return topics.get(topicCount - 1);
  }

  int partitionCount() {
    return partitionCount;
  }

  ProducePartition partition(int index) {
    return partitions.get(index);
  }

  /// The number of topics and partitions that it has objects for.
  int capacity() {
    return topics.size() + partitions.size();
  }

  /// The partitions that are added from now on belong to this topic.
  void addTopic(@Nullable HostedTopic hosted, Uuid id, byte @Nullable [] unknownName) {
    if (topicCount == topics.size()) {
      topics.add(new Topic());
    }
    Topic topic = topics.get(topicCount++);
    topic.name = hosted != null ? hosted.nameBytes() : unknownName != null ? unknownName : NO_NAME;
    topic.id = id;
    topic.end = partitionCount;
    reusable &= hosted != null;
  }

  ProducePartition addPartition(int index, @Nullable Partition target, int position, int length) {
    if (partitionCount == partitions.size()) {
      partitions.add(new ProducePartition(this));
    }
    ProducePartition entry = partitions.get(partitionCount);
    Topic topic = currentTopic();
    entry.onParsed(topic, index, target, position, length);
    topic.end = ++partitionCount;
    return entry;
  }

  void refuse(ProducePartition entry, Errors error) {
    result.refuse(error, null);
    entry.set(result);
  }

  /// An append that fills this result queues the entry's acknowledgement, so [#onResult] must
  /// follow.
  AppendResult resultFor(ProducePartition entry) {
    result.acknowledgeTo(entry);
    return result;
  }

  /// @param appended from [#resultFor], or from a [SlowAppend]
  void onResult(ProducePartition entry, Partition partition, AppendResult appended) {
    entry.set(appended);
    // A refused batch counts as one record.
    long baseOffset = appended.baseOffset();
    records += baseOffset < 0 ? 1 : appended.lastOffset() - baseOffset + 1;
    long awaited = appended.awaitOffset();
    if (awaited == AppendResult.ACKED) {
      return;
    }
    // A worker does not queue the acknowledgement, because the request may have given up on it.
    Errors now =
        appended == result
            ? null
            : partition.appends().awaitAck(appended.leaderEpoch(), awaited, acks == -1, entry);
    if (now == null) {
      entry.queuedAt(partition);
      queued++;
    } else {
      entry.complete(now);
    }
  }

  /// The request has a batch without idempotence.
  void onPlainWrite() {
    plain = true;
    // The nodes' own writers expect changes of leaders.
    if (!owner().connection().isNode()) {
      owner().plainWrites().onWrite();
    }
  }

  /// All partitions have their results. Responds now, or after the acknowledgements.
  void finish() {
    RequestChannel connection = owner().connection();
    if (acks == 0) {
      // Without a response, only a disconnect can report an error.
      if (takeOutcomes()) {
        connection.closeAfterWrites();
      }
      release();
      return;
    }
    connection.enqueue(this);
    if (!startCountdown()) {
      respond(false);
    } else if (connection.isClosed()) {
      cancelAcks();
    } else {
      waiting = true;
      // As in Kafka, acks=1 has no timeout: the retry would store the records again.
      if (acks == -1) {
        startTimeout(connection.context().nanos());
        owner().await(this);
      }
    }
  }

  void startTimeout(long nowNanos) {
    deadlineNanos = nowNanos + Math.max(0, timeoutMs) * 1_000_000L;
  }

  /// @return whether acknowledgements are outstanding; the last of them then posts to the loop
  boolean startCountdown() {
    return queued > 0 && countdown.addAndGet(queued) != 0;
  }

  /// One acknowledgement has completed. Any thread.
  void countDown() {
    if (countdown.decrementAndGet() == 0) {
      mailbox.post(onAcknowledged);
    }
  }

  private void onAcknowledged() {
    if (waiting) {
      waiting = false;
      owner().stopAwaiting(this);
      respond(true);
    }
  }

  void onTimeout() {
    if (waiting) {
      cancelAcks();
      respond(true);
    }
  }

  @Override
  protected void discard() {
    if (waiting) {
      owner().stopAwaiting(this);
      cancelAcks();
    }
  }

  private void cancelAcks() {
    waiting = false;
    reusable = false;
    for (int i = 0; i < partitionCount; i++) {
      partitions.get(i).cancel();
    }
  }

  /// @param delayed whether the request's own turn is over
  private void respond(boolean delayed) {
    RequestChannel connection = owner().connection();
    if (takeOutcomes() && owner().topics().isIsolated()) {
      // Otherwise the producer would ask this broker for the new leader.
      connection.wake(this);
      connection.onIsolatedWrite();
    } else if (delayed) {
      connection.wakeInTurn(this);
    } else {
      connection.wake(this);
    }
  }

  /// @return whether a partition has failed
  private boolean takeOutcomes() {
    boolean failed = false;
    for (int i = 0; i < partitionCount; i++) {
      ProducePartition partition = partitions.get(i);
      partition.takeOutcome();
      failed |= partition.error() != Errors.NONE;
    }
    reusable &= !failed;
    return failed;
  }

  @Override
  protected long producedRecords() {
    return records;
  }

  @Override
  protected boolean encode(Connection out, int throttleMs) {
    boolean complete = owner().encoder().encodeSlice(this, out, throttleMs);
    if (complete) {
      release();
    }
    return complete;
  }

  /// An object that holds error messages is not kept.
  private void release() {
    ProducePool pool = owner().pool();
    owner = null;
    queued = 0;
    if (reusable) {
      pool.put(this);
    }
  }

  private ConnectionProduces owner() {
    return Invariant.present(owner, "the connection of a Produce request");
  }
}
