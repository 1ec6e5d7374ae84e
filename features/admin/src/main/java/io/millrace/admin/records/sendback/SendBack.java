package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicLayout;
import io.millrace.admin.records.read.TopicReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;

/// Writes dead letters back, each once.
///
/// A transaction has the records of a few steps, together with the offsets that are done. It waits
/// for several syncs, so each has twice the steps of the one before, up to a second of work. Who
/// begins again after a stop goes on there. Who begins while another one is at it takes over: the
/// first one's transaction fails.
public final class SendBack {

  private static final int STEP_OFFSETS = 500;
  private static final int MAX_STEPS = 64;
  private static final long TRANSACTION_NANOS = 1_000_000_000L;

  /// Asked before the first record goes to a topic.
  @FunctionalInterface
  public interface Right {
    /// @throws CallFailure where nobody may write there for the visitor
    void require(String topic) throws CallFailure;
  }

  /// Checked before the original of a header-only letter is read. Any producer can write such a
  /// letter.
  @FunctionalInterface
  public interface CopyCheck {
    void require(String from, String to) throws CallFailure;
  }

  private final ClusterClients clients;
  private final CopyCheck copyCheck;
  private final DeadLetters letters;
  private final Right right;
  private final Map<String, Integer> partitions = new HashMap<>();
  private final Map<String, ConsumerGroupMetadata> groups = new HashMap<>();
  private long sent;

  public SendBack(ClusterClients clients, DeadLetters letters, Right right, CopyCheck copyCheck) {
    this.copyCheck = copyCheck;
    this.clients = clients;
    this.letters = letters;
    this.right = right;
  }

  /// @param plan only its ranges are read, and only its routes are used
  /// @return how many records went back now
  public long run(TopicReader reader, Survey plan, Plan.Progress progress)
      throws CallFailure, IOException, InterruptedException {
    try (Producer<byte[], byte[]> producer = startProducer()) {
      // Only now is the last transaction of whoever was at it before over.
      SentLetters stored = SentLetters.read(clients.admin(), letters);
      plan.ranges().keySet().stream()
          .findFirst()
          .ifPresent(it -> checkFormerGroup(producer, stored, it));
      reader
          .offsets(plan.ranges().keySet(), OffsetSpec.earliest())
          .forEach((partition, start) -> stored.of(partition).onLogStart(start));
      long total = offsets(plan.ranges().values());
      var remaining = new ArrayDeque<>(plan.ranges().values());
      for (int steps = 1; skipDone(remaining, stored); steps = Math.min(2 * steps, MAX_STEPS)) {
        progress.tell(total - offsets(remaining), total);
        transaction(producer, reader, plan, remaining, steps, stored);
      }
      progress.tell(total, total);
      return sent;
    } catch (ProducerFencedException | InvalidProducerEpochException e) {
      throw new CallFailure(409, "Another run has taken over sending these records back");
    } catch (KafkaException e) {
      throw explain(e);
    }
  }

  private Producer<byte[], byte[]> startProducer() {
    Map<String, Object> settings =
        Map.of(
            "transactional.id",
            letters.group(),
            "max.request.size",
            1 << 30,
            "buffer.memory",
            64L << 20,
            "linger.ms",
            5,
            "batch.size",
            1 << 17,
            "compression.type",
            "lz4");
    Producer<byte[], byte[]> producer = clients.producer(settings);
    try {
      producer.initTransactions();
      return producer;
    } catch (KafkaException e) {
      producer.close();
      throw e;
    }
  }

  /// A user may be allowed to describe the former group, but not to commit to it. An aborted commit
  /// shows that before any record is written.
  private void checkFormerGroup(
      Producer<byte[], byte[]> producer, SentLetters stored, int partition) {
    if (!stored.writesFormerGroup()) {
      return;
    }
    var trial = Map.of(new TopicPartition(letters.from(), partition), new OffsetAndMetadata(0));
    producer.beginTransaction();
    try {
      producer.sendOffsetsToTransaction(
          trial, groups.computeIfAbsent(letters.formerGroup(), this::group));
    } catch (GroupAuthorizationException _) {
      stored.skipFormerGroup();
    }
    producer.abortTransaction();
  }

  /// The producer reports a refusal as the cause of a later failure.
  private CallFailure explain(KafkaException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof TransactionalIdAuthorizationException) {
        return CallFailure.forbidden("Write on the transactional id " + letters.group());
      }
      if (cause instanceof GroupAuthorizationException) {
        return letters.lacksGroupAcl();
      }
      if (cause instanceof TopicAuthorizationException denied) {
        return CallFailure.forbidden(
            "Write on the topic " + String.join(", ", denied.unauthorizedTopics()));
      }
    }
    return new CallFailure(
        503,
        "Stopped after "
            + sent
            + " records: "
            + failure.getMessage()
            + ". Run it again to continue");
  }

  /// The groups have offsets and no members.
  private ConsumerGroupMetadata group(String id) {
    try (Consumer<byte[], byte[]> consumer = clients.consumer(Map.of("group.id", id))) {
      return consumer.groupMetadata();
    }
  }

  private static long offsets(Collection<TopicReader.Range> ranges) {
    return ranges.stream().mapToLong(range -> range.until() - range.from()).sum();
  }

  /// Drops the leading offsets that are done, and returns whether any are left.
  private static boolean skipDone(Deque<TopicReader.Range> remaining, SentLetters stored) {
    while (remaining.poll() instanceof TopicReader.Range range) {
      long next = stored.next(range.partition(), range.from());
      if (next < range.until()) {
        remaining.push(new TopicReader.Range(range.partition(), next, range.until()));
        return true;
      }
    }
    return false;
  }

  private void transaction(
      Producer<byte[], byte[]> producer,
      TopicReader reader,
      Survey plan,
      Deque<TopicReader.Range> remaining,
      int maxSteps,
      SentLetters stored)
      throws CallFailure, IOException, InterruptedException {
    long deadline = System.nanoTime() + TRANSACTION_NANOS;
    try (var transaction = new Transaction(producer, reader, plan, stored)) {
      int steps = 0;
      do {
        TopicReader.Range range = remaining.pop();
        long until = Math.min(range.until(), range.from() + STEP_OFFSETS);
        remaining.push(new TopicReader.Range(range.partition(), until, range.until()));
        transaction.send(new TopicReader.Range(range.partition(), range.from(), until));
      } while (++steps < maxSteps
          && System.nanoTime() - deadline < 0
          && skipDone(remaining, stored));
      transaction.commit();
    }
  }

  /// Closing it before its commit aborts it.
  private final class Transaction implements AutoCloseable {
    private final Producer<byte[], byte[]> producer;
    private final TopicReader reader;
    private final Survey plan;
    private final SentLetters stored;
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new TreeMap<>();
    private long records;
    private long nextOffset;
    private boolean isCommitted;

    Transaction(
        Producer<byte[], byte[]> producer, TopicReader reader, Survey plan, SentLetters stored) {
      this.producer = producer;
      this.reader = reader;
      this.plan = plan;
      this.stored = stored;
      producer.beginTransaction();
    }

    /// Some consumers read aborted records. So a letter that cannot be sent does not abort the
    /// earlier steps: all that precedes it is committed.
    void send(TopicReader.Range step) throws CallFailure, IOException, InterruptedException {
      List<Long> left = new ArrayList<>();
      nextOffset = step.from();
      try (Originals originals = new Originals(reader, copyCheck)) {
        reader.readWhole(
            step,
            Reach.WHOLE,
            record -> {
              if (!letters.include(record)) {
                if (!record.aborted() && !stored.of(step.partition()).contains(record.offset())) {
                  left.add(record.offset());
                }
              } else if (!stored.excludes(record)) {
                Origin to = plannedDestination(record, plan);
                producer.send(copy(originals.resolve(record, to.topic()), to));
                records++;
              }
              nextOffset = record.offset() + 1;
            });
      } catch (CallFailure | IOException e) {
        if (!commits.isEmpty()) {
          markDone(new TopicReader.Range(step.partition(), step.from(), nextOffset), left);
          commit();
        }
        throw e;
      }
      markDone(step, left);
    }

    private void markDone(TopicReader.Range step, List<Long> left) {
      stored
          .add(step, left)
          .forEach(
              (id, offsets) -> commits.computeIfAbsent(id, _ -> new HashMap<>()).putAll(offsets));
    }

    void commit() {
      commits.forEach((id, offsets) ->
          producer.sendOffsetsToTransaction(
              offsets, groups.computeIfAbsent(id, SendBack.this::group)));
      producer.commitTransaction();
      isCommitted = true;
      sent += records;
    }

    @Override
    public void close() {
      if (!isCommitted) {
        abort(producer);
      }
    }
  }

  /// A survey may have stopped early, and reads only the first headers of a record.
  private Origin plannedDestination(StoredRecord record, Survey plan) throws CallFailure {
    if (letters.route(record) instanceof Route route
        && plan.counts().containsKey(route)
        && letters.destination(record) instanceof Origin to) {
      return to;
    }
    throw new CallFailure(
        409,
        "The plan lacks the topics of the record at partition %s, offset %s. Plan again, or leave it out by a query with p: and o:"
            .formatted(record.partition(), record.offset()));
  }

  private static void abort(Producer<byte[], byte[]> producer) {
    try {
      producer.abortTransaction();
    } catch (KafkaException _) {
      // The broker ends it when its time is over, or another producer does.
    }
  }

  private ProducerRecord<byte[], byte[]> copy(StoredRecord record, Origin to) throws CallFailure {
    if (!record.whole()) {
      throw new CallFailure(
          409,
          "The record at partition "
              + record.partition()
              + ", offset "
              + record.offset()
              + " is too large to be sent from here");
    }
    int count = partitions(to.topic());
    // Where it was before, so that the order of its key holds whoever chose the partition.
    Integer partition = to.partition() >= 0 && to.partition() < count ? to.partition() : null;
    // It gets a time of its own: the old one could let it expire at once.
    var copy =
        new ProducerRecord<>(
            to.topic(), partition, null, record.key().bytes(), record.value().bytes());
    for (StoredRecord.Header header : record.headers()) {
      if (!Origin.isOfFramework(header.name())) {
        copy.headers().add(header.name(), header.value().bytes());
      }
    }
    return copy;
  }

  private int partitions(String topic) throws CallFailure {
    Integer known = partitions.get(topic);
    if (known == null) {
      right.require(topic);
      try {
        known = TopicLayout.of(clients.admin(), topic, "Write").partitions();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CallFailure(503, "Stopped");
      }
      partitions.put(topic, known);
    }
    return known;
  }
}
