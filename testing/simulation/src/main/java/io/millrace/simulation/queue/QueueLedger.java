package io.millrace.simulation.queue;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.queue.ShareRequests.Delivery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Compares what workers saw with the topic and its dead letters.
///
/// 1. Within a leader epoch, a record has at most one valid lock.
/// 2. After a confirmed accept or reject, neither that leader nor a later one delivers the record.
/// 3. Only committed records are delivered, and no aborted ones.
/// 4. In the end each record was accepted or has a dead letter. A confirmed reject has one, and a
///    confirmed accept has none.
final class QueueLedger {
  /// When a request was sent, and the bounds of the leader epoch in which it was served.
  record Served(long sentTick, int minEpoch, int maxEpoch) {
    boolean isExact() {
      return minEpoch == maxEpoch;
    }
  }

  private static final class Job {
    /// The tick of each delivery, by leader epoch and delivery count.
    final Map<List<Integer>, Long> deliveries = new HashMap<>();

    @Nullable String delivered;
    @Nullable String committed;
    @Nullable String letter;
    @Nullable AcknowledgeType confirmed;
    boolean acceptSent;
    long confirmedTick;
    int confirmedEpoch;
  }

  private final Map<String, Job> jobs = new LinkedHashMap<>();
  private final Map<String, List<Runnable>> openTransactions = new HashMap<>();
  private long ticks;

  /// Orders the events of all workers.
  long tick() {
    return ++ticks;
  }

  private Job job(Object partition, Object offset) {
    return jobs.computeIfAbsent(partition + "@" + offset, _ -> new Job());
  }

  void onDelivery(Delivery delivery, Served served) {
    Job job = job(delivery.partition(), delivery.offset());
    require(
        job.delivered == null || job.delivered.equals(delivery.value()),
        delivery,
        "had another value before");
    job.delivered = delivery.value();
    require(
        job.confirmed == null
            || served.sentTick < job.confirmedTick
            || served.minEpoch < job.confirmedEpoch,
        delivery,
        "is delivered after its confirmation");
    require(
        !served.isExact()
            || job.deliveries.put(List.of(served.minEpoch, delivery.count()), tick()) == null,
        delivery,
        "is locked twice");
  }

  void onAcknowledging(Delivery delivery, AcknowledgeType type) {
    job(delivery.partition(), delivery.offset()).acceptSent |= type == AcknowledgeType.ACCEPT;
  }

  void onConfirmed(Delivery delivery, AcknowledgeType type, Served served) {
    Job job = job(delivery.partition(), delivery.offset());
    long redelivered =
        job.deliveries.getOrDefault(List.of(served.minEpoch, delivery.count() + 1), Long.MAX_VALUE);
    require(
        !served.isExact() || redelivered > served.sentTick,
        delivery,
        "is acknowledged after its lock has passed on");
    if (type == AcknowledgeType.ACCEPT || type == AcknowledgeType.REJECT) {
      require(job.confirmed == null, delivery, "is finished twice");
      job.confirmed = type;
      job.confirmedTick = tick();
      job.confirmedEpoch = served.maxEpoch;
    }
  }

  void onJobs(int partition, RecordBatch batch) {
    List<Runnable> open =
        openTransactions.computeIfAbsent(
            partition + "/" + batch.producerId(), _ -> new ArrayList<>());
    boolean commits = !batch.isTransactional();
    for (Record record : batch) {
      if (!batch.isControlBatch()) {
        open.add(() -> job(partition, record.offset()).committed = ShareRequests.value(record));
      } else if (ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT) {
        commits = true;
      } else {
        open.clear();
      }
    }
    if (commits) {
      open.forEach(Runnable::run);
      open.clear();
    }
  }

  void onLetters(RecordBatch batch) {
    for (Record record : batch) {
      RecordHeaders headers = new RecordHeaders(record.headers());
      job(
                  Utils.utf8(headers.lastHeader("__dlq.errors.partition").value()),
                  Utils.utf8(headers.lastHeader("__dlq.errors.offset").value()))
              .letter =
          ShareRequests.value(record);
    }
  }

  /// Called when the lag is 0 and both topics have been read.
  void check() {
    jobs.forEach((id, job) -> {
      require(job.committed != null, id, "is aborted or not in the log");
      require(
          job.delivered == null || job.delivered.equals(job.committed),
          id,
          "was delivered with another value");
      require(
          job.letter == null || job.letter.equals(job.committed),
          id,
          "has a dead letter with another value");
      require(
          job.letter != null || (job.acceptSent && job.confirmed != AcknowledgeType.REJECT),
          id,
          "was neither accepted nor dead-lettered");
      require(
          job.letter == null || job.confirmed != AcknowledgeType.ACCEPT,
          id,
          "was accepted and has a dead letter");
    });
  }

  long confirmed() {
    return jobs.values().stream().filter(job -> job.confirmed != null).count();
  }

  long letters() {
    return jobs.values().stream().filter(job -> job.letter != null).count();
  }

  private static void require(boolean holds, Object job, String violation) {
    if (!holds) {
      throw new InvariantBroken(QueueLedger.class, job + " " + violation);
    }
  }
}
