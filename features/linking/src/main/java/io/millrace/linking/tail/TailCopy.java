package io.millrace.linking.tail;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.Link;
import io.millrace.replication.remote.RemoteLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Reads one tail from the log, on workers, and writes it to the side topic.
record TailCopy(LinkHost host, LocalLog local, Tail tail, UnreadableRanges unreadable) {
  private static final int READ_BYTES = 1 << 20;
  private static final int REMOTE_POLL_MS = 50;

  /// The leader saves undone records before it serves remote offsets, so the trash is asked last.
  CompletableFuture<SavedTail> scan() {
    return read(firstOffset(), tail::scan, () -> false)
        .thenApply(_ -> {
          if (mayLackKeys()) {
            tail.onKeysMissing();
          }
          return tail.summarize(
              clusterName(),
              local.partition().topicPartition(),
              local.position().endOffset(),
              local.position().topic().sinceLeaderEpoch(),
              host.nowMs());
        });
  }

  private boolean mayLackKeys() {
    return host.broker().partitions().directories().trash().conflicts().stream()
        .anyMatch(it -> it.remote() && it.partition().equals(local.partition().topicPartition()));
  }

  /// Includes the incarnation if both clusters have the same id.
  private String clusterName() {
    return Link.find(host.image(), local.position().topic().link()) instanceof Link link
            && link.remoteClusterId().equals(host.clusterId())
        ? host.identity().qualifiedId()
        : host.clusterId();
  }

  /// The first offsets of the transactions that are open where the tail begins, by producer id.
  CompletableFuture<Map<Long, Long>> openTransactions() {
    Map<Long, Long> open = new TreeMap<>();
    return read(
            local.position().startOffset(),
            (batches, offset) -> {
              long next = offset;
              for (RecordBatch batch : batches.batches()) {
                if (batch.baseOffset() >= tail.firstOffset()) {
                  return local.position().endOffset();
                }
                if (batch.isControlBatch()) {
                  open.remove(batch.producerId());
                } else if (batch.isTransactional()) {
                  open.putIfAbsent(batch.producerId(), batch.baseOffset());
                }
                next = batch.nextOffset();
              }
              return next;
            },
            () ->
                new PartitionLink(local.partition()).transactionalEnd()
                    <= local.position().startOffset())
        .thenApply(_ -> open);
  }

  /// Appends the records that the side topic lacks.
  CompletableFuture<SideWriter> write() {
    return SideTopic.open(host, local.partition().topicPartition())
        .thenCompose(side -> side.startOffset().thenApply(start -> new SideWriter(side, start)))
        .thenCompose(writer -> writeFrom(firstOffset(), writer));
  }

  private CompletableFuture<SideWriter> writeFrom(long from, SideWriter writer) {
    List<SimpleRecord> records = new ArrayList<>();
    return read(
            from,
            (batches, offset) -> tail.select(batches, offset, records),
            () -> !records.isEmpty())
        .thenCompose(next ->
            records.isEmpty()
                ? completedFuture(writer)
                : writer.save(records).thenCompose(_ -> writeFrom(next, writer)));
  }

  private long firstOffset() {
    return Math.max(local.position().startOffset(), tail.firstOffset());
  }

  /// @param consumer gets batches and the offset that was requested, and returns the next offset
  /// @return the offset at which reading stopped
  private CompletableFuture<Long> read(
      long offset, BiFunction<MemoryRecords, Long, Long> consumer, BooleanSupplier enough) {
    if (offset >= local.position().endOffset() || enough.getAsBoolean()) {
      unreadable.requireNone();
      return completedFuture(offset);
    }
    return host.onWorker(() -> readOnce(offset, consumer))
        .thenCompose(next ->
            completedFuture(next)
                .thenComposeAsync(
                    _ -> read(next, consumer, enough),
                    step -> host.after(next > offset ? 0 : REMOTE_POLL_MS, step)));
  }

  private long readOnce(long offset, BiFunction<MemoryRecords, Long, Long> consumer) {
    long next = unreadable.skip(offset);
    if (next > offset) {
      tail.onSkipped(offset, next);
      return next;
    }
    next = consumer.apply(load(offset), offset);
    if (next == offset
        && local.partition().unreadableRemoteRange(offset) instanceof RemoteLog.Range range) {
      unreadable.add(range);
      return range.to();
    }
    return next;
  }

  /// Empty while a remote segment is being downloaded, or is unreadable.
  private MemoryRecords load(long offset) {
    try {
      return Objects.requireNonNullElse(local.records(offset, READ_BYTES), MemoryRecords.EMPTY);
    } catch (KafkaStorageException e) {
      if (local.partition().unreadableRemoteRange(offset) == null) {
        throw e;
      }
      return MemoryRecords.EMPTY;
    }
  }
}
