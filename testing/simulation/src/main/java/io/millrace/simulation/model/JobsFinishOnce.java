package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.ShareRequests.Delivery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The rules for a share group. [ReadsAgree] checks the contents of its deliveries.
///
/// 1. Within a leader epoch, a record has at most one valid lock.
/// 2. After a confirmed accept or reject, neither that leader nor a later one delivers the record.
/// 3. In the end each record was accepted, or is kept: it has a dead letter, or is stored as
///    failed. A confirmed reject is kept, and a confirmed accept is not.
public final class JobsFinishOnce {
  /// When a request was sent, and the bounds of the leader epoch in which it was served.
  public record Served(long sentTick, int minEpoch, int maxEpoch) {
    boolean isExact() {
      return minEpoch == maxEpoch;
    }
  }

  private static final class Job {
    /// The tick of each delivery, by leader epoch and delivery count.
    final Map<List<Integer>, Long> deliveries = new HashMap<>();

    @Nullable AcknowledgeType confirmed;
    boolean acceptSent;
    boolean hasLetter;
    long confirmedTick;
    int confirmedEpoch;
  }

  /// By value, which a producer without retries stores once.
  private final Map<String, Job> jobs = new LinkedHashMap<>();

  private final Set<List<Long>> failed = new HashSet<>();
  private long ticks;

  /// Orders the events of all workers.
  public long tick() {
    return ++ticks;
  }

  private Job job(String value) {
    return jobs.computeIfAbsent(value, _ -> new Job());
  }

  public void onDelivery(Delivery delivery, Served served) {
    Job job = job(delivery.value());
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

  public void onAcknowledging(Delivery delivery, AcknowledgeType type) {
    job(delivery.value()).acceptSent |= type == AcknowledgeType.ACCEPT;
  }

  public void onConfirmed(Delivery delivery, AcknowledgeType type, Served served) {
    Job job = job(delivery.value());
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

  public void onDeadLetter(String value) {
    job(value).hasLetter = true;
  }

  public void onFailed(int partition, long offset) {
    failed.add(List.of((long) partition, offset));
  }

  void check(FinalState end, ClusterView view) {
    if (!end.program.topicNames().contains(ShareRequests.JOBS)) {
      return;
    }
    for (int index = 0; index < ShareRequests.PARTITIONS; index++) {
      for (var record :
          view.log(new TopicPartition(ShareRequests.JOBS, index)).offsets().entrySet()) {
        String value = record.getKey();
        Job job = job(value);
        boolean kept = job.hasLetter || failed.contains(List.of((long) index, record.getValue()));
        require(
            kept || (job.acceptSent && job.confirmed != AcknowledgeType.REJECT),
            value,
            "was neither accepted nor kept");
        require(
            !kept || job.confirmed != AcknowledgeType.ACCEPT,
            value,
            "was accepted and is kept as failed");
      }
    }
  }

  public long confirmed() {
    return jobs.values().stream().filter(job -> job.confirmed != null).count();
  }

  public long failed() {
    return failed.size();
  }

  public long letters() {
    return jobs.values().stream().filter(job -> job.hasLetter).count();
  }

  private static void require(boolean holds, Object job, String violation) {
    if (!holds) {
      throw new InvariantBroken(JobsFinishOnce.class, job + " " + violation);
    }
  }
}
