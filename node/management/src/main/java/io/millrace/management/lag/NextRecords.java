package io.millrace.management.lag;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.group.NextRecord;
import io.millrace.admin.topic.LogRange;
import io.millrace.peer.Leaders;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Asks the leaders for the [NextRecord] of each offset at which a group has lag, and keeps the
/// results while a group stays there. Also answers these requests. Confined to its loop.
public final class NextRecords {
  private static final Operation<Query, List<NextRecord>> OPERATION =
      Operation.internal("next-records/local", Query.class, new TypeReference<>() {});

  /// Per update. The positions that have waited longest come first.
  private static final int MAX_LOOKUPS = 1_000;

  /// A hanging disk must not let requests accumulate.
  private static final int MAX_QUEUED_SCANS = 64;

  record Query(List<Waiting> positions) {}

  /// @param isRecord whether a record was found, which later appends cannot change
  private record Known(NextRecord next, boolean isRecord) {}

  private final Supplier<MetadataImage> image;
  private final Supplier<TopicTable> hosted;
  private final BrokerFanOut brokers;
  private final Workers workers;
  private final EventLoop loop;
  private final Semaphore scans = new Semaphore(MAX_QUEUED_SCANS);
  private final SequencedMap<Waiting, @Nullable Known> positions = new LinkedHashMap<>();

  public NextRecords(
      Supplier<MetadataImage> image,
      Supplier<TopicTable> hosted,
      BrokerFanOut brokers,
      Workers workers,
      EventLoop loop) {
    this.image = image;
    this.hosted = hosted;
    this.brokers = brokers;
    this.workers = new WorkerShare(workers, 1);
    this.loop = loop;
  }

  void register(OperationRegistry registry) {
    registry.read(OPERATION, (_, query) -> scan(query));
  }

  /// Never fails: a leader that is slow, or runs a release before 0.7, adds no results.
  ///
  /// @param hasAllGroups whether other positions can be forgotten
  CompletableFuture<LagSnapshot> addTo(LagSnapshot lag, boolean hasAllGroups) {
    Set<Waiting> wanted = lag.positions();
    if (hasAllGroups) {
      positions.keySet().retainAll(wanted);
    }
    wanted.forEach(it -> positions.putIfAbsent(it, null));
    Map<Integer, List<Waiting>> byLeader = new TreeMap<>();
    List<Waiting> due =
        positions.keySet().stream()
            .filter(it -> wanted.contains(it) && isDue(it, range(lag, it)))
            .limit(MAX_LOOKUPS)
            .toList();
    for (Waiting position : due) {
      positions.putLast(position, positions.get(position));
      int leader = Leaders.of(image.get(), position.partition());
      byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(position);
    }
    byLeader.remove(Leaders.NONE);
    return CompletableFuture.allOf(
            byLeader.entrySet().stream()
                .map(it -> lookUp(it.getKey(), it.getValue(), lag))
                .toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> addKnownTo(lag));
  }

  private LagSnapshot addKnownTo(LagSnapshot lag) {
    return lag.withNextRecords(
        lag.positions().stream()
            .map(positions::get)
            .filter(Objects::nonNull)
            .map(Known::next)
            .toList());
  }

  private boolean isDue(Waiting position, LogRange range) {
    return !(positions.get(position) instanceof Known known)
        || (!known.isRecord && known.next.offset() < range.end());
  }

  private static LogRange range(LagSnapshot lag, Waiting position) {
    return Objects.requireNonNull(lag.ranges().get(position.partition()));
  }

  /// Continues from earlier results.
  private CompletableFuture<Void> lookUp(int leader, List<Waiting> due, LagSnapshot lag) {
    Map<Waiting, List<Waiting>> byStart = new LinkedHashMap<>();
    for (Waiting position : due) {
      long start =
          positions.get(position) instanceof Known known ? known.next.offset() : position.offset();
      byStart
          .computeIfAbsent(new Waiting(position.partition(), start), _ -> new ArrayList<>())
          .add(position);
    }
    var query = new Query(List.copyOf(byStart.keySet()));
    return Deadlines.run(
            loop,
            LagLookups.TIMEOUT_MS,
            () -> brokers.isSelf(leader) ? scan(query) : brokers.call(leader, OPERATION, query))
        .thenAccept(results -> {
          for (NextRecord found : results) {
            for (Waiting position : byStart.getOrDefault(found.position(), List.of())) {
              positions.replace(position, known(position, found, range(lag, position)));
            }
          }
        });
  }

  /// A scan may also end at its limit of batches, so only one that skipped nothing shows a record.
  private static Known known(Waiting position, NextRecord found, LogRange range) {
    return new Known(
        new NextRecord(
            position.partition(), position.offset(), found.offset(), found.blockingProducer()),
        found.offset() == found.from()
            && found.offset() < range.end()
            && found.blockingProducer() == null);
  }

  private CompletableFuture<List<NextRecord>> scan(Query query) {
    if (!scans.tryAcquire()) {
      return CompletableFuture.failedFuture(new TimeoutException("The disk is too slow."));
    }
    return CompletableFuture.supplyAsync(
            () -> {
              var scan = new NextRecordScan();
              List<NextRecord> results = new ArrayList<>();
              for (Waiting position : query.positions) {
                if (hosted.get().partition(position.partition()) instanceof Partition partition
                    && scan.find(partition, position.offset()) instanceof NextRecord found) {
                  results.add(found);
                }
              }
              return results;
            },
            workers)
        .whenComplete((_, _) -> scans.release());
  }
}
