package io.millrace.tiering.lead;

import io.millrace.log.StartReason;
import io.millrace.log.config.LogConfig;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// `retention.ms` and `retention.bytes` of a tiered log. They raise its start; the [Collector] and
/// local retention remove what lies below. An offset that is both remote and local counts once.
public final class Expiry {

  /// A segment, remote or local, as far as it is not counted before.
  record Span(long endOffset, long bytes, long timestampMs) {}

  private Expiry() {}

  static void apply(TierView view, long nowMs) {
    LogConfig config = view.config();
    long start = view.log().logStartOffset();

    if (config.delete() && config.tier().enabled() && view.isWhole()) {
      long bytes = view.chain().bytes() + view.localBytesFrom(view.copiedBelow());
      start = Math.max(start, decideStart(() -> spans(view).iterator(), bytes, config, nowMs));
      checkExpired(view.chain(), start, bytes, config, nowMs);
      reportOldestSegment(view, start);
    }
    if (start > view.log().logStartOffset() || !view.isStartSettled()) {
      view.partition().deletions().raiseLogStart(start, StartReason.RETENTION);
    }
  }

  /// Local segments are left out: they are uploaded whatever their timestamps.
  private static void reportOldestSegment(TierView view, long start) {
    Span oldest =
        view.chain().links().stream()
            .filter(link -> link.to() > start)
            .findFirst()
            .map(link -> new Span(link.to(), link.bytes(), link.segment().timestampMs()))
            .orElse(new Span(0, 0, -1));
    Partition partition = view.partition();
    partition.query(
        -1, (_, _) -> partition.tierable().onOldestSegment(oldest.endOffset, oldest.timestampMs));
  }

  /// Asserts that every remote segment below the new start is beyond a retention limit.
  private static void checkExpired(
      Chain chain, long start, long logBytes, LogConfig config, long nowMs) {
    long left = logBytes;
    for (Chain.Link link : chain.links()) {
      if (link.from() >= start) {
        return;
      }
      left -= link.bytes();
      Invariant.check(
          (config.retentionBytes() >= 0 && left >= config.retentionBytes())
              || (config.retentionMs() >= 0
                  && link.segment().timestampMs() < nowMs - config.retentionMs()),
          "L8: the %s expires within its retention",
          link.segment());
    }
  }

  /// The offset below which retention removes these segments; 0 if it removes none.
  public static long expiredBelow(
      List<RemoteLogSegmentMetadata> segments, LogConfig config, long nowMs) {
    List<Span> spans =
        segments.stream()
            .map(each ->
                new Span(each.endOffset() + 1, each.segmentSizeInBytes(), each.maxTimestampMs()))
            .toList();
    return config.delete()
        ? decideStart(spans, spans.stream().mapToLong(Span::bytes).sum(), config, nowMs)
        : 0;
  }

  private static Stream<Span> spans(TierView view) {
    return Stream.concat(
        view.chain().links().stream()
            .map(link -> new Span(link.to(), link.bytes(), link.segment().timestampMs())),
        view.uncopied().stream()
            .map(local ->
                new Span(
                    local.endOffset(),
                    local.baseOffset() < view.copiedBelow() ? 0 : local.size(),
                    local.timestampMs())));
  }

  /// @param logBytes of the spans and all that follows them
  /// @return 0 where nothing expires
  static long decideStart(Iterable<Span> spans, long logBytes, LogConfig config, long nowMs) {
    long bytes = logBytes;
    long start = 0;
    for (Span span : spans) {
      bytes -= span.bytes;
      boolean beyondSize = config.retentionBytes() >= 0 && bytes >= config.retentionBytes();
      boolean beyondAge =
          config.retentionMs() >= 0 && nowMs - span.timestampMs > config.retentionMs();
      if (!beyondSize && !beyondAge) {
        break;
      }
      start = span.endOffset;
    }
    return start;
  }
}
