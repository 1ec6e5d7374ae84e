package io.millrace.management.lag;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.NextRecord;
import io.millrace.admin.group.RecordTime;
import io.millrace.admin.group.RecordTime.Request;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `record-times`. Each broker reads the positions of the partitions that it leads.
public final class RecordTimes {

  private static final Operation<Request, ClusterReport<List<RecordTime>>> LOCAL =
      Operation.internal("record-times/local", Request.class, new TypeReference<>() {});

  /// A hanging disk must not let requests accumulate.
  private static final int MAX_QUEUED_SCANS = 64;

  private final Supplier<TopicTable> hosted;
  private final Workers workers;
  private final Semaphore scans = new Semaphore(MAX_QUEUED_SCANS);

  public RecordTimes(Supplier<TopicTable> hosted, Workers workers) {
    this.hosted = hosted;
    this.workers = new WorkerShare(workers, 1);
  }

  public void register(OperationRegistry registry) {
    var leaders = registry.collector(LOCAL, this::scan);
    registry.read(
        RecordTime.OPERATION,
        (context, request) -> {
          if (request.positions().size() > RecordTime.MAX_POSITIONS) {
            throw new InvalidRequestException("Too many positions in one request.");
          }
          List<Waiting> readable =
              request.positions().stream()
                  .filter(it -> it.partition() != null && it.offset() >= 0)
                  .filter(it ->
                      context.may(AclOperation.READ, ResourceType.TOPIC, it.partition().topic()))
                  .toList();
          return readable.isEmpty()
              ? CompletableFuture.completedFuture(List.of())
              : leaders.apply(new Request(readable)).thenApply(found -> merge(readable, found));
        });
  }

  private static List<RecordTime> merge(
      List<Waiting> positions, ClusterReport<List<RecordTime>> found) {
    Map<Waiting, RecordTime> results = new LinkedHashMap<>();
    for (Waiting at : positions) {
      var unknown = new NextRecord(at.partition(), at.offset(), at.offset(), null);
      results.put(at, new RecordTime(unknown, null));
    }
    found.brokers().values().stream()
        .flatMap(List::stream)
        .forEach(it -> results.replace(it.next().position(), it));
    return List.copyOf(results.values());
  }

  private CompletableFuture<List<RecordTime>> scan(Request request) {
    if (!scans.tryAcquire()) {
      return CompletableFuture.failedFuture(new TimeoutException("The disk is too slow."));
    }
    return CompletableFuture.supplyAsync(
            () -> {
              var scan = new NextRecordScan();
              List<RecordTime> results = new ArrayList<>();
              for (Waiting position : request.positions()) {
                if (hosted.get().partition(position.partition()) instanceof Partition partition
                    && scan.find(partition, position.offset()) instanceof NextRecord next) {
                  results.add(new RecordTime(next, scan.timestamp(partition, next.offset())));
                }
              }
              return results;
            },
            workers)
        .whenComplete((_, _) -> scans.release());
  }
}
