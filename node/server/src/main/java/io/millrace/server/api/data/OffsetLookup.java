package io.millrace.server.api.data;

import io.millrace.log.LogView;
import io.millrace.log.OffsetTimestamp;
import io.millrace.log.TimestampSearch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import io.millrace.replication.remote.RemoteLog;
import java.io.IOException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// What ListOffsets asks of one partition. Used by one thread at a time.
final class OffsetLookup {

  private static final byte READ_COMMITTED = 1;
  private static final OffsetTimestamp NOT_FOUND = new OffsetTimestamp(-1, -1, -1);

  private final Partition partition;
  private final ListOffsetsPartition asked;
  private final ListOffsetsRequestData body;
  private final short version;
  private final ListOffsetsPartitionResponse answer;
  private final TimestampSearch search;
  private final @Nullable RemoteLog remote;

  OffsetLookup(
      Partition partition,
      ListOffsetsPartition asked,
      ListOffsetsRequestData body,
      short version,
      ListOffsetsPartitionResponse answer) {
    this.partition = partition;
    this.asked = asked;
    this.body = body;
    this.version = version;
    this.answer = answer;
    this.search =
        asked.timestamp() == ListOffsetsRequest.MAX_TIMESTAMP
            ? TimestampSearch.largest()
            : TimestampSearch.firstAtOrAfter(asked.timestamp());
    this.remote = partition.remoteLog();
    if (remote != null) {
      search.include(remote);
    }
  }

  /// Fills the answer. A search by time blocks on the disk.
  ///
  /// @return false where remote storage has to answer first; the answer says "timed out" until then
  boolean attempt() {
    PartitionQuery result;

    do {
      // A batch may have been found that holds the record.
      search.read();
      result =
          body.replicaId() == ListOffsetsRequest.DEBUGGING_REPLICA_ID
              ? partition.queryAnyReplica(asked.currentLeaderEpoch(), this::ask)
              : partition.query(asked.currentLeaderEpoch(), this::ask);
    } while (result.error() == Errors.NONE && result.found == null && !search.isWaiting());
    boolean waits = result.error() == Errors.NONE && result.found == null;
    answer.setErrorCode((waits ? Errors.REQUEST_TIMED_OUT : result.error()).code());
    OffsetTimestamp found = result.found;
    if (result.error() == Errors.NONE && found != null) {
      answer.setOffset(found.offset()).setTimestamp(found.timestampMs());
      if (version >= 4) {
        answer.setLeaderEpoch(found.leaderEpoch());
      }
    }
    return !waits;
  }

  long remoteWaitMs() {
    return remote == null ? 0 : remote.searchWaitMs();
  }

  private void ask(LogView log, PartitionQuery query) throws IOException {
    boolean consumer = body.replicaId() == ListOffsetsRequest.CONSUMER_REPLICA_ID;
    boolean committed = body.isolationLevel() == READ_COMMITTED;
    long visible =
        !consumer
            ? log.logEndOffset()
            : committed ? query.lastStableOffset() : query.highWatermark();
    // KIP-207: a new leader does not know the committed end yet.
    Errors unknownEnd =
        !consumer || query.leaderEpochStart() <= query.highWatermark()
            ? Errors.NONE
            : notKnownYet();
    query.found = find(log, visible, unknownEnd, query);
  }

  private Errors notKnownYet() {
    return version >= 5 ? Errors.OFFSET_NOT_AVAILABLE : Errors.LEADER_NOT_AVAILABLE;
  }

  /// Null while the search goes on.
  private @Nullable OffsetTimestamp find(
      LogView log, long visible, Errors unknownEnd, PartitionQuery query) throws IOException {
    long timestamp = asked.timestamp();
    if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
      query.refuse(unknownEnd);
      return new OffsetTimestamp(visible, RecordBatch.NO_TIMESTAMP, query.leaderEpoch());
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
      return at(log, log.logStartOffset());
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      return at(log, log.localStartOffset());
    }
    if (timestamp < ListOffsetsRequest.MAX_TIMESTAMP) {
      return remote == null ? NOT_FOUND : tiered(log, remote.lastOffset(), query);
    }
    if (!log.locate(search)) {

      return null;
    }
    if (search.found().offset() >= visible) {
      query.refuse(unknownEnd);
      return NOT_FOUND;
    }
    return search.found();
  }

  /// The last offset in remote storage, or the first that waits for its upload.
  private OffsetTimestamp tiered(LogView log, long lastRemote, PartitionQuery query) {
    if (lastRemote == RemoteLog.UNKNOWN) {
      query.refuse(notKnownYet());
    }
    if (asked.timestamp() == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
      return lastRemote < 0 ? NOT_FOUND : at(log, lastRemote);
    }
    return at(log, Math.max(lastRemote + 1, log.localStartOffset()));
  }

  private static OffsetTimestamp at(LogView log, long offset) {
    return new OffsetTimestamp(
        offset, RecordBatch.NO_TIMESTAMP, log.epochs().epochForOffset(offset));
  }
}
