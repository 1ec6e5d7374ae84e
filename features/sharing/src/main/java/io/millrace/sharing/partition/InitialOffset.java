package io.millrace.sharing.partition;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.log.OffsetTimestamp;
import io.millrace.log.TimestampSearch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import io.millrace.replication.remote.RemoteLog;
import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;

/// Resolves `share.auto.offset.reset` for a share-partition that has no start offset.
final class InitialOffset {
  private static final String BY_DURATION = "by_duration:";

  private InitialOffset() {}

  /// Returns -1 if the offset is not known yet. Blocks.
  static long find(Partition partition, String strategy, long nowMs) {
    if (strategy.equals("earliest")) {
      return partition.logStartOffset();
    }
    PartitionQuery end = partition.query(-1, (_, _) -> {});
    if (end.error() != Errors.NONE || end.highWatermark() < end.leaderEpochStart()) {
      return -1;
    }
    long latest = partition.copiesUpstream() ? end.lastStableOffset() : end.highWatermark();
    if (!strategy.startsWith(BY_DURATION)) {
      return latest;
    }
    long ageMs = MILLISECONDS.convert(Duration.parse(strategy.substring(BY_DURATION.length())));
    TimestampSearch search = TimestampSearch.firstAtOrAfter(Math.max(0, nowMs - ageMs));
    RemoteLog remote = partition.remoteLog();
    if (remote != null) {
      search.include(remote);
    }
    PartitionQuery result;
    do {
      search.read();
      result =
          partition.query(
              -1, (log, query) -> query.found = log.locate(search) ? search.found() : null);
    } while (result.error() == Errors.NONE && result.found == null && !search.isWaiting());
    OffsetTimestamp found = result.found;
    if (found == null) {
      return -1;
    }
    return found.offset() < 0 ? latest : Math.min(found.offset(), latest);
  }
}
