package io.millrace.tiering.compact;

import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Compacted;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.Chain;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one pass over the remote segments of a partition does.
///
/// @param links from the log start on
/// @param dirtyFrom what lies below was compacted before
public record CompactionPlan(List<Chain.Link> links, long dirtyFrom, LogConfig config, long nowMs) {

  /// Null where no pass is due.
  ///
  /// @param stableOffset below which all transactions are decided
  public static @Nullable CompactionPlan decide(
      Chain chain, long stableOffset, LogConfig config, long nowMs) {
    CompactionConfig rules = config.compaction();
    long dirtyFrom = chain.compactedBelow();
    List<Chain.Link> links = compactable(chain, stableOffset, rules.minLagMs(), nowMs);
    long bytes = 0;
    long dirtyBytes = 0;
    boolean overdue = false;
    for (Chain.Link link : links) {
      RemoteSegment segment = link.segment();
      long ageMs = nowMs - segment.timestampMs();
      boolean dirty = link.to() > dirtyFrom;
      bytes += link.bytes();
      dirtyBytes += dirty ? link.bytes() : 0;
      // A segment may have been open for as long as it takes to roll.
      overdue |= dirty && ageMs > rules.maxLagMs() - config.rollMs();
      overdue |= segment.compacted() instanceof Compacted before && before.dueMs() < nowMs;
    }
    boolean due = overdue || dirtyBytes > rules.minDirtyRatio() * bytes;
    return due
        ? new CompactionPlan(
            List.copyOf(links), Math.max(dirtyFrom, links.getFirst().from()), config, nowMs)
        : null;
  }

  /// A partial link is merged with the next one, since its producer snapshot is of another history.
  /// Its segment can be discarded only when others have all its offsets.
  private static List<Chain.Link> compactable(
      Chain chain, long stableOffset, long minLagMs, long nowMs) {
    long dirtyFrom = chain.compactedBelow();
    List<Chain.Link> links = new ArrayList<>();
    for (Chain.Link link : chain.links()) {
      if (link.to() > stableOffset
          || link.segment().endOffset() > chain.endOffset()
          || (link.to() > dirtyFrom
              && minLagMs > 0
              && nowMs - link.segment().timestampMs() < minLagMs)) {
        break;
      }
      links.add(link);
    }
    while (!links.isEmpty() && links.getLast().isPartial()) {
      links.removeLast();
    }
    return links;
  }

  /// Where mapping begins: at the first segment with expired tombstones, or the first dirty offset.
  long mapFrom() {
    return links.stream()
        .filter(
            link -> !(link.segment().compacted() instanceof Compacted it) || it.dueMs() <= nowMs)
        .mapToLong(Chain.Link::from)
        .reduce(dirtyFrom, Math::min);
  }

  public long endOffset() {
    return links.getLast().to();
  }

  /// As many links from the offset on as fit into one segment, were nothing taken out. Empty where
  /// none begins below `mappedBelow`.
  List<Chain.Link> group(long offset, long mappedBelow) {
    List<Chain.Link> group = new ArrayList<>();
    long bytes = 0;
    for (Chain.Link link : Chain.from(links, offset)) {
      bytes += link.segment().size();
      boolean fits =
          group.isEmpty()
              || (bytes <= config.segmentBytes()
                  && link.to() - group.getFirst().from() <= Integer.MAX_VALUE
                  && group.size() + 1 < Catalog.MOST_CHANGES);
      boolean required = !group.isEmpty() && group.getLast().isPartial();
      if (!required && (!fits || link.from() >= mappedBelow)) {
        break;
      }
      group.add(link);
    }
    return group;
  }
}
