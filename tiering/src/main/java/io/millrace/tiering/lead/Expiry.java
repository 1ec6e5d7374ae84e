package io.millrace.tiering.lead;

import io.millrace.log.config.LogConfig;
import io.millrace.log.tier.SealedSegment;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import java.util.ArrayList;
import java.util.List;

/// `retention.ms` and `retention.bytes` of a tiered log. They raise its start; [Disposal] and local
/// retention remove what lies below. An offset that is both remote and local counts once.
final class Expiry {

  /// A segment, remote or local, as far as it is not counted before.
  record Span(long endOffset, long bytes, long timestampMs) {}

  private Expiry() {}

  static void apply(TierView view, long nowMs) {
    LogConfig config = view.config();
    long start = view.log().logStartOffset();

    if (config.delete() && config.tier().enabled() && view.isWhole()) {
      List<Span> spans = spans(view);
      long rest = view.localBytesFrom(spans.isEmpty() ? 0 : spans.getLast().endOffset);
      start = Math.max(start, decideStart(spans, rest, config, nowMs));
    }
    if (start > view.log().logStartOffset() || !view.isStartSettled()) {
      view.partition().tier().raiseStart(start);
    }
  }

  private static List<Span> spans(TierView view) {
    List<Span> spans = new ArrayList<>();
    for (Chain.Link link : view.chain().links()) {
      spans.add(new Span(link.to(), link.bytes(), link.segment().timestampMs()));
    }
    for (SealedSegment local : view.uncopied()) {
      spans.add(
          new Span(
              local.endOffset(),
              local.baseOffset() < view.copiedBelow() ? 0 : local.size(),
              local.timestampMs()));
    }
    return spans;
  }

  /// @param restBytes of what follows the spans
  /// @return 0 where nothing expires
  static long decideStart(List<Span> spans, long restBytes, LogConfig config, long nowMs) {
    long bytes = restBytes + spans.stream().mapToLong(Span::bytes).sum();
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
