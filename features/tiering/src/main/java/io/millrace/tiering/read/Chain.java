package io.millrace.tiering.read;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Compacted;
import io.millrace.tiering.catalog.RemoteSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The live segments that serve one replica, each offset by exactly one. Immutable.
///
/// Segments may overlap, since replicas begin their files at different offsets. After an unclean
/// election some hold records that this replica never had, which their leader epochs tell.
///
/// @param links ascending. They have no gap from the replica's local start on
/// @param gapsAreLost whether readers skip offsets without a segment: the catalog is sure to have
///   none
/// @param bytes of all links
/// @param missing how many offsets before the local start have no segment
public record Chain(List<Link> links, boolean gapsAreLost, long bytes, long missing) {

  /// The offsets `[from, to)` are read from this segment.
  public record Link(RemoteSegment segment, long from, long to) {

    /// The entries of the segment's transaction index whose markers lie among these offsets.
    public Iterable<AbortedTransaction> aborted(ByteBuffer index) {
      return () ->
          IntStream.range(0, index.limit() / AbortedTransaction.BYTES)
              .mapToObj(entry -> AbortedTransaction.read(index, entry * AbortedTransaction.BYTES))
              .filter(aborted -> aborted.lastOffset() >= from && aborted.lastOffset() < to)
              .iterator();
    }

    /// Whether the segment also has later records, which a restore or an unclean election undid.
    public boolean isPartial() {
      return to < segment.endOffset();
    }

    /// The bytes of these offsets, if all records are alike.
    public long bytes() {
      return (long)
          Math.ceil(
              (double) segment.size()
                  * (to - from)
                  / (segment.endOffset() - segment.startOffset()));
    }
  }

  /// A replica's log at one moment.
  public record Extent(
      long logStartOffset, long localStartOffset, long logEndOffset, LeaderEpochs epochs) {

    private boolean has(RemoteSegment segment) {
      return segment.endOffset() <= logEndOffset && segment.belongsTo(epochs);
    }
  }

  public static Chain of(Collection<RemoteSegment> segments, Extent log) {
    List<RemoteSegment> live =
        segments.stream()
            .filter(RemoteSegment::isLive)
            .sorted(Comparator.comparingLong(RemoteSegment::startOffset))
            .toList();
    List<Link> links = new ArrayList<>();
    List<RemoteSegment> begun = new ArrayList<>();
    long at = log.logStartOffset;
    int next = 0;
    while (true) {
      while (next < live.size() && live.get(next).startOffset() <= at) {
        begun.add(live.get(next++));
      }
      Link link = linkAt(at, begun, live.subList(next, live.size()), log);
      if (link != null) {
        links.add(link);
        at = link.to;
      } else if (next < live.size() && live.get(next).startOffset() <= log.localStartOffset) {
        at = live.get(next).startOffset();
      } else {
        long served = links.stream().mapToLong(one -> one.to - one.from).sum();
        return new Chain(
            List.copyOf(links),
            false,
            links.stream().mapToLong(Link::bytes).sum(),
            Math.max(at, log.localStartOffset) - log.logStartOffset - served);
      }
    }
  }

  /// The replica's own segment that goes furthest. Where the disk has nothing either, another
  /// segment serves: the replica may lag, or have lost its older epochs. If that segment may have
  /// other records, it serves only until an own one begins.
  private static @Nullable Link linkAt(
      long at, List<RemoteSegment> begun, List<RemoteSegment> later, Extent log) {
    begun.removeIf(segment -> segment.servableEnd(log.epochs) <= at);
    RemoteSegment own = null;
    for (RemoteSegment segment : begun) {
      if (log.has(segment) && (own == null || segment.endOffset() > own.endOffset())) {
        own = segment;
      }
    }
    if (own != null) {
      return new Link(own, at, own.endOffset());
    }
    if (begun.isEmpty() || at >= log.localStartOffset) {
      return null;
    }
    // A log in the trash may predate a truncation, after which its own segments are unverified.
    int epoch = log.epochs.epochForOffset(at);
    RemoteSegment newest =
        Collections.max(
            begun,
            Comparator.comparing((RemoteSegment it) -> it.epochAt(at) == epoch)
                .thenComparingInt(RemoteSegment::lastEpoch));
    long end = Math.min(newest.servableEnd(log.epochs), log.localStartOffset);
    boolean knowsEpoch = log.epochs.epochForOffset(end - 1) >= 0;
    return new Link(
        newest,
        at,
        later.stream()
            .takeWhile(segment -> knowsEpoch && segment.startOffset() < end)
            .filter(log::has)
            .mapToLong(RemoteSegment::startOffset)
            .findFirst()
            .orElse(end));
  }

  /// The lowest offset from which the links have all offsets below `end`.
  public long contiguousStart(long end) {
    long start = end;
    for (Link link : links.reversed()) {
      start = link.to >= start ? Math.min(start, link.from) : start;
    }
    return start;
  }

  /// The first offset behind it; 0 where it is empty.
  public long endOffset() {
    return links.isEmpty() ? 0 : links.getLast().to;
  }

  /// Asserts invariant 1 of [io.millrace.tiering]: local retention relies on [#endOffset] alone.
  void checkContiguousFrom(long localStartOffset) {
    long next = localStartOffset;
    for (Link link : from(localStartOffset)) {
      RemoteSegment segment = link.segment;
      Invariant.check(
          segment.isLive() && segment.startOffset() <= next && link.to <= segment.endOffset(),
          "I1: the %s is not a live copy of offsets %d to %d",
          segment,
          next,
          link.to - 1);
      next = link.to;
    }
  }

  Chain withGapsLost(boolean lost) {
    return new Chain(links, lost, bytes, missing);
  }

  /// Up to where compaction has come; 0 where it never ran.
  public long compactedBelow() {
    for (Link link : links.reversed()) {
      if (link.segment.compacted() instanceof Compacted compacted) {
        return Math.min(link.to, compacted.belowOffset());
      }
    }
    return 0;
  }

  /// Describes the last link with a failure, since a trim must pass it; null if there is none.
  /// Segments that only the trash keeps do not count.
  ///
  /// @param failures by segment id
  public @Nullable String describeUnreadable(Map<Uuid, String> failures) {
    if (failures.isEmpty()) {
      return null;
    }
    for (Link link : links.reversed()) {
      if (failures.get(link.segment.id()) instanceof String reason) {
        return "cannot read a remote segment: "
            + reason
            + " (offsets "
            + link.from
            + " to "
            + (link.to - 1)
            + ")";
      }
    }
    return null;
  }

  /// The links that end above the offset.
  public List<Link> from(long offset) {
    return from(links, offset);
  }

  /// The same of a part of a chain.
  public static List<Link> from(List<Link> links, long offset) {
    int low = 0;
    for (int high = links.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (links.get(middle).to <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return links.subList(low, links.size());
  }
}
