package io.millrace.server.api.data;

import io.millrace.log.format.BatchHeader;
import io.millrace.network.request.connection.MetadataWait;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.message.Traffic;
import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Invariant;
import io.millrace.security.Caller;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The position of a connection in its current Produce request. It only moves forward:
///
/// ```
///  PARSE    decodes and authorizes all entries; a malformed request stores nothing
///  VERIFY   finds the partitions that are new to the transaction, and asks its coordinator
///  APPEND   validates and appends each batch, which queues its acknowledgement
/// ```
///
/// [PendingProduce] then awaits the acknowledgements. A request that waits, or has used up its
/// turn, stays in the receive buffer, where it may move. So all positions are relative to its body.
/// Belongs to the connection's loop.
final class ProduceCursor {

  /// Of one stage in one turn.
  private static final int MAX_BATCHES = 128;

  private static final int MAX_BYTES = 4 << 20;

  /// A Java client that is refused waits for `retry.backoff.ms`, 100 by default.
  private static final long EARLY_WAIT_NANOS = 100_000_000L;

  private enum Stage {
    PARSE,
    VERIFY,
    APPEND
  }

  private final RequestChannel connection;
  private final ProduceParser parser;
  private final ProduceVerification verification;
  private final BatchAppender appender;
  private final MetadataWait metadata;
  private final PendingRetries retries = new PendingRetries();

  /// Null between requests.
  private @Nullable PendingProduce current;

  private @Nullable ProduceTransaction transaction;
  private Stage stage = Stage.PARSE;

  /// The index of the stage's next entry.
  private int next;

  ProduceCursor(
      RequestChannel connection,
      ProduceParser parser,
      ProduceVerification verification,
      BatchAppender appender) {
    this.connection = connection;
    this.parser = parser;
    this.verification = verification;
    this.appender = appender;
    this.metadata = new MetadataWait(connection);
  }

  /// Starts or resumes a request.
  Progress advance(WireHeader header, WireReader in) {
    int body = in.position();
    PendingProduce request = current != null ? current : parser.begin(header, in);
    current = request;
    if (stage == Stage.PARSE) {
      if (!parser.parse(request, header.caller(), in, body)) {
        return Progress.YIELD;
      }
      transaction =
          parser.transactionalId() instanceof String id
              ? new ProduceTransaction(id, request.version())
              : null;
      stage = transaction == null ? Stage.APPEND : Stage.VERIFY;
    }
    if (stage == Stage.VERIFY) {
      Progress progress = verify(request, in.bytes(), body);
      if (!(progress instanceof Progress.Done)) {
        return progress;
      }
    }
    return append(request, header.caller(), in.bytes(), body);
  }

  private Progress verify(PendingProduce request, ByteBuffer bytes, int body) {
    ProduceTransaction of = Invariant.present(transaction, "transaction");
    for (int end = Math.min(request.partitionCount(), next + MAX_BATCHES); next < end; next++) {
      ProducePartition entry = request.partition(next);
      if (entry.target() instanceof Partition partition) {
        of.add(partition, bytes, body + entry.position(), entry.length());
      }
    }
    if (next < request.partitionCount()) {
      return Progress.YIELD;
    }
    stage = Stage.APPEND;
    next = 0;
    if (verification.isNeeded(of)) {
      // An isolated broker cannot reach the coordinator, and must be able to end this wait.
      connection.onTraffic(Traffic.IDEMPOTENT);
      return verification.begin(connection, of);
    }
    return Progress.DONE;
  }

  private Progress append(PendingProduce request, Caller caller, ByteBuffer bytes, int body) {
    appender.beginTurn(request.version(), request.acks());
    int turnEnd = next + MAX_BATCHES;
    int turnBytes = 0;
    for (int count = request.partitionCount(); next < count; next++) {
      if (next == turnEnd || turnBytes >= MAX_BYTES) {
        return Progress.YIELD;
      }
      ProducePartition entry = request.partition(next);
      Partition partition =
          entry.target() instanceof Partition found
              ? found
              : parser.resolve(request, entry, caller);
      if (partition == null) {
        continue;
      }
      int length = entry.length();
      Traffic traffic = traffic(request, bytes, body + entry.position(), length);
      connection.onTraffic(traffic);
      if (traffic != Traffic.IDEMPOTENT) {
        request.onPlainWrite();
      }
      Progress progress =
          appender.append(
              partition,
              bytes,
              body + entry.position(),
              length,
              transaction,
              request.resultFor(entry));
      if (progress instanceof Progress.Wait) {
        metadata.end();
        return progress;
      }
      AppendResult result = appender.takeResult();
      if (awaitsElection(partition, result)) {
        return MetadataWait.WAIT;
      }
      if (transaction != null) {
        retries.onResult(partition.topicPartition(), result);
      }
      request.onResult(entry, partition, result);
      long waitNanos = result.waitNanos();
      if (waitNanos > 0) {
        connection.throttleFor(waitNanos);
      }
      turnBytes += length;
    }
    current = null;
    transaction = null;
    stage = Stage.PARSE;
    next = 0;
    metadata.end();
    request.finish();
    return Progress.DONE;
  }

  private static Traffic traffic(PendingProduce request, ByteBuffer bytes, int at, int length) {
    if (request.acks() == 0) {
      return Traffic.EXEMPT;
    }
    return length >= BatchHeader.SIZE && BatchHeader.producerId(bytes, at) >= 0
        ? Traffic.IDEMPOTENT
        : Traffic.PLAIN_WRITES;
  }

  /// Whether the request waits for metadata because this broker is about to lead:
  ///
  /// - The former leader has sent the client here before this broker knows that it leads. After an
  ///   error, the client's backoff would take much longer than the metadata.
  /// - This broker was fenced for a moment, and nobody took over. An error would drop the writes
  ///   with `acks=0` that Kafka, with its longer session, stores.
  private boolean awaitsElection(Partition partition, AppendResult result) {
    if (result.error() != Errors.NOT_LEADER_OR_FOLLOWER) {
      return false;
    }
    if (partition.maySoonLeadAgain()) {
      return metadata.tryBegin(Partition.REELECTION_NANOS);
    }
    return partition.maySoonLead() && metadata.tryBegin(EARLY_WAIT_NANOS);
  }
}
