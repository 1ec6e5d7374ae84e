package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.log.LogRead;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares records with the source's where [LastBatchCheck] cannot: before a truncation that may
/// empty the log, and if the last batch was compacted. Each method fails if the records differ.
///
/// @param waived whether the operator accepts that an unreadable batch is not compared
record SourceComparison(
    LinkHost host,
    RemoteCluster remote,
    RemoteMetadata source,
    Partition partition,
    boolean waived) {
  private static final Logger LOG = LoggerFactory.getLogger(SourceComparison.class);
  private static final int READ_BYTES = 256 << 10;
  private static final int DOWNLOAD_POLLS = 20;
  private static final int POLL_MS = 100;

  CompletableFuture<?> compareBatch(long offset) {
    var own =
        completedFuture(offset)
            .thenApply(_ -> Optional.ofNullable(BatchIdentity.read(partition, offset)));
    return fetch(offset, 1)
        .thenApply(BatchIdentity::firstOf)
        .thenCombine(
            own,
            (other, batch) ->
                batch
                    .filter(it -> it.baseOffset() <= offset && it.conflictsWith(other))
                    .isPresent())
        .exceptionally(failure -> {
          if (!waived) {
            throw unreadable(!own.isCompletedExceptionally(), failure);
          }
          warnOfWaiver(offset);
          return false;
        })
        .thenAccept(conflicts -> {
          if (conflicts) {
            throw new InvalidRequestException(LastBatchCheck.CONFLICT);
          }
        });
  }

  /// The end of the [CommonPrefix] within these offsets.
  CompletableFuture<Long> commonEnd(long from, long to) {
    return new CommonPrefix(
            offset -> read(false, () -> readOwn(offset)),
            offset -> read(true, () -> readSource(offset)),
            from)
        .endBelow(to)
        .exceptionallyCompose(failure -> {
          if (waived && failure.getCause() instanceof KafkaStorageException) {
            warnOfWaiver(to - 1);
            return completedFuture(to);
          }
          return failedFuture(failure);
        });
  }

  /// @param reader returns nothing while a remote segment is being downloaded
  private CompletableFuture<Records> read(
      boolean atSource, Supplier<CompletableFuture<Optional<Records>>> reader) {
    return poll(reader, DOWNLOAD_POLLS)
        .exceptionallyCompose(failure -> failedFuture(unreadable(atSource, failure)));
  }

  private CompletableFuture<Records> poll(
      Supplier<CompletableFuture<Optional<Records>>> reader, int retries) {
    return reader
        .get()
        .thenCompose(found ->
            found.isPresent() || retries == 0
                ? completedFuture(found.orElseThrow())
                : completedFuture(found)
                    .thenComposeAsync(
                        _ -> poll(reader, retries - 1), step -> host.after(POLL_MS, step)));
  }

  private CompletableFuture<Optional<Records>> readSource(long offset) {
    return fetch(offset, READ_BYTES)
        .thenApply(response ->
            Optional.of(FetchResponse.recordsOrFail(Requests.fetched(response, "read a batch")))
                .filter(records -> records.batchIterator().hasNext()));
  }

  private CompletableFuture<Optional<Records>> readOwn(long offset) {
    return CompletableFuture.supplyAsync(() -> load(offset), host.broker().world().workers())
        .whenCompleteAsync((_, _) -> {}, host.loop());
  }

  private Optional<Records> load(long offset) {
    ReadResult answer = BatchIdentity.readLog(partition, offset, READ_BYTES);
    Requests.check(answer.error().code(), "read " + partition.topicPartition());
    if (!(answer.takeSlice() instanceof FileSlice slice)) {
      return answer.remoteWaitMs() == 0 ? Optional.of(MemoryRecords.EMPTY) : Optional.empty();
    }
    try {
      return Optional.of(new LogRead.Data(slice, false).loadRecords());
    } catch (IOException e) {
      partition.suspect(offset);
      throw new UncheckedIOException(e);
    }
  }

  private CompletableFuture<ApiMessage> fetch(long offset, int maxBytes) {
    var id = partition.id();
    var request =
        Requests.oneBatch(id.topicId(), id.partition(), offset, IsolationLevel.READ_UNCOMMITTED);
    request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(maxBytes);
    return remote.send(source.leader(id), Requests.byTopicId(request));
  }

  private static KafkaStorageException unreadable(boolean atSource, Throwable cause) {
    return new KafkaStorageException(LastBatchCheck.unreadable(atSource), cause);
  }

  private void warnOfWaiver(long offset) {
    LOG.warn("{} continues without comparing offset {} with the source", partition, offset);
  }
}
