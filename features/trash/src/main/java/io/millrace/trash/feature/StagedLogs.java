package io.millrace.trash.feature;

import io.millrace.runtime.EventLoop;
import io.millrace.trash.Staging;
import io.millrace.trash.TopicPolicy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;

/// The staged logs of one [RestoreRun] on all brokers. A broker starts to stage at the first
/// request of an attempt, and reports its progress at each further one.
///
/// @param replicas by partition
record StagedLogs(
    TrashCalls calls,
    EventLoop loop,
    Collection<Integer> brokers,
    TopicRestore restore,
    List<List<Integer>> replicas,
    Uuid attempt,
    Uuid topicId) {

  private static final long POLL_NANOS = 50_000_000;

  sealed interface Result {}

  /// @param localStarts by partition, the offset from which all copies have local segments
  record Complete(Map<Integer, Long> localStarts) implements Result {}

  record Failed(Set<Integer> brokers, Throwable cause) implements Result {}

  /// Waits for all brokers, also after one has failed.
  CompletableFuture<Result> stage() {
    Map<Integer, CompletableFuture<Map<Integer, Long>>> byBroker = new TreeMap<>();
    for (int id : brokers) {
      byBroker.put(id, poll(id).thenApply(localStarts -> requireFirstSegments(id, localStarts)));
    }
    return TrashCalls.all(byBroker.values().stream())
        .handle((_, failure) -> {
          Set<Integer> failed = new TreeSet<>();
          Map<Integer, Long> localStarts = new TreeMap<>();
          byBroker.forEach((id, result) -> {
            if (result.isCompletedExceptionally()) {
              failed.add(id);
            } else {
              result.resultNow().forEach((index, it) -> localStarts.merge(index, it, Math::max));
            }
          });
          return failure == null ? new Complete(localStarts) : new Failed(failed, failure);
        });
  }

  private Map<Integer, Long> requireFirstSegments(int id, Map<Integer, Long> localStarts) {
    localStarts.forEach((index, localStart) -> {
      PartitionSource partition = restore.partitions().get(index);
      if (localStart > partition.start() && !mayBeRemote(partition)) {
        throw new KafkaStorageException(
            "Broker " + id + " lacks the first segments of partition " + index + ".");
      }
    });
    return localStarts;
  }

  /// A topic whose settings are unknown may have been tiered.
  private static boolean mayBeRemote(PartitionSource partition) {
    TopicPolicy.Definition topic = partition.copies().getFirst().topic();
    return topic.isTiered() || topic.partitions() == 0;
  }

  /// A broker may have lost its staged logs during a long copy. It would then lead with empty ones.
  CompletableFuture<Void> requirePresent() {
    return TrashCalls.all(
        brokers.stream()
            .filter(id -> !request(id).logs().isEmpty())
            .map(id ->
                calls
                    .stage(id, request(id))
                    .thenAccept(progress -> {
                      if (progress.localStarts() == null || !progress.waiting()) {
                        throw new KafkaStorageException(
                            "Broker "
                                + id
                                + " has restarted, or its disk has failed or is full. Repeat the restore.");
                      }
                    })));
  }

  /// Renews the brokers' leases until a long step ends, so that a full disk spares the logs.
  <T> CompletableFuture<T> holdDuring(CompletableFuture<T> step) {
    if (!step.isDone()) {
      loop.schedule(
          Staging.LEASE_NANOS / 3,
          () -> {
            if (!step.isDone()) {
              var _ = requirePresent();
              var _ = holdDuring(step);
            }
          });
    }
    return step;
  }

  /// Replicas that are added later adopt their copies too.
  private LocalTrash.Stage request(int id) {
    List<LocalTrash.StagedLog> logs =
        restore.partitions().stream()
            .filter(it -> replicas.get(it.index()).contains(id))
            .flatMap(it ->
                it.copies().stream()
                    .filter(copy -> copy.broker() == id)
                    .map(copy ->
                        new LocalTrash.StagedLog(
                            copy.item(),
                            copy.partition(),
                            it.start(),
                            it.end(),
                            restore.commits().get(it.index()))))
            .toList();
    return new LocalTrash.Stage(
        attempt.toString(),
        restore.source().topicId(),
        restore.target(),
        topicId.toString(),
        restore.lastEpoch() + 1,
        logs);
  }

  private CompletableFuture<Map<Integer, Long>> poll(int id) {
    CompletableFuture<Map<Integer, Long>> result = new CompletableFuture<>();
    poll(id, request(id), result);
    return result;
  }

  private void poll(
      int id, LocalTrash.Stage request, CompletableFuture<Map<Integer, Long>> result) {
    var _ =
        calls
            .stage(id, request)
            .whenComplete((progress, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (progress.localStarts() instanceof Map<Integer, Long> localStarts) {
                result.complete(localStarts);
              } else {
                loop.schedule(POLL_NANOS, () -> poll(id, request, result));
              }
            });
  }
}
