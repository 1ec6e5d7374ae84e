package io.millrace.tiering;

import io.millrace.log.tier.SealedSegment;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.TierView;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How far tiering has come in a partition that this broker leads.
///
/// @param remoteBytes of the segments that serve it
/// @param copyLagSegments sealed ones without a copy
/// @param copyLagMs the age of the last record in the oldest of them; 0 without one
/// @param deleteLagSegments discarded ones whose objects are still there
/// @param dutyFailure why the last attempt to copy, delete or compact has failed; null where none
///   has
/// @param readFailure why some remote records cannot be read; null if no reason is known
public record TierStatus(
    TopicPartition partition,
    long remoteSegments,
    long remoteBytes,
    long copyLagSegments,
    long copyLagBytes,
    long copyLagMs,
    long deleteLagSegments,
    long deleteLagBytes,
    @Nullable String dutyFailure,
    @Nullable String readFailure) {

  static TierStatus of(
      TierView view, long nowMs, @Nullable String dutyFailure, @Nullable String readFailure) {
    List<SealedSegment> uncopied = view.config().tier().copies() ? view.uncopied() : List.of();
    LongSummaryStatistics discarded =
        view.segments().all().stream()
            .filter(RemoteSegment::isDiscarded)
            .mapToLong(RemoteSegment::size)
            .summaryStatistics();
    return new TierStatus(
        view.partition().topicPartition(),
        view.chain().links().size(),
        view.chain().bytes(),
        uncopied.size(),
        uncopied.stream().mapToLong(SealedSegment::size).sum(),
        uncopied.isEmpty() ? 0 : Math.max(0, nowMs - uncopied.getFirst().timestampMs()),
        discarded.getCount(),
        discarded.getSum(),
        dutyFailure,
        readFailure);
  }

  /// Whether the last attempt to copy, delete or compact has failed.
  public boolean failing() {
    return dutyFailure != null;
  }
}
